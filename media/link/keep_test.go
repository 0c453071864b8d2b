package link

import (
	"net"
	"testing"
	"time"
)

// lose has what a node sends to another one get lost.
func (n *nodes) lose(from, to string) {
	n.Helper()
	hole, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		n.Fatal(err)
	}
	n.Cleanup(func() { hole.Close() })
	away := hole.LocalAddr().(*net.UDPAddr).AddrPort()
	n.line(from, to).to.Store(&away)
}

// Two nodes have lost each other, and a third hears both: by that one their callers hear one another, once.
func TestVoicesComeByAThirdNode(t *testing.T) {
	n := newNodes(t, "a/1", "a/2", "b/1")
	s := n.hubs["a/1"].Speaker("p")
	s.To([]*Line{n.line("a/1", "a/2"), n.line("a/1", "b/1")})
	by, away := n.line("b/1", "a/2"), n.line("b/1", "a/1")
	n.line("a/2", "b/1")
	n.lose("a/1", "b/1")
	third := n.hubs["a/2"].Expect("p", n.line("a/2", "a/1"), func() {})
	v := n.hubs["b/1"].Expect("p", away, func() {})
	n.says(s, third, 8000, 3)
	if got := n.hubs["b/1"].Stats().Taken; got != 0 {
		t.Fatalf("%d datagrams were taken that got lost", got)
	}
	away.Detour(by)
	passes := func() bool {
		l := n.line("a/2", "a/1")
		l.passes.mu.Lock()
		defer l.passes.mu.Unlock()
		return len(l.passes.until) == 1
	}
	n.until("the third is asked", passes)
	if levels := n.says(s, v, 8000, 20); levels[19] < 5000 {
		t.Errorf("heard: %.0f", levels)
	}
	n.now.Add(int64(passTime + time.Second))
	n.says(s, third, 8000, 1)
	if passes() {
		t.Error("voices are passed on for ever")
	}
}

// Both nodes know that voices get lost, also if that is so one way only.
func TestLostVoicesAreNoticed(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	one, other := n.line("a/1", "b/1"), n.line("b/1", "a/1")
	lives := func() {
		t.Helper()
		for range 8 { // a sign of life tells what has come before
			n.now.Add(int64(keepTime))
			for _, l := range []*Line{one, other} {
				l.Want()
				l.keep(l.hub.config.Now())
			}
		}
	}
	n.until("both are heard", func() bool { lives(); return one.Lost() < time.Second && other.Lost() < time.Second })
	n.lose("b/1", "a/1")
	n.until("both have noticed", func() bool { lives(); return one.Lost() > time.Second && other.Lost() > time.Second })
}

func TestProbeNeedsBothDirections(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	one, other := n.line("a/1", "b/1"), n.line("b/1", "a/1")
	n.now.Add(int64(2 * inUse)) // the other node has no use for the line
	probe := func() bool {
		n.now.Add(int64(keepTime))
		one.keep(one.hub.config.Now())
		other.keep(other.hub.config.Now())
		return one.Probe()
	}
	if one.Probe() {
		t.Error("the line works before anything has been sent")
	}
	n.until("the line works", probe)
	n.lose("a/1", "b/1")
	for range 20 {
		probe()
	}
	n.until("the loss is noticed", func() bool { return !probe() })
}
