package activity

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestAThawedNodeLightsOnlyTheLampsOfItsLiveCalls(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, _, watcher := boards(clock)
	f := &follower{from: a, to: watcher}
	ended, ringing := Party{"acme", Slot("1")}, Party{"acme", "cat"}
	a.Set(Dialog{Party: bob, Call: "survives", Answered: true})
	a.Set(Dialog{Party: ended, Call: "ended", Answered: true})
	a.Set(Dialog{Party: ringing, Call: "rings", Called: true})
	a.Expire()
	f.catchUp()
	clock.Advance(Lease)
	watcher.Expire()

	f.catchUp() // before the node has noticed its stall
	a.Expire()
	a.Confirm("survives")
	a.HandOver("ended")
	f.catchUp()
	expectNodes(t, watcher, bob, "a")
	for range confirmTime / time.Second {
		expectNodes(t, watcher, ended)
		clock.Advance(time.Second)
		a.Expire()
		f.catchUp()
	}
	expectNodes(t, watcher, ended)
	expectNodes(t, watcher, ringing, "a")
}

func TestAThawDarkensNoLamp(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, _, watcher := boards(clock)
	a.Set(Dialog{Party: bob, Call: "1", Answered: true})
	for range 2 {
		a.Expire()
		(&follower{from: a, to: watcher}).catchUp()
		expectNodes(t, watcher, bob, "a")
		clock.Advance(Lease / 2)
	}
}
