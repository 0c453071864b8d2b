package sfu

import "testing"

func TestBreakoutRoomsSeeOnlyThemselves(t *testing.T) {
	w := newWorld(t, "x", "y")
	a, b := w.join("a", "x").withCamera(), w.join("b", "x").withCamera()
	c, d := w.join("c", "y").withCamera(), w.join("d", "y").withCamera()
	w.shows("b0 c0 d0", "a0 c0 d0", "a0 b0 d0", "a0 b0 c0")
	b.Group, c.Group = 1, 1
	w.sendRoster("x", "y")
	w.speaker = "b"
	w.shows("d0", "c0", "b0", "a0")
	if c.Peer.Status().Speaker != "b" || d.Peer.Status().Speaker != "" {
		t.Errorf("c has %+v, d has %+v", c.Peer.Status(), d.Peer.Status())
	}
	a.Broadcasts = true
	w.sendRoster("x", "y")
	w.shows("d0", "a0 c0", "a0 b0", "a0")
	a.Broadcasts, b.Group, c.Group = false, 0, 0
	w.sendRoster("x", "y")
	w.shows("b0 c0 d0", "a0 c0 d0", "a0 b0 d0", "a0 b0 c0")
}

// It is enough that the node at either end knows.
func TestMemberWhoChangesRoomsIsCutOffAtOnce(t *testing.T) {
	for _, node := range []string{"x", "y"} {
		w := newWorld(t, "x", "y")
		a, b := w.join("a", "x").withCamera(), w.join("b", "y").withCamera()
		w.shows("b0", "a0")
		a.Group = 1
		w.sendRoster(node)
		w.run(2 * tickInterval) // the packets on the link, and on their way to b
		clear(b.decoded)
		w.run(200 * tickInterval)
		if len(b.decoded) > 0 {
			t.Errorf("only %s knows, and the main room sees %v", node, b.decoded)
		}
	}
}
