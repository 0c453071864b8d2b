package conference

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Invitees are the calls that ring for conferences, at any node.
type Invitees interface {
	Ringing(ctx context.Context, room store.RoomID) bool
	Cancel(ctx context.Context, room store.RoomID)
}

// inviteePoll is how often a deserted conference asks whether a call still rings for it.
const inviteePoll = time.Second

// lastCaller keeps the last caller of an ad-hoc conference in it while a call rings for it.
type lastCaller struct {
	asking  atomic.Bool
	askedAt time.Time // guarded by Conference.mu
}

// endIfDeserted returns the events of the end, if that is decided at once. The conference's lock is held.
func (l *lastCaller) endIfDeserted(c *Conference, now time.Time) []roster.Event {
	h := c.host
	if h.config.Invitees == nil {
		return c.roster.EndDeserted(now)
	}
	if !c.roster.Deserted() || now.Sub(l.askedAt) < inviteePoll || !l.asking.CompareAndSwap(false, true) {
		return nil
	}
	l.askedAt = now
	h.notifying.begin(func() {
		defer l.asking.Store(false)
		if !h.config.Invitees.Ringing(h.open, c.room.ID) {
			// It fails only if the conference has ended meanwhile.
			_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) { return r.EndDeserted(now), nil })
		}
	})
	return nil
}

// cancelInvitees stops the calls that ring for a conference that has ended. Their answer would open it again. A stored room that
// has merely become empty lets them ring, because it also calls people while it has no conference.
func (c *Conference) cancelInvitees(cause store.ReleaseCause) {
	wasEnded := c.policy.ConfirmsDialOut && (cause == store.CauseEnded || cause == store.CauseClosed)
	if h := c.host; h.config.Invitees != nil && (wasEnded || c.room.Opener != "" && !roster.Lost(cause)) {
		h.notifying.begin(func() { h.config.Invitees.Cancel(h.open, c.room.ID) })
	}
}
