package dialogue

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// A number is entered, cleared and entered again. A caller who enters no callable number is asked three times.
func TestDestination(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	d := &Destination{}
	if got := d.Begin(now); len(got) != 1 || !slices.Equal(got[0].Prompts, []prompt.ID{prompt.EnterNumber}) {
		t.Errorf("%+v", got)
	}
	var last []Effect
	for _, key := range []byte("#12*0049#") { // the first # is too early
		last = d.Digit(now, key)
	}
	if len(last) != 1 || last[0].Kind != Dial || last[0].Code != "0049" || !d.Deadline().IsZero() {
		t.Errorf("%+v", last)
	}
	if got := d.Refused(now, prompt.NotCallable); !slices.Equal(got[0].Prompts, []prompt.ID{prompt.NotCallable, prompt.EnterNumber}) {
		t.Errorf("%+v", got)
	}
	d.Played(now)
	if got := d.Tick(now.Add(firstKeyTime)); len(got) != 1 || got[0].Kind != Play {
		t.Errorf("%+v", got)
	}
	if got := d.Refused(now, prompt.NotCallable); got[1].Kind != Release || got[1].Cause != store.CauseRefused {
		t.Errorf("%+v", got)
	}
	silent := &Destination{}
	asked := 0
	for effects := silent.Begin(now); ; effects = silent.Tick(now) {
		if effects[len(effects)-1].Kind == Release {
			break
		}
		asked++
		silent.Played(now)
		now = silent.Deadline()
	}
	if asked != destinations {
		t.Errorf("asked %d times", asked)
	}
}

func TestDestinationWithADefault(t *testing.T) {
	now := time.Now()
	d := &Destination{Question: []prompt.ID{prompt.ForwardingEnter}, Default: "102"}
	if asked := d.Begin(now)[0].Prompts; len(asked) != 1 || asked[0] != prompt.ForwardingEnter {
		t.Errorf("the question: %v", asked)
	}
	if effects := d.Digit(now, '#'); len(effects) != 2 || effects[1].Kind != Dial || effects[1].Code != "102" {
		t.Errorf("# alone: %+v", effects)
	}
}
