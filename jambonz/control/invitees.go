package control

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Invitees finds the calls that have been placed for a conference and have not joined it yet. It is a conference.Invitees.
type Invitees struct {
	// Board is a function because a node has its conference host before its board.
	Board func() *Board
}

func (i Invitees) of(ctx context.Context, room store.RoomID) []callinfo.Call {
	calls, _ := i.Board().Live(ctx, callinfo.Filter{Invited: room})
	return calls
}

// Ringing reports whether a room has such a call.
func (i Invitees) Ringing(ctx context.Context, room store.RoomID) bool {
	return len(i.of(ctx, room)) > 0
}

// Cancel ends the room's calls.
func (i Invitees) Cancel(ctx context.Context, room store.RoomID) {
	for _, c := range i.of(ctx, room) {
		_, _ = i.Board().Do(ctx, Command{Verb: End, Call: c.ID, Room: &conference.Spec{Room: store.Room{ID: room}}}) // it may have ended
	}
}
