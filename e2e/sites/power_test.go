package sites

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/disk"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// In a database outage, two nodes lose power just after calls have ended there. A record that a node reported as durable survives. A node
// with an injected bug reports that too early and loses it, which validates the test.
func TestPowerIsCut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tools.NeedRoot(t, "a disk with faults")
	if err := disk.Check(); err != nil {
		t.Skip(err)
	}
	w := newWorldOf(t, node.Faulty(t), lab.Spec{DiskSize: 512 << 20, Faults: map[string]string{"alpha-3": "journal-unsynced"}}, 3)
	nodes := []string{"alpha-2", "alpha-3"}
	room := w.hostedBy("alpha-1")                // or the conference would be lost too, and stays wait for theirs
	for _, atHand := range []bool{true, false} { // at first, so that the nodes know room and rules
		if !atHand {
			w.cut("alpha", "db")
		}
		a, b := w.callRoom(nodes[0], room), w.callRoom(nodes[1], room)
		w.hear(a, b)
		w.hangUp(a, b)
	}
	for _, n := range nodes {
		w.until("the calls have ended at "+n, func() bool { return w.metrics(n)["conclave_calls"] == 0 })
		w.must(w.process(n).CutPower())
	}
	for _, n := range nodes {
		w.must(w.process(n).Start())
	}
	w.heal("alpha", "db")
	w.must(w.WaitReady(w.ctx))
	for _, n := range nodes {
		w.until("all is told at "+n, func() bool { return w.metrics(n)["conclave_journal_records"] == 0 })
	}
	for n, want := range map[string]int{"alpha-2": 2, "alpha-3": 1} {
		if got := w.count("SELECT count(*) FROM xdr WHERE caller = $1", n); got != want {
			t.Errorf("%d records of calls at %s, want %d", got, n, want)
		}
	}
}

// hostedBy makes a room whose conference a node of alpha hosts, with a caller who stays there.
func (w *world) hostedBy(node string) (room string) {
	w.Helper()
	for _, digit := range "23456789" { // rooms are spread over the nodes
		room = string(digit) + "234567"
		w.must(w.operator.AddRoom(w.ctx, w.Lab, node, "alpha", room))
		caller := w.callRoom(node, room)
		if w.theOne(node).Focus.Node == node {
			return room
		}
		w.hangUp(caller)
		w.wantKinds()
	}
	w.Fatalf("%s hosts none of eight rooms", node)
	return ""
}
