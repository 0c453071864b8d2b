package apitest

import (
	"context"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// leavingFocus refuses commands, and loses one caller whenever it is queried.
type leavingFocus struct{ callers int }

func (*leavingFocus) Do(context.Context, conference.Command) error { return conference.ErrNoSuch }

func (f *leavingFocus) Speakers(context.Context, store.ConferenceID) ([]conference.Speaker, error) {
	if f.callers == 0 {
		return nil, conference.ErrNoSuch
	}
	f.callers--
	return nil, nil
}

func TestACommandFollowsAMovingConference(t *testing.T) {
	f := newFixture(t, false)
	old, next := &leavingFocus{callers: 2}, f.one.conference
	next.ID, next.Epoch, next.Focus.Node = store.NewConferenceID(), 2, "n2"
	f.reconfigure(func(c *backend.Config) {
		c.Nodes = fakeNodes{{Row: next}}
		c.Focus = func(at store.Place) backend.Focus { return map[string]backend.Focus{"n1": old, "n2": f.focus}[at.Node] }
	})
	path := "/conferences/" + string(f.one.conference.ID)
	f.answers(204, "customer", "PATCH", path, `{"locked":true}`)
	if old.callers > 0 {
		t.Errorf("the command was sent with %d callers at the old focus, want none", old.callers)
	}
	f.answers(204, "customer", "PATCH", "/participants/"+string(f.one.participant.ID), `{"muted":true}`)
	next.Kind = store.KindLocal // it does not continue the main conference
	f.reconfigure(func(c *backend.Config) { c.Nodes = fakeNodes{{Row: next}} })
	f.answers(409, "customer", "PATCH", path, `{"locked":true}`)
	if len(f.focus.commands) != 2 {
		t.Errorf("the new focus got %q, want the lock and the mute", f.focus.commands)
	}
}
