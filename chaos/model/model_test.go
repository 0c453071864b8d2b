package model

import (
	"fmt"
	"strings"
	"testing"
)

var cast = map[string]Endpoint{
	"ann": {Name: "ann", Customer: "acme"}, "bob": {Name: "bob", Customer: "acme"}, "cy": {Name: "cy", Customer: "acme", Mailbox: true},
	"dan": {Name: "dan", Customer: "brio"}, "out": {Name: "out"}, "far": {Name: "far"}, "trunk": {Name: "trunk", Via: "trunk"},
	"sos": {Name: "sos", Emergency: true},
}

func last(text string) (State, error) {
	steps, err := ParseSteps(text)
	if err != nil {
		return State{}, err
	}
	states, err := Replay(cast, steps)
	return states[len(states)-1], err
}

// describe lists the live legs with what they must hear, the lamps that are not dark, and the bills with their steps.
func describe(s State) string {
	var parts []string
	for i, l := range s.Legs {
		if l.Phase == Ended {
			continue
		}
		text := l.Party + " " + string(l.Phase)
		must, _ := s.Hears(i)
		for _, sound := range must {
			text += " <"
			if sound == Music {
				text += "music"
			} else {
				text += s.Legs[sound].Party
			}
		}
		parts = append(parts, text)
	}
	if s.SlotLamp("acme") == Lit {
		parts = append(parts, "slot lit")
	}
	if s.MessageLamp("cy") == Lit {
		parts = append(parts, "message")
	}
	for _, b := range s.Bills {
		if b.Begun != None {
			parts = append(parts, strings.TrimSuffix(fmt.Sprintf("%s pays %s %d-%d", b.Payer, b.Service, b.Begun, b.Ended), "-1"))
		}
	}
	return strings.Join(parts, "; ")
}

func TestEpisodes(t *testing.T) {
	const talk = "out dials ann, ann answers, "
	for text, want := range map[string]string{
		"out dials ann":                                        "out dialling; ann ringing",
		"out dials ann, out cancels":                           "",
		"ann dials bob, bob answers":                           "ann up <bob; bob up <ann",
		"ann dials out, out answers, out hangs up":             "ann pays outgoing 1-2",
		"ann dials dan, dan answers, ann hangs up":             "ann pays on-net 1-2; dan pays incoming 1-2",
		"out dials ann, bob picks up ann":                      "out up <bob; bob up <out; ann pays incoming 1-",
		talk + "ann holds":                                     "out up <music; ann held; ann pays incoming 1-",
		talk + "ann parks":                                     "out up <music; slot lit; ann pays incoming 1-",
		talk + "ann parks, bob retrieves, bob hangs up":        "ann pays incoming 1-4",
		talk + "ann transfers to far, far answers":             "out up <far; far up <out; ann pays incoming 1-; ann pays outgoing 3-",
		talk + "ann transfers to far, far declines":            "out up <ann; ann up <out; ann pays incoming 1-",
		talk + "ann transfers to bob, ann hangs up":            "out up; bob ringing; ann pays incoming 1-",
		talk + "operator blocks ann, ann dials bob":            "ann pays incoming 1-2",
		talk + "operator renames ann":                          "out up <ann; ann up <out; ann pays incoming 1-",
		"out dials cy, cy lets it ring, out hangs up":          "message; cy pays incoming 1-2",
		"out queues for ann":                                   "out up <music; ann ringing; ann pays incoming 0-",
		"out calls the menu of ann, out presses a key":         "out up; ann ringing; ann pays incoming 0-",
		"ann joins the room of ann, dan joins the room of ann": "ann up <dan; dan up <ann; ann pays conferencing 0-; ann pays conferencing 1-",

		talk + "ann holds, ann dials far, far answers, ann connects, far hangs up": "ann pays incoming 1-6; ann pays outgoing 4-6",
		"ann joins the room of ann, out joins the room of ann, operator moves out": "ann up; out up; " +
			"ann pays conferencing 0-; ann pays conferencing 1-",
	} {
		s, err := last(text)
		if got := describe(s); err != nil || got != want {
			t.Errorf("%s: %v\n got %s\nwant %s", text, err, got, want)
		}
	}
}

func TestImpossibleSteps(t *testing.T) {
	for text, want := range map[string]string{
		"ann answers":                     "a phone that rings",
		"ann dials eve":                   "no endpoint eve",
		"ann dials trunk":                 "without a via",
		"ann blocks bob":                  "ann cannot do that",
		"ann sings":                       "one of the verbs",
		"out joins the room of ann":       "its owner",
		"out dials ann, dan picks up ann": "a colleague",
		"out dials ann, ann answers, ann transfers to dan":     "a free colleague",
		"out dials ann, ann answers, ann parks, dan retrieves": "whose customer has a parked call",
		"ann toggles do not disturb, out queues for ann":       "without do not disturb",
		"bob dials sos, bob cancels, sos calls back ann":       "who has called it",
	} {
		if _, err := last(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", text, err, want)
		}
	}
}

func TestKeys(t *testing.T) {
	const dnd, night, office = "ann toggles do not disturb, ", "ann toggles the night key, ", "out calls the office of ann"
	for _, c := range []struct {
		text, want string
		refused    int
	}{
		{dnd + "bob dials ann", "", busy},
		{dnd + office, "", busy},
		{dnd + night + office, "", unavailable},
		{dnd + dnd + night + "out dials ann", "out dialling; ann ringing", 0},
		{night + night + office + ", ann answers", "out up <ann; ann up <out; ann pays incoming 3-", 0},
		{dnd + "ann dials sos, ann cancels, sos calls back ann, ann answers, operator blocks ann", "sos up <ann; ann up <sos", 0},
	} {
		s, err := last(c.text)
		if err != nil || describe(s) != c.want || s.Act.Refused != c.refused || s.Done() {
			t.Errorf("%s: %q, refused with %d, done: %v; %v", c.text, describe(s), s.Act.Refused, s.Done(), err)
		}
	}
}

func TestBusyLamp(t *testing.T) {
	for text, want := range map[string]Light{
		"ann dials bob": Blinking, "bob dials ann": Blinking, "bob dials ann, ann answers, ann holds": Lit,
		"bob dials ann, ann answers, ann parks": Dark, "bob dials ann, ann answers, ann holds, ann dials cy": Open,
	} {
		if s, err := last(text); err != nil || s.BusyLamp("ann") != want {
			t.Errorf("%s: %q, %v; want %q", text, s.BusyLamp("ann"), err, want)
		}
	}
}

func TestTextsAreReadAsWritten(t *testing.T) {
	if steps, err := ParseSteps(StepsExample); err != nil || (Episode{Steps: steps}).Text() != StepsExample {
		t.Errorf("%v, %v", steps, err)
	}
	for _, text := range []string{EndpointExample, "outside at b-1 via trunk"} {
		if e, err := ParseEndpoint("ann", text); err != nil || e.String() != text {
			t.Errorf("%s: %s, %v", text, e, err)
		}
	}
	for _, text := range []string{"", "acme", "acme at a-1, events 8", "acme at a-1, opus"} {
		if _, err := ParseEndpoint("ann", text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
