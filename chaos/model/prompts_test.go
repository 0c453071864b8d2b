package model

import "testing"

func TestPrompts(t *testing.T) {
	endpoints := map[string]Endpoint{"out": {Name: "out"}, "own": {Name: "own", Customer: "acme", Mailbox: true}}
	steps, err := ParseSteps("out dials own, own lets it ring, out hangs up, own plays the message, own hangs up")
	if err != nil {
		t.Fatal(err)
	}
	states, err := Replay(endpoints, steps)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{false, false, true, false, true, false} {
		if states[i].Prompts() != want {
			t.Errorf("after %d steps: %v", i, !want)
		}
	}
}
