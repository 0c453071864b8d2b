package screening

import (
	"fmt"
	"net/netip"
	"testing"
)

var office = ByNetwork(number("browser"), netip.MustParseAddr("192.0.2.7")).At("main")

func TestARepeatedCodeCountsOnceAtAllNodes(t *testing.T) {
	a, clock := newGuard(t, DefaultGuardConfig())
	b, _ := newGuard(t, DefaultGuardConfig())
	for range 200 {
		for _, g := range []*Guard{a, b} {
			if r := g.JudgeCode(office, "weekly", "123456", false); r != (Ruling{}) {
				t.Fatalf("%+v", r)
			}
			b.ApplyUpdates(a.TakeUpdates())
		}
	}
	if wrong := a.Stats().Wrong + b.Stats().Wrong; wrong != 1 {
		t.Errorf("it has counted %d times", wrong)
	}
	if !a.JudgeCode(office, "weekly", "123456", true).Accepted {
		t.Error("the code is refused after the room has got it back")
	}
	clock.Advance(repeatTime)
	a.JudgeCode(office, "weekly", "123456", false)
	if a.Stats().Wrong != 2 {
		t.Error("it is remembered for ever")
	}
}

func TestRepeatsDoNotHelpAGuesser(t *testing.T) {
	config := DefaultGuardConfig()
	for name, guess := range map[string]func(i int) (room, code string){
		"many codes": func(i int) (string, string) { return "weekly", fmt.Sprint(i) },
		"many rooms": func(i int) (string, string) { return fmt.Sprint(i), "123456" },
	} {
		g, clock := newGuard(t, config)
		try := func(i int, right bool) Ruling {
			room, code := guess(i)
			return g.JudgeCode(office, room, code, right)
		}
		for i := range config.Limits[KindCaller].Free + 1 {
			try(0, false)
			try(i, false)
		}
		if !try(0, true).Ignored || !try(100, false).Ignored {
			t.Errorf("%s: the guesser is not locked out", name)
		}
		clock.Advance(config.Limits[KindCaller].First)
		if try(100, false).Locked == 0 {
			t.Errorf("%s: a guess is free after it was sent during the lockout", name)
		}
	}
}

func TestRepeatsAreBounded(t *testing.T) {
	g, clock := newGuard(t, DefaultGuardConfig())
	for i := range maxRepeats + 10 {
		g.repeats.add(fmt.Sprint(i), clock.Now())
	}
	if len(g.repeats.known) != maxRepeats || len(g.repeats.order) != maxRepeats {
		t.Errorf("%d are known, %d in order", len(g.repeats.known), len(g.repeats.order))
	}
}
