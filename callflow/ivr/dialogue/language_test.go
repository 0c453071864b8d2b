package dialogue

import (
	"fmt"
	"testing"
	"time"
)

func TestLanguages(t *testing.T) {
	offered := []Language{{'1', "en"}, {'2', "de"}}
	for _, c := range []struct {
		key  byte // 0: none
		want string
	}{
		{'2', "[{50 de}] "}, // the key 2
		{'9', "[] 9"},
		{'#', "[] "},
		{0, "[] "},
	} {
		l := NewLanguages(offered)
		if e := l.Begin(t0); len(e) != 1 || e[0].Kind != Offer || len(e[0].Languages) != 2 {
			t.Fatalf("%+v", e)
		}
		l.Played(t0)
		if e := l.Tick(t0.Add(choiceTime - 1)); e != nil {
			t.Errorf("too early: %+v", e)
		}
		effects := l.Digit(t0, c.key)
		if c.key == 0 {
			l = NewLanguages(offered)
			l.Begin(t0)
			l.Played(t0)
			effects = l.Tick(l.Deadline())
		}
		if len(effects) != 2 || effects[1].Kind != Speak || fmt.Sprint(effects[1].Languages, " ", effects[1].Code) != c.want {
			t.Errorf("%q: %+v, want %s", c.key, effects, c.want)
		}
		if more := append(l.Digit(t0, '1'), l.Tick(t0.Add(time.Hour))...); more != nil || !l.Deadline().IsZero() {
			t.Errorf("after the end: %+v", more)
		}
	}
}
