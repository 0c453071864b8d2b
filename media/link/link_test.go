package link

import (
	"context"
	"errors"
	"math"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
)

// nodes are hubs that reach one another, with a clock that the test moves.
type nodes struct {
	*testing.T
	hubs map[string]*Hub
	cut  atomic.Bool // greetings get lost
	now  atomic.Int64
}

func newNodes(t *testing.T, names ...string) *nodes {
	n := &nodes{T: t, hubs: map[string]*Hub{}}
	ctx, stop := context.WithCancel(t.Context())
	var runs sync.WaitGroup
	t.Cleanup(func() { stop(); runs.Wait() })
	for _, name := range names {
		conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		site, _, _ := strings.Cut(name, "/")
		h := NewHub(Config{Conn: conn, Address: conn.LocalAddr().(*net.UDPAddr).AddrPort(), Logger: hclog.NewNullLogger(),
			SameSite: func(other string) bool { return strings.HasPrefix(other, site+"/") },
			Now:      func() time.Duration { return time.Duration(n.now.Load()) },
			Greet: func(_ context.Context, node string, ours Terms) (Terms, error) {
				if n.cut.Load() {
					return Terms{}, errors.New("cut")
				}
				return n.hubs[node].AnswerGreeting(name, ours)
			},
			RequestRelay: func(_ context.Context, node, of string) error { return n.hubs[node].Relay(name, of) }})
		n.hubs[name] = h
		runs.Go(func() {
			if err := h.Run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	return n
}

// until waits for a condition that other goroutines meet promptly.
func (n *nodes) until(what string, done func() bool) {
	n.Helper()
	for deadline := time.Now().Add(30 * time.Second); !done(); runtime.Gosched() {
		if time.Now().After(deadline) {
			n.Fatal("never: ", what)
		}
	}
}

// link returns the link between two nodes after their greeting.
func (n *nodes) link(from, to string) *Link {
	n.Helper()
	l, err := n.hubs[from].Link(to)
	if err != nil {
		n.Fatal(err)
	}
	n.until("they have met", func() bool { return l.to.Load() != nil })
	return l
}

// says sends a tone for some ticks, and returns the received level of each tick.
func (n *nodes) says(s *Speaker, v *Voice, rate, ticks int) (levels []float64) {
	frame, heard := make([]int16, rate/50), make([]int16, 960)
	for tick := range ticks {
		for i := range frame {
			frame[i] = int16(8000 * math.Sin(2*math.Pi*440*float64(tick*len(frame)+i)/float64(rate)))
		}
		before := v.hub.taken.Load()
		s.Say(frame, rate, FrameInfo{Level: -20, Voice: true})
		n.until("it is taken", func() bool { return v.hub.taken.Load() > before })
		n.now.Add(int64(20 * time.Millisecond))
		got, _, _ := v.Read(heard, time.Duration(n.now.Load()), true)
		sum := 0.0
		for _, sample := range heard[:got] {
			sum += float64(sample) * float64(sample)
		}
		levels = append(levels, math.Sqrt(sum/float64(max(got, 1))))
	}
	return levels
}

// Audio of any rate arrives intact, within a site and across sites. It is encoded once per coding.
func TestVoicesArrive(t *testing.T) {
	n := newNodes(t, "a/1", "a/2", "b/1")
	for _, rate := range []int{8000, 16000, 48000} {
		for _, to := range []string{"a/2", "b/1"} {
			line := n.link("a/1", to)
			s, woken := n.hubs["a/1"].Speaker("p"), 0
			s.To([]*Link{line})
			v := n.hubs[to].Expect("p", n.link(to, "a/1"), func() { woken++ })
			levels := n.says(s, v, rate, 20)
			for _, level := range levels[5:] {
				if math.Abs(level-8000/math.Sqrt2) > 400 {
					t.Errorf("%d Hz to %s: %.0f", rate, to, levels)
					break
				}
			}
			if woken != 1 {
				t.Errorf("%d Hz to %s: woken %d times", rate, to, woken)
			}
			v.Close()
		}
	}
}

// A voice becomes idle after a second of silence; new audio wakes its listener.
func TestSilenceIsNotHeard(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	s, woken := n.hubs["a/1"].Speaker("p"), 0
	s.To([]*Link{n.link("a/1", "b/1")})
	v := n.hubs["b/1"].Expect("p", n.link("b/1", "a/1"), func() { woken++ })
	n.says(s, v, 8000, 5)
	pcm := make([]int16, 960)
	for range 49 {
		s.Pause()
		n.now.Add(int64(20 * time.Millisecond))
		if got, _, _ := v.Read(pcm, time.Duration(n.now.Load()), true); got == 0 {
			t.Fatal("it is given up too early")
		}
	}
	n.now.Add(int64(40 * time.Millisecond))
	if got, _, _ := v.Read(pcm, time.Duration(n.now.Load()), true); got != 0 {
		t.Error("silence is listened to")
	}
	if levels := n.says(s, v, 8000, 10); woken != 2 || levels[9] < 5000 {
		t.Errorf("woken %d times; %.0f", woken, levels)
	}
}

// Datagrams are dropped if forged, replayed, sent for another node's caller, or unexpected.
func TestForgedAndUnexpectedDatagramsAreDropped(t *testing.T) {
	n := newNodes(t, "a/1", "a/2", "b/1")
	v := n.hubs["b/1"].Expect("p", n.link("b/1", "a/1"), func() { t.Error("a stranger is heard") })
	pcm := make([]int16, 160)
	for _, s := range []*Speaker{n.hubs["a/2"].Speaker("p"), n.hubs["a/1"].Speaker("q")} {
		from := "a/1"
		if s.participant == "p" {
			from = "a/2"
		}
		s.To([]*Link{n.link(from, "b/1")})
		s.Say(pcm, 8000, FrameInfo{})
	}
	sealed := n.link("a/1", "b/1").sends.seal(nil, [headerLength]byte{0: 2 << 6}, append(v.id[:], 0, 1, 2, 3))
	aead, err := newAEAD(n.link("a/1", "b/1").ours.Key)
	if err != nil {
		t.Fatal(err)
	}
	opens := &opener{aead: aead}
	forged := append([]byte(nil), sealed...)
	forged[len(forged)-1]++
	if _, err := opens.open(forged); err == nil {
		t.Error("a forged datagram is taken")
	}
	if _, err := opens.open(append([]byte(nil), sealed...)); err != nil {
		t.Error(err)
	}
	if _, err := opens.open(append([]byte(nil), sealed...)); err == nil {
		t.Error("a datagram is taken twice")
	}
	stranger, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(n.hubs["b/1"].config.Address))
	if err != nil {
		t.Fatal(err)
	}
	defer stranger.Close()
	if _, err := stranger.Write(sealed); err != nil {
		t.Fatal(err)
	}
	n.until("the stranger is counted", func() bool { return n.hubs["b/1"].Stats().Rejected == 1 })
	if got := n.hubs["b/1"].Stats().Taken; got != 0 {
		t.Errorf("%d datagrams were taken", got)
	}
}

// A failed greeting is retried when there is audio to send, but not for each datagram.
func TestANodeIsGreetedAgain(t *testing.T) {
	n := newNodes(t, "a/1", "b/1")
	n.cut.Store(true)
	l, err := n.hubs["a/1"].Link("b/1")
	if err != nil {
		t.Fatal(err)
	}
	resting := func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return !l.greeting
	}
	n.until("it has been tried", resting)
	n.cut.Store(false)
	s := n.hubs["a/1"].Speaker("p")
	s.To([]*Link{l})
	s.Say(make([]int16, 160), 8000, FrameInfo{})
	n.until("nothing is tried", resting)
	if l.to.Load() != nil {
		t.Error("it is greeted again at once")
	}
	n.now.Add(int64(greetPause))
	s.Say(make([]int16, 160), 8000, FrameInfo{})
	n.until("they have met", func() bool { return l.to.Load() != nil })
}

// Each number is accepted once, in any order within the window.
func TestWindow(t *testing.T) {
	var w window
	for _, c := range []struct {
		number uint64
		first  bool
	}{{1, true}, {1, false}, {3, true}, {2, true}, {2, false}, {2000, true}, {976, false}, {977, true}, {977, false}, {2000, false}, {5000, true}, {4999, true}, {3977, true}, {3976, false}} {
		if got := w.first(c.number); got != c.first {
			t.Errorf("%d: %v", c.number, got)
		}
	}
}

// While a conference moves to a node, two mixers there expect the same voice. The remaining one keeps receiving it.
func TestVoiceIsExpectedTwice(t *testing.T) {
	n := newNodes(t, "a/1", "a/2")
	s := n.hubs["a/1"].Speaker("p")
	s.To([]*Link{n.link("a/1", "a/2")})
	expect := func() *Voice { return n.hubs["a/2"].Expect("p", n.link("a/2", "a/1"), func() {}) }
	stays, goes := expect(), expect()
	for _, when := range []string{"beside the other", "after it"} {
		if levels := n.says(s, stays, 8000, 10); levels[9] < 5000 {
			t.Fatalf("%s: %.0f", when, levels)
		}
		goes.Close()
	}
}
