package sites

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// A site's Raft leader, which is no focus, dies. Live calls are unaffected, and new callers join the same room and a new one.
func TestRaftLeaderIsKilled(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	leader := w.leader("alpha")
	// Rooms are spread over the nodes, so one of a few has another focus.
	var remote participant
	room, focus := "", leader
	for digit := range strings.SplitSeq("23456789", "") {
		room = digit + "234567"
		w.must(w.operator.AddRoom(w.ctx, w.Lab, "alpha-1", "alpha", room))
		remote = w.callRoom("beta-1", room)
		if focus = w.theOne("beta-1").Focus.Node; focus != leader {
			break
		}
		w.hangUp(remote)
		w.wantKinds()
	}
	others := w.nodesOf("alpha", leader)
	near := w.callRoom(others[0], room)
	w.hear(remote, near)

	w.process(leader).Kill()
	killed := time.Now()
	late, new1, new2 := w.callRoom(others[1], room), w.call(others[0]), w.call("beta-1")
	w.hear(remote, near, late)
	w.hear(new1, new2)
	w.took("Raft leader killed: callers of a new room hear each other", time.Since(killed))
	w.stillConnected(remote, near)
	if moves := w.count("SELECT count(*) FROM " + lab.Steps + " WHERE step = 'move'"); moves > 0 {
		w.Errorf("%d calls were moved", moves)
	}
	if next := w.leader("alpha"); next == "" || next == leader {
		w.Errorf("%q leads", next)
	}
	w.must(w.process(leader).Restart(w.ctx))
	back := w.callRoom(leader, room)
	w.hear(remote, near, late, back)
	w.hangUp(remote, near, late, new1, new2, back)
	w.over()
}

// An ingress that is no focus dies. Its calls fail over within its site.
func TestIngressIsKilled(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	remote := w.call("beta-1")
	others := w.nodesOf("alpha", w.theOne("beta-1").Focus.Node)
	near, its, too := w.call(others[0]), w.call(others[1]), w.call(others[1])
	w.hear(remote, near, its, too)
	w.process(others[1]).Kill()
	killed := time.Now()
	w.deaf([]participant{remote}, []participant{its, too})
	w.hear(remote, near, its, too)
	w.took("ingress killed: its callers and the others hear each other", w.heardAgain(killed, remote, its))
	w.must(w.process(others[1]).Restart(w.ctx))
	w.stillConnected(remote, near, its, too)
	w.hear(remote, near, its, too)
	w.hangUp(remote, near, its, too)
	w.over()
}

// All nodes of the home site die at once. Callers at the other site move into a local conference. The restarted nodes resume their calls,
// and new callers join at home. Each stay has one record.
func TestHomeSiteIsKilled(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 2)
	first, second := w.call("alpha-1"), w.call("alpha-2")
	remote, near := w.call("beta-1"), w.call("beta-2")
	w.hear(first, second, remote, near)
	killed := time.Now()
	for _, n := range w.nodesOf("alpha") {
		w.process(n).Kill()
	}
	w.deaf([]participant{remote}, []participant{first})
	w.hear(remote, near)
	w.took("home site killed: its callers elsewhere do not hear each other for", w.pause(killed, remote, near))
	other := w.call("beta-1")
	w.hear(remote, near, other)
	w.always()
	for _, n := range w.nodesOf("alpha") {
		w.must(w.process(n).Start())
	}
	w.must(w.WaitReady(w.ctx))
	w.hear(first, second)
	home := w.call("alpha-3")
	w.reunited(killed, home, remote, near, other)
	w.stillConnected(remote, near, other)
	w.hangUp(home, remote, near, other, first, second)
	w.over()
}
