package history

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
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
	// With x, the connection to a closes.
	for steps, want := range map[string]string{
		"aaaaaaaaaaaa": "registered×12",
		"aa.":          "expired×1 registered×2",
		"a.a":          "registered×1 expired×1 registered×1",
		"abbb":         "registered×3 registered×1",
		"ab.":          "expired×1 registered×1 registered×1",
		"bu..":         "unregistered×1 registered×1",
		"aua":          "registered×1 unregistered×1 registered×1",
		"ax":           "expired×1 disconnected×1 registered×1",
		"a.x":          "expired×1 registered×1",
		"aux":          "unregistered×1 registered×1",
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
			case 'x':
				logs['a'].Disconnect(ann, "", netip.AddrPort{})
			case 'w':
				logs['a'].Add(ann, Entry{Event: Refused, Reason: WrongPassword})
			}
			clock.Advance(40 * time.Second)
		}
		others := func(_ context.Context, q Query) []Answer { return []Answer{{Value: logs['b'].Read(q)}} }
		entries := Finder{logs['a'], others}.Find(t.Context(), ann).Entries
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

func TestAReplacedConnectionIsNotMissed(t *testing.T) {
	for _, next := range []string{"a", "b"} {
		clock := clockwork.NewFakeClock()
		logs := map[string]*Log{"a": NewLog(store.Place{Node: "a"}, clock), "b": NewLog(store.Place{Node: "b"}, clock)}
		source := func(port int) netip.AddrPort { return netip.AddrPortFrom(netip.IPv6Loopback(), uint16(port)) }
		for port, node := range []string{"a", next} {
			logs[node].Add(ann, Entry{Event: Registered, Binding: 1, Source: source(port), Transport: "TLS", Until: clock.Now().Add(time.Hour)})
			clock.Advance(time.Second)
		}
		finder := Finder{logs["a"], func(_ context.Context, q Query) []Answer { return []Answer{{Value: logs["b"].Read(q)}} }}
		for port, node := range []string{"a", next} {
			logs[node].Disconnect(ann, "TLS", source(port))
			if got, want := finder.Find(t.Context(), ann).Entries[0].Event, []Event{Registered, Disconnected}[port]; got != want {
				t.Errorf("from a to %s, after connection %d has closed: got %s, want %s", next, port, got, want)
			}
		}
	}
}

func TestExportHasOnlyTheSubjectsEntries(t *testing.T) {
	l := NewLog(store.Place{}, clockwork.NewFakeClock())
	for _, owner := range []Owner{ann, bob, {}, {"rival", "3"}} {
		l.Add(owner, Entry{Event: Refused, User: "ann"})
	}
	l.Add(ann, Entry{Event: Registered, User: "former-name"})
	for i := range 3 * pageSize {
		l.Add(Owner{"acme", fmt.Sprint("key", i)}, Entry{Event: Registered, User: fmt.Sprint("ann.", i)})
	}
	for want, s := range map[int]personal.Subject{
		1:              personal.Salt("s").User("acme", "", "ann.7"), // who has been removed
		2:              personal.Salt("s").User("acme", ann.Key, "ann"),
		3 + 3*pageSize: {Kind: personal.Customer, Customer: "acme"},
	} {
		if got := (Finder{Log: l}).Export(t.Context(), s, s.HasKey(ann.Key)).Entries; len(got) != want {
			t.Errorf("the %s has %d entries, want %d", s.Kind, len(got), want)
		}
	}
}

func TestATornFileDoesNotPassForComplete(t *testing.T) {
	clock := clockwork.NewFakeClock()
	saved := File{Path: filepath.Join(t.TempDir(), "history"), Log: NewLog(store.Place{}, clock)}
	saved.Log.Add(ann, Entry{Event: Refused})
	err := saved.save()
	text, _ := os.ReadFile(saved.Path)
	if err != nil {
		t.Fatal(err)
	}
	clock.Advance(time.Hour)
	for _, lost := range []int{0, 5} {
		f := File{Path: saved.Path, Log: NewLog(store.Place{}, clock)}
		err := errors.Join(os.WriteFile(f.Path, text[:len(text)-lost], 0o600), f.Load())
		page, whole := f.Log.Read(Query{Owner: ann}), lost == 0
		if len(page.Entries) != 1 || (err == nil) != whole || page.Since.Equal(saved.Log.since) != whole {
			t.Errorf("without the last %d bytes: got %+v, %v", lost, page, err)
		}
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
