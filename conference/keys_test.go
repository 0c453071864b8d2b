package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// The list of all keys is short enough to be played, also where each action has
// a key of its own.
func TestListOfKeysFits(t *testing.T) {
	library, err := builtIn()
	if err != nil {
		t.Fatal(err)
	}
	keys := store.DefaultKeys()
	keys["*99"] = store.ActionLeave
	for _, moderator := range []bool{false, true} {
		list := announcer{library: library}.keys(keys, menuFor(moderator, true))
		if n := len(list); n < 20 || n > mixer.MaxQueue {
			t.Errorf("moderator %v: %d sounds, %d fit", moderator, n, mixer.MaxQueue)
		}
	}
}

// Each action has a recorded sentence for the menu, and a default key that is its own and can be pressed.
func TestKeyActionsAreComplete(t *testing.T) {
	library, err := builtIn()
	if err != nil {
		t.Fatal(err)
	}
	defaults := store.DefaultKeys()
	if err := store.ValidateNewKeys(defaults); err != nil {
		t.Error(err)
	}
	for _, a := range store.KeyActions() {
		if a.DefaultKey != "" && defaults[a.DefaultKey] != a.Action {
			t.Errorf("%s and %s have the same default key %s", a.Action, defaults[a.DefaultKey], a.DefaultKey)
		}
		if a.Action != store.ActionListKeys && !library.Has(prompt.DefaultLanguage, prompt.ID(a.Prompt)) {
			t.Errorf("%s: no prompt %q; add it to media/prompt/menu.tsv and run generate.sh", a.Action, a.Prompt)
		}
	}
}

func TestKeysPassWhileAPromotedCallHasTwoParties(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.AppControlled, r.Billed = true, true })
	first, _, third := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	c := first.seat.Conference()
	first.press("1")
	third.seat.Leave(store.CauseHangup)
	first.press("23")
	first.seat.Submit(Command{Verb: Mute, On: true, Participant: first.id, By: By{Participant: first.id}})
	first.press("4567")
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	if c.view.keyed != 2 {
		t.Errorf("%d keys have passed, want 2", c.view.keyed)
	}
}
