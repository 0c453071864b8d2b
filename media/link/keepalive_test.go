package link

import (
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// lose drops all datagrams from one node to another.
func (n *nodes) lose(from, to string) {
	n.Helper()
	hole, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		n.Fatal(err)
	}
	n.Cleanup(func() { hole.Close() })
	away := hole.LocalAddr().(*net.UDPAddr).AddrPort()
	n.link(from, to).to.Store(&away)
}

// Two nodes are partitioned, and a third reaches both. Their callers hear one another through it, without duplicates.
func TestAudioIsRelayedByAThirdNode(t *testing.T) {
	n := newNodes(t, "a/1", "a/2", "b/1")
	s := n.hubs["a/1"].Speaker("p")
	s.To([]*Link{n.link("a/1", "a/2"), n.link("a/1", "b/1")})
	by, away := n.link("b/1", "a/2"), n.link("b/1", "a/1")
	n.link("a/2", "b/1")
	n.lose("a/1", "b/1")
	third := n.hubs["a/2"].Expect("p", n.link("a/2", "a/1"), func() {})
	v := n.hubs["b/1"].Expect("p", away, func() {})
	n.says(s, third, 8000, 3)
	if got := n.hubs["b/1"].Stats().Taken; got != 0 {
		t.Fatalf("%d datagrams were taken that got lost", got)
	}
	away.Detour(by)
	passes := func() bool {
		l := n.link("a/2", "a/1")
		l.relays.mu.Lock()
		defer l.relays.mu.Unlock()
		return len(l.relays.until) == 1
	}
	n.until("the third is asked", passes)
	if levels := n.says(s, v, 8000, 20); levels[19] < 5000 {
		t.Errorf("heard: %.0f", levels)
	}
	n.now.Add(int64(relayTime + time.Second))
	n.says(s, third, 8000, 1)
	if passes() {
		t.Error("voices are passed on for ever")
	}
}

func TestDatagramsAreRelayedByAThirdNode(t *testing.T) {
	const datagram = "a part of a fax page"
	n := newNodes(t, "a/1", "a/2", "b/1")
	var arrived atomic.Bool
	n.hubs["b/1"].Deliver(func(node string, content []byte) { arrived.Store(node == "a/2" && string(content) == datagram) })
	there, back := n.link("a/1", "b/1"), n.link("b/1", "a/1")
	first, second := n.link("a/1", "a/2"), n.link("b/1", "a/2")
	n.cut.Store(true)
	n.lose("a/1", "b/1")
	n.lose("b/1", "a/1")
	n.until("it arrives", func() bool {
		n.now.Add(int64(time.Millisecond))
		there.Detour(first)
		back.Detour(second)
		n.hubs["a/1"].Send("b/1", []byte(datagram))
		return arrived.Load()
	})
}

// Both nodes detect audio loss, even if it is one-way.
func TestLostVoicesAreNoticed(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	one, other := n.link("a/1", "b/1"), n.link("b/1", "a/1")
	lives := func() {
		t.Helper()
		for range 8 { // a keep-alive acknowledges earlier ones
			n.now.Add(int64(keepAliveInterval))
			for _, l := range []*Link{one, other} {
				l.Want()
				l.keepAlive(l.hub.config.Now())
			}
		}
	}
	n.until("both are heard", func() bool { lives(); return one.Lost() < time.Second && other.Lost() < time.Second })
	n.lose("b/1", "a/1")
	n.until("both have noticed", func() bool { lives(); return one.Lost() > time.Second && other.Lost() > time.Second })
}

func TestProbeNeedsBothDirections(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	one, other := n.link("a/1", "b/1"), n.link("b/1", "a/1")
	n.now.Add(int64(2 * inUse)) // the other node does not use the link
	probe := func() bool {
		n.now.Add(int64(keepAliveInterval))
		one.keepAlive(one.hub.config.Now())
		other.keepAlive(other.hub.config.Now())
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

func TestALinkKnowsWhenItCameBack(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	l, err := n.hubs["a/1"].link("b/1")
	if err != nil {
		t.Fatal(err)
	}
	n.now.Add(int64(time.Minute))
	for range 8 {
		l.receiveKeepAlive([]byte{1}, l.hub.config.Now())
		n.now.Add(int64(keepAliveInterval))
	}
	if got := l.Up(); got != 8*keepAliveInterval {
		t.Errorf("up for %v", got)
	}
}
