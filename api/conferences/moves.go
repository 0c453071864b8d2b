package conferences

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// A conference that moves refuses commands at its old focus, and continues under a new id at another node.

const (
	// moveTime is how long a command waits for a move, and how long after one the old id still leads to the new conference.
	moveTime = 5 * time.Second
	movePoll = 50 * time.Millisecond
)

func (h Control) justMoved(c store.Conference) bool {
	// The row says superseded from the start of the new conference until the old focus reports the cause.
	moved := c.EndReason == store.EndMoved || c.EndReason == store.EndDrain || c.EndReason == store.EndSuperseded
	return moved && h.active.now().Sub(c.EndedAt) < moveTime
}

// awaitDeparture reports whether a node has ceased to host a conference within moveTime. Before that, a command to the new focus would
// miss the callers who have yet to follow.
func (h Control) awaitDeparture(ctx context.Context, from store.Place, id store.ConferenceID) bool {
	ctx, cancel := context.WithTimeout(ctx, moveTime)
	defer cancel()
	for {
		if _, err := h.focus(from).Speakers(ctx, id); err != nil { // a node that has moved its conferences may also have stopped
			return ctx.Err() == nil
		}
		if !pacing.Sleep(ctx, pacing.Real, movePoll) {
			return false
		}
	}
}

// successor finds the conference that continues that of a command.
func (h Control) successor(ctx context.Context, k conference.Command) (store.Conference, bool) {
	if steps := k.Steps(); len(steps) > 0 && steps[0].Participant != "" { // participants keep their ids
		c, found := h.active.atNodes(ctx, conference.Query{Participant: steps[0].Participant})
		return c.Row, found
	}
	old, err := h.findConference(ctx, k.Conference)
	if err != nil || !old.EndedAt.IsZero() && !h.justMoved(old) {
		return store.Conference{}, false
	}
	running, _ := h.active.nodes.Running(ctx, conference.Query{Scope: auth.CallerOf(ctx).Scope, Room: old.RoomID})
	for _, c := range running {
		moved := c.Row.Kind == old.Kind && c.Row.Epoch > old.Epoch
		if moved && (old.Kind == store.KindMain || c.Row.Focus.Site == old.Focus.Site) { // each site may have a local conference
			return c.Row, true
		}
	}
	return store.Conference{}, false
}
