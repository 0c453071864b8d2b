package queue

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// firstAnnouncement leaves time for the caller's audio to be connected.
	firstAnnouncement = time.Second
	announceInterval  = 45 * time.Second
	// callbackDigit is the one that prompt.QueueCallback names.
	callbackDigit = '1'
)

// announce interrupts the music, which call.Music begins again afterwards.
func (w *waiting) announce() {
	c := w.call
	w.announceAt = c.Now().Add(announceInterval)
	queue, _ := w.app.queueOf(context.Background(), c) // the zero value announces nothing
	var say []prompt.ID
	if queue.AnnouncePosition {
		queues, _ := queueing.Read(c.Node.Activity, w.entry().Party, "")
		ahead, _ := append(queues, queueing.Queue{})[0].Position(queueing.PlaceOf(w.entry()))
		say = append([]prompt.ID{prompt.QueuePosition}, c.Audio.Library().Number(c.Audio.Language(), ahead+1)...)
	}
	if queue.Callback && w.checkCallback(queue) == nil {
		say = append(say, prompt.QueueCallback)
	}
	if len(say) > 0 {
		c.Audio.Stop()
		c.Audio.Say(call.NoTag, say...)
	}
}

// press ends the call of a caller who asks for a callback, and may have one.
func (w *waiting) press(digit byte) {
	c := w.call
	if digit != callbackDigit || !w.state.Announces || !c.Active() || w.state.IsClaimed() || w.state.Overflow != nil {
		return
	}
	queue, err := w.app.queueOf(context.Background(), c)
	if err != nil || !queue.Callback {
		return
	}
	if err := w.checkCallback(queue); err != nil {
		c.Log().Debug("queue callback refused", "reason", err)
		c.Audio.Stop()
		c.Audio.Say(call.NoTag, prompt.NotCallable)
		return
	}
	w.cancelOffer()
	w.state.CallsBack = true
	c.Step("queue", call.OK, "the caller keeps its place for a callback")
	c.Release(store.CauseLeft, prompt.QueueWillCall, prompt.Goodbye)
}

func (w *waiting) checkCallback(queue store.Group) error {
	if !member.Of(w.call).Identity.Own().Asserted { // after an attended transfer, the call's number is not that of the party who waits
		return call.ErrNotAsserted
	}
	return queueing.CheckCallback(w.call, w.app.dialer, w.app.newBridge(queue))
}
