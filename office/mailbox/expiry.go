package mailbox

import (
	"context"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// Sweep begins a pass that deletes expired messages, heard or not. Lamps and audio follow as after any deletion.
func (m *Mailboxes) Sweep() store.Sweep {
	const boxesAtOnce = 100
	var boxes []Box
	return func(_ context.Context, e store.Expiry) (pruned int, done bool, err error) {
		if boxes == nil && e.Limits(store.ExpireVoiceMail) {
			boxes = m.keeper.boxesWithAudio() // a list of all messages would lock the whole state
		}
		var batch officestate.Batch
		n, holds := 0, personal.NewHolds(e.Holds)
		for ; n < min(len(boxes), boxesAtOnce) && pruned < MaxMessages; n++ {
			cutoff := e.Cutoff(store.ExpireVoiceMail, boxes[n].Customer)
			if cutoff.IsZero() {
				continue
			}
			for _, message := range m.messages.List(boxes[n].Customer, boxes[n].Owner) {
				if message.Value.At.Before(cutoff) && holds.On(boxes[n].Customer, message.Value.From.Number) == "" {
					m.deleteIn(&batch, message.Key)
					pruned++
				}
			}
		}
		if err := batch.Write(); err != nil {
			return 0, false, err
		}
		boxes = boxes[n:]
		return pruned, len(boxes) == 0, nil
	}
}
