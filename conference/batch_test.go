package conference

import (
	"errors"
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestARefusedBatchChangesNothing(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.Lobby, r.Moderated = true, true })
	host, first, second := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	c := host.seat.Conference()
	do := func(by By, commands ...Command) error {
		k := AllOrNothing(c.ID(), commands...)
		k.By = by
		return c.Do(k)
	}
	state := func() []any {
		c.mu.Lock()
		defer c.mu.Unlock()
		return []any{c.seq, c.roster.Summary(h.clock.Now())}
	}
	api, before := By{API: "operator"}, state()
	mute, admit := Command{Verb: Mute, Participant: first.id, On: true}, Command{Verb: Admit, Participant: first.id}
	for want, commands := range map[error][]Command{
		roster.ErrNoGroup: {{Verb: Lock, On: true}, mute, admit, {Verb: MoveTo, Participant: first.id, Group: 3}},
		roster.ErrNotIn:   {{Verb: Deny, Participant: first.id}, mute},
		roster.ErrEnded:   {{Verb: SetRole, Participant: host.id, Role: store.RoleSpeaker}, mute},
	} {
		if err := do(api, commands...); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		if after := state(); !reflect.DeepEqual(after, before) {
			t.Fatalf("%v: %+v has become %+v", want, before, after)
		}
	}
	if err := do(By{Participant: first.id}, mute, Command{Verb: Admit, Participant: first.id, By: api}); !errors.Is(err, roster.ErrForbidden) {
		t.Errorf("a guest names another sender: %v", err)
	}

	// Later commands see the earlier ones.
	if err := do(api, mute, admit, Command{Verb: MoveTo, Participant: first.id}); err != nil {
		t.Fatal(err)
	}
	if m := h.member(first); m.InLobby || !m.MutedByModerator {
		t.Errorf("%+v", m)
	}
	err := do(api, Command{Verb: SetRole, Participant: second.id, Role: store.RoleListenOnly},
		Command{Verb: Mute, Participant: second.id, On: true}, Command{Verb: Deny, Participant: second.id})
	if err != nil || second.released(t).Cause != store.CauseEjected {
		t.Errorf("a guest is changed and turned away: %v", err)
	}
}
