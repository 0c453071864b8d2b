package activity

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

var bob = Party{"acme", "bob"}

// follower copies one board to another.
type follower struct {
	from, to *Board
	after    feed.Cursor
}

func (f *follower) catchUp() {
	cancelled, cancel := context.WithCancel(context.Background())
	cancel()
	for more := true; more; {
		page := f.from.Changes(cancelled, f.after)
		f.after, more = page.Next, page.More
		if !f.to.Learn(f.from.place, page) {
			f.after, more = feed.Cursor{}, true
		}
	}
}

func boards(clock clockwork.Clock) (a, b, watcher *Board) {
	at := func(node string) *Board { return NewBoard(store.Place{Site: "s", Node: node}, clock) }
	return at("a"), at("b"), at("watcher")
}

func expectNodes(t *testing.T, b *Board, p Party, want ...string) {
	t.Helper()
	var got []string
	for _, d := range b.Of(p) {
		got = append(got, d.Node.Node)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%s has dialogs at %v, want %v", p.Name, got, want)
	}
}

func TestDialogsReachOtherNodesAndOnlyTheirCustomer(t *testing.T) {
	a, _, watcher := boards(clockwork.NewFakeClock())
	var told []Party
	watcher.Watch(func(p Party) { told = append(told, p) })
	f := &follower{from: a, to: watcher}

	a.Set(Dialog{Party: bob, Call: "1", Called: true})
	f.catchUp()
	if got := watcher.OfCustomer("acme"); len(got) != 1 || !got[0].Ringing() || len(watcher.OfCustomer("other")) > 0 {
		t.Fatalf("got %+v", got)
	}
	a.Set(Dialog{Party: bob, Call: "1", Called: true})
	f.catchUp()
	a.Remove("1")
	f.catchUp()
	expectNodes(t, watcher, bob)
	if !slices.Equal(told, []Party{bob, bob}) {
		t.Errorf("the watcher was told of %v, want once of each change", told)
	}
}

func TestDialogsOfASilentNodeEndAndReturnWithIt(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, _, watcher := boards(clock)
	f := &follower{from: a, to: watcher}
	a.Set(Dialog{Party: bob, Call: "1"})
	f.catchUp()

	clock.Advance(Lease - time.Second)
	watcher.Expire()
	expectNodes(t, watcher, bob, "a")
	clock.Advance(time.Second)
	watcher.Expire()
	a.Expire()
	expectNodes(t, watcher, bob)
	expectNodes(t, a, bob, "a")

	f.catchUp()
	expectNodes(t, watcher, bob, "a")
}

func TestCallThatFailsOverIsShownOnceAndEnds(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, b, watcher := boards(clock)
	fromA, fromB := &follower{from: a, to: watcher}, &follower{from: b, to: watcher}
	a.Set(Dialog{Party: bob, Call: "1"})
	fromA.catchUp()

	clock.Advance(Lease / 2)
	b.Set(Dialog{Party: bob, Call: "1"})
	fromB.catchUp()
	expectNodes(t, watcher, bob, "b")
	b.Remove("1")
	fromB.catchUp()
	expectNodes(t, watcher, bob)
}

func TestHandedOverCallStaysWhateverTheOrderOfReports(t *testing.T) {
	a, b, watcher := boards(clockwork.NewFakeClock())
	fromA, fromB := &follower{from: a, to: watcher}, &follower{from: b, to: watcher}
	a.Set(Dialog{Party: bob, Call: "1"})
	b.Set(Dialog{Party: bob, Call: "1"})
	fromB.catchUp()
	fromA.catchUp()
	a.Remove("1")
	fromA.catchUp()
	expectNodes(t, watcher, bob, "b")
}

func TestRestartedNodeLosesItsDialogs(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, _, watcher := boards(clock)
	f := &follower{from: a, to: watcher}
	a.Set(Dialog{Party: bob, Call: "old"})
	f.catchUp()

	f.from, _, _ = boards(clock)
	for i := range 3 * dialogsPerPage {
		f.from.Set(Dialog{Party: Party{"acme", "cat"}, Call: store.CallID(fmt.Sprint(i))})
	}
	f.catchUp()
	expectNodes(t, watcher, bob)
	if got := len(watcher.OfCustomer("acme")); got != 3*dialogsPerPage {
		t.Errorf("the watcher has %d dialogs", got)
	}
}

func TestLampsDoNotFlickerWhenANodeIsBackBeforeItsCalls(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, b, watcher := boards(clock)
	a.Set(Dialog{Party: bob, Call: "moves", Answered: true})
	a.Set(Dialog{Party: bob, Call: "is lost", Answered: true})
	f := &follower{from: a, to: watcher}
	f.catchUp()
	clock.Advance(time.Second)
	f.from = NewBoard(a.place, clock)
	f.catchUp()
	expectNodes(t, watcher, bob, "a", "a")

	b.Set(Dialog{Party: bob, Call: "moves", Answered: true})
	heir := &follower{from: b, to: watcher}
	heir.catchUp()
	b.Remove("moves")
	heir.catchUp()
	expectNodes(t, watcher, bob, "a")
	clock.Advance(Lease - time.Second)
	f.catchUp()
	watcher.Expire()
	expectNodes(t, watcher, bob)
}

func TestLampsDoNotFlickerInAHandover(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, b, watcher := boards(clock)
	fromA, fromB := &follower{from: a, to: watcher}, &follower{from: b, to: watcher}
	a.Set(Dialog{Party: bob, Call: "1", Answered: true})
	fromA.catchUp()
	b.Set(Dialog{Party: bob, Call: "1", Answered: true})
	a.HandOver("1")
	a.Expire()
	expectNodes(t, a, bob, "a")

	fromB.catchUp()
	clock.Advance(handoverOverlap)
	a.Expire()
	fromA.catchUp()
	expectNodes(t, a, bob)
	expectNodes(t, watcher, bob, "b")
	b.Remove("1")
	fromB.catchUp()
	expectNodes(t, watcher, bob)
}

func TestAStalledRelayTakesNothingBack(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, relay, watcher := boards(clock)
	toRelay := &follower{from: a, to: relay}
	toRelay.catchUp()
	clock.Advance(2 * feed.Wait)
	a.Set(Dialog{Party: bob, Call: "1"})
	(&follower{from: a, to: watcher}).catchUp()
	for _, current := range []bool{false, true} {
		if applied := watcher.LearnRelayed("s", relay.Relay(t.Context(), "s", feed.Cursor{})); applied != current {
			t.Errorf("the relay is current: %v; its page is applied: %v", current, applied)
		}
		expectNodes(t, watcher, bob, "a")
		toRelay.catchUp()
	}
}
