package history

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

var ann, bob = Owner{"acme", "1"}, Owner{"acme", "2"}

func TestHistoryOfAPhoneAtTwoNodes(t *testing.T) {
	// A step takes 40 s, and a registration lasts 60 s. a and b register at that node, u unregisters at a, and w has a wrong password.
	for steps, want := range map[string]string{
		"aaaaaaaaaaaa": "registered×12",
		"aa.":          "expired×1 registered×2",
		"a.a":          "registered×1 expired×1 registered×1",
		"abbb":         "registered×3 registered×1",
		"ab.":          "expired×1 registered×1 registered×1",
		"bu..":         "unregistered×1 registered×1",
		"aua":          "registered×1 unregistered×1 registered×1",
		"awww":         "refused×3 expired×1 registered×1",
	} {
		clock := clockwork.NewFakeClock()
		logs := map[rune]*Log{'a': NewLog(store.Place{}, clock), 'b': NewLog(store.Place{}, clock)}
		for _, step := range steps {
			switch step {
			case 'a', 'b':
				logs[step].Add(ann, Entry{Event: Registered, Binding: 1, Until: clock.Now().Add(time.Minute)})
			case 'u':
				logs['a'].Add(ann, Entry{Event: Unregistered, Binding: 1})
			case 'w':
				logs['a'].Add(ann, Entry{Event: Refused, Reason: WrongPassword})
			}
			clock.Advance(40 * time.Second)
		}
		others := func(_ context.Context, o Owner) []Answer { return []Answer{{Entries: logs['b'].Of(o)}} }
		entries, _ := Finder{logs['a'], others}.Find(t.Context(), ann)
		var got []string
		for _, e := range entries {
			got = append(got, fmt.Sprint(e.Event, "×", e.Count))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", steps, got, want)
		}
	}
}

func TestAFloodDisplacesOnlyItself(t *testing.T) {
	l, desk := NewLog(store.Place{}, clockwork.NewFakeClock()), netip.MustParseAddrPort("192.0.2.1:5060")
	l.Add(ann, Entry{Event: Registered})
	for _, owner := range []Owner{ann, {}} {
		l.Add(owner, Entry{Event: Refused, Source: desk})
		for i := range 1000 {
			l.Add(owner, Entry{Event: Refused, Agent: fmt.Sprint(i)})
		}
	}
	for owner, want := range map[Owner]int{ann: 1 + perUser, {}: maxUnknown} {
		if got := l.Of(owner); len(got) != want || !slices.ContainsFunc(got, func(e Entry) bool { return e.Source == desk }) {
			t.Errorf("%v has %d entries, want %d with that of %s", owner, len(got), want, desk)
		}
	}
}

func TestEntriesAreErasedAndExpire(t *testing.T) {
	clock := clockwork.NewFakeClock()
	l := NewLog(store.Place{}, clock)
	for owner, name := range map[Owner]string{ann: "former-name", {}: "ann", bob: "bob"} {
		l.Add(owner, Entry{Event: Refused, User: name})
	}
	set := personal.NewSet(personal.Tombstone{Subject: personal.Salt("s").User(ann.Customer, ann.Key, "ann"), Until: clock.Now()})
	if _, err := l.Erase(set, true); err != nil || l.size != 3 {
		t.Errorf("a dry run leaves %v, %v; want all entries", l.lists, err)
	}
	if _, err := l.Erase(set, false); err != nil || l.size != 1 || len(l.Of(bob)) != 1 {
		t.Errorf("the erasure leaves %v, %v; want only bob's entry", l.lists, err)
	}
	clock.Advance(keepTime + time.Second)
	shown := l.Of(bob)
	l.Prune()
	if len(shown)+len(l.lists)+l.size != 0 {
		t.Errorf("%v is shown and %v is kept, want nothing", shown, l.lists)
	}
}

func BenchmarkRefresh(b *testing.B) {
	l := NewLog(store.Place{}, clockwork.NewRealClock())
	e := Entry{Event: Registered, User: "ann", Binding: 1, Until: time.Now().Add(time.Hour)}
	b.ReportAllocs()
	for b.Loop() {
		l.Add(ann, e)
	}
}
