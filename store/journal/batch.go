package journal

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// joiner is a body that can be delivered in a batch, which applies its records kind by kind (store.Batch).
type joiner interface{ join(b *store.Batch) }

func (b *conferenceOpened) join(all *store.Batch) { all.Opened = append(all.Opened, b.Conference) }
func (b *conferenceClosed) join(all *store.Batch) {
	all.Closed = append(all.Closed, store.ConferenceEnd(*b))
}
func (b *conferenceEvents) join(all *store.Batch) { all.Events = append(all.Events, b.Events...) }
func (b *roleChanged) join(all *store.Batch)      { all.Roles = append(all.Roles, store.RoleChange(*b)) }
func (b *participantMoved) join(all *store.Batch) { all.Moves = append(all.Moves, store.Move(*b)) }
func (b *callPut) join(all *store.Batch)          { all.Calls = append(all.Calls, b.Call) }
func (b *callSteps) join(all *store.Batch)        { all.Steps = append(all.Steps, b.Steps...) }
func (b *stayRefused) join(all *store.Batch)      { all.Refused = append(all.Refused, b.Participant) }
func (b *staySettled) join(all *store.Batch)      { all.Ends = append(all.Ends, b.XDR) }
func (b *trailEntered) join(all *store.Batch)     { all.Trail = append(all.Trail, b.Entry) }
func (b *lineSpoken) join(all *store.Batch)       { all.Spoken = append(all.Spoken, store.SpokenLine(*b)) }
func (b *runBeat) join(all *store.Batch)          { all.Beats = append(all.Beats, b.run()) }

func (b *stayRecorded) join(all *store.Batch) {
	all.Stays = append(all.Stays, store.PromisedStay{Participant: b.Participant, Total: b.Total})
}

func (b *reservationRaised) join(all *store.Batch) {
	all.Raised = append(all.Raised, store.RaisedReservation(*b))
}

func (b *stayTaken) join(all *store.Batch) {
	all.Stays = append(all.Stays, store.PromisedStay{Participant: b.Participant, Total: b.Total, Taken: true})
}

// joins reports whether a record may be batched.
func (r record) joins() bool {
	_, ok := r.body.(joiner)
	return ok
}

// deliverTogether delivers records as one batch.
func deliverTogether(ctx context.Context, s Store, work []record) (receipt store.Receipt, err error) {
	all := store.Batch{Receipt: &receipt}
	for _, r := range work {
		r.body.(joiner).join(&all)
	}
	err = s.Deliver(ctx, all)
	return receipt, err
}

// outcome returns the result that a record of a delivered batch would have had alone.
func outcome(b body, receipt store.Receipt) error {
	switch b := b.(type) {
	case *conferenceOpened:
		if slices.Contains(receipt.Superseded, b.Conference.ID) {
			return errSuperseded
		}
	case *roleChanged:
		if slices.Contains(receipt.Unknown, b.ID) {
			return errNoStay
		}
	}
	return nil
}
