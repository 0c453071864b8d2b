package apitest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// oneRoom has conferences of one room only.
type oneRoom struct{ room store.Room }

func (r oneRoom) Room(store.ConferenceID) (*store.Room, error) { return &r.room, nil }

// Forwarded requests have their user's rights: none without a token, a customer's own objects, and taking nodes out of service only for
// operators.
func TestRequestsFromOtherNodes(t *testing.T) {
	f := newFixture(t, false)
	f.token("old", store.TokenOperator, "", f.clock.Now().Add(-time.Second))
	o := backend.NewRemoteCommands(f.store, oneRoom{f.one.room}, f.clock)
	hear := func(ctx context.Context) error { return o.MayHear(ctx, f.one.recording.ID, f.one.segment.Path) }
	command := func(ctx context.Context) error { return o.MayCommand(ctx, f.one.conference.ID) }
	for _, c := range []struct {
		token              string
		run, command, hear error
	}{
		{"operator", nil, nil, nil},
		{"customer", roster.ErrForbidden, nil, nil},
		{"reader", roster.ErrForbidden, roster.ErrForbidden, roster.ErrForbidden},
		{"other", roster.ErrForbidden, conference.ErrNoSuch, store.ErrNotFound},
		{"old", roster.ErrForbidden, roster.ErrForbidden, roster.ErrForbidden},
		{"", roster.ErrForbidden, roster.ErrForbidden, roster.ErrForbidden},
	} {
		ctx := rpc.WithToken(t.Context(), f.tokens[c.token])
		for what, got := range map[string][2]error{"run": {o.MayRun(ctx), c.run}, "command": {command(ctx), c.command}, "hear": {hear(ctx), c.hear}} {
			if !errors.Is(got[0], got[1]) {
				t.Errorf("%q, %s: %v, want %v", c.token, what, got[0], got[1])
			}
		}
	}
	operator := rpc.WithToken(t.Context(), f.tokens["operator"])
	if err := o.MayHear(operator, f.one.recording.ID, f.two.segment.Path+"x"); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("another folder than the recording's: %v", err)
	}
}
