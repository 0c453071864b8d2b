package serviceaddress

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// kernelDelay is how late Linux may remove an expired address.
const kernelDelay = time.Second

// site is a registry without Raft, and the interfaces of its nodes. It fails the test if two of them have one address.
type site struct {
	*testing.T
	mu      sync.Mutex
	state   *registry.State
	index   uint64
	nodes   map[string]*node
	expires map[netip.Addr]map[string]time.Time // by node
	running sync.WaitGroup
}

// node is one run of a node. The site's lock guards it.
type node struct {
	announced time.Time
	serves    atomic.Pointer[[]Address]
	*site
	*Keeper
	self                         registry.Instance
	stop                         context.CancelFunc
	dead, cut, draining, ringing bool
	broken                       bool // its interface
	calls                        bool // at all addresses that it serves
	thaws                        time.Time
	delay                        time.Duration // of the group's answers
}

func addressOf(name string) netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, name[0]}) }

func newSite(t *testing.T, names ...string) *site {
	s := &site{T: t, state: registry.New(), nodes: map[string]*node{}, expires: map[netip.Addr]map[string]time.Time{}}
	for _, name := range names {
		s.start(name, Address{Addr: addressOf(name)})
	}
	t.Cleanup(s.running.Wait)
	time.Sleep(2 * expiry)
	return s
}

func (s *site) start(name string, own ...Address) *node {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := &node{site: s, self: registry.Instance{Node: name, Incarnation: s.index + 1}}
	s.apply(registry.NodeUp{Instance: n.self})
	n.Keeper = NewKeeper(Config{
		Self: n.self, Group: n, Own: own, Network: n, Live: s.live, Ask: n.askPeer, AskOwn: n.askOwn,
		Accepts: func() bool { return !n.is(&n.draining) }, Ringing: func(netip.Addr) bool { return n.is(&n.ringing) },
		InUse:  func(netip.Addr) bool { return n.is(&n.calls) },
		Listen: func(netip.Addr) error { return nil }, Serve: func(list []Address) { n.serves.Store(&list) }, Moved: func() {},
		Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(),
	})
	var ctx context.Context
	ctx, n.stop = context.WithCancel(s.Context())
	s.nodes[name] = n
	s.running.Go(func() { _ = n.Run(ctx) })
	return n
}

func (s *site) apply(op registry.Op) registry.Result {
	s.index++
	return s.state.Apply(s.index, registry.Command{Op: op})
}

func (s *site) set(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *site) is(flag *bool) (on bool) {
	s.set(func() { on = *flag })
	return on
}

func (s *site) live() (names []string) {
	s.set(func() {
		for name, n := range s.nodes {
			if !n.dead {
				names = append(names, name)
			}
		}
	})
	return names
}

// holders are the nodes that have the address of a home on their interfaces.
func (s *site) holders(home string) (names string) {
	s.set(func() {
		all := s.expires[addressOf(home)]
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if time.Now().Before(all[name]) {
				names += name
			}
		}
	})
	return names
}

// await returns how long it takes until a node has the address of a home.
func (s *site) await(home, holder string) time.Duration {
	s.Helper()
	began := time.Now()
	for s.holders(home) != holder {
		time.Sleep(10 * time.Millisecond)
		if time.Since(began) > time.Minute {
			s.Fatalf("the address of %s is at %q, want %q", home, s.holders(home), holder)
		}
	}
	return time.Since(began)
}

func (s *site) stays(home, holder string, d time.Duration) {
	s.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if got := s.holders(home); got != holder {
			s.Fatalf("the address of %s is at %q, want %q", home, got, holder)
		}
	}
}

func (n *node) kill() {
	n.set(func() { n.dead = true })
	n.stop()
}

// runs waits for the end of a stall.
func (n *node) runs() {
	var thaws time.Time
	n.set(func() { thaws = n.thaws })
	time.Sleep(time.Until(thaws))
}

// reach returns nil if the other node would not answer.
func (n *node) reach(name string) (peer *node) {
	n.set(func() {
		if p := n.nodes[name]; !n.cut && !p.cut && !p.dead && time.Now().After(p.thaws) {
			peer = p
		}
	})
	return peer
}

func (n *node) askPeer(_ context.Context, name string, addresses []Address) bool {
	peer := n.reach(name)
	return peer != nil && peer.CanServe(addresses)
}

func (n *node) askOwn(_ context.Context, name string) ([]Address, error) {
	if peer := n.reach(name); peer != nil {
		return peer.config.Own, nil
	}
	return nil, context.DeadlineExceeded
}

var errNoQuorum = errors.New("no quorum")

func (n *node) propose(op registry.Op) (r registry.Result, err error) {
	n.runs()
	var delay time.Duration
	n.set(func() {
		delay, err = n.delay, errNoQuorum
		if !n.cut && !n.dead {
			r = n.apply(op)
			err = r.Err()
			if len(r.Items) == 1 && r.Items[0] != registry.None {
				err = r.Items[0]
			}
		}
	})
	time.Sleep(delay)
	n.runs()
	return r, err
}

func (n *node) PutDialog(_ context.Context, name string, version uint64, state []byte) error {
	_, err := n.propose(registry.Dialogs{Owner: n.self, Changes: []registry.DialogChange{{Call: name, Version: version, State: state}}})
	return err
}

func (n *node) DropDialog(_ context.Context, name string) error {
	_, err := n.propose(registry.Dialogs{Owner: n.self, Changes: []registry.DialogChange{{Call: name, Drop: true}}})
	return err
}

func (n *node) TakeDialog(_ context.Context, name string, from registry.Instance) (registry.Dialog, error) {
	r, err := n.propose(registry.TakeDialog{Call: name, From: from, To: n.self})
	return r.Dialog, err
}

func (n *node) Sync(context.Context) error {
	_, err := n.propose(registry.NodeUp{Instance: n.self})
	return err
}

func (n *node) View(read func(*registry.State)) (err error) {
	n.runs()
	n.set(func() {
		err = errNoQuorum
		if !n.cut {
			err = nil
			read(n.site.state)
		}
	})
	return err
}

func (n *node) Add(a netip.Addr, lifetime time.Duration) error {
	if n.is(&n.broken) {
		return errors.New("no such device")
	}
	n.set(func() {
		if n.dead {
			return
		}
		for other, expires := range n.expires[a] {
			if other != n.self.Node && time.Now().Before(expires) {
				n.Errorf("%s adds %s, which %s has for %v more", n.self.Node, a, other, time.Until(expires))
			}
		}
		if n.expires[a] == nil {
			n.expires[a] = map[string]time.Time{}
		}
		n.expires[a][n.self.Node] = time.Now().Add(lifetime + kernelDelay)
	})
	return nil
}

func (n *node) Remove(a netip.Addr) error {
	n.set(func() {
		if !n.dead {
			delete(n.expires[a], n.self.Node)
		}
	})
	return nil
}

func (n *node) Announce(netip.Addr) error {
	n.set(func() { n.announced = time.Now() })
	return nil
}

func TestAnAddressIsAnnouncedWhileItIsServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a")
		for range 10 {
			s.stays("a", "a", 7*time.Second)
			s.set(func() {
				if age := time.Since(s.nodes["a"].announced); age > 5*time.Second {
					t.Errorf("the last announcement is %v old", age)
				}
			})
		}
	})
}

func TestAddressFailsOverAndComesHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		s.stays("a", "a", 10*time.Second)
		s.nodes["a"].kill()
		if took := s.await("a", "b"); took > expiry+2*pollInterval {
			t.Errorf("the failover took %v", took)
		}
		b := s.nodes["b"]
		b.set(func() { b.ringing = true })
		s.start("a", Address{Addr: addressOf("a")})
		s.stays("a", "b", ringingTime)
		s.await("a", "a")
		s.stays("a", "a", 10*time.Second)
		if holder := s.nodes["c"].Holder(addressOf("a")); holder != "a" {
			t.Errorf("c sees the address at %q", holder)
		}
	})
}

func TestShortFaultsMoveNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		a := s.nodes["a"]
		a.set(func() { a.thaws = time.Now().Add(2 * time.Second) })
		s.stays("a", "a", 10*time.Second)
		for _, lost := range []bool{true, false} { // the site is without a quorum for a minute
			s.set(func() { a.cut, s.nodes["b"].cut, s.nodes["c"].cut = lost, lost, lost })
			if lost {
				s.await("a", "")
				s.stays("a", "", time.Minute)
			}
		}
		if took := s.await("a", "a"); took > time.Second {
			t.Errorf("the address came back after %v", took)
		}
	})
}

func TestDrainAndStopPassTheAddressOnAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.set(func() { a.draining = true })
		if took := s.await("a", "b"); took > time.Second {
			t.Errorf("the drain took %v", took)
		}
		s.stays("a", "b", time.Minute)
		a.set(func() { a.draining = false })
		s.await("a", "a")
		began := time.Now()
		b.Leave(t.Context())
		if s.holders("b") != "a" || time.Since(began) > time.Second {
			t.Errorf("after %v of the stop, the address is at %q", time.Since(began), s.holders("b"))
		}
		b.stop()
		a.Leave(t.Context()) // the last node keeps them to its end
		s.stays("b", "a", 10*time.Second)
	})
}

func TestANodeThatCannotServeItsAddressPassesItOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		s.await("a", "a")
		s.set(func() { s.nodes["a"].broken = true })
		s.await("a", "b")
		s.set(func() { s.nodes["a"].broken = false })
		s.stays("a", "b", failureTime-time.Second)
		s.await("a", "a")
	})
}

func TestAddressOfTwoNodesIsServedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "b")
		a := s.start("a", Address{Addr: addressOf("b")})
		s.stays("b", "b", 3*expiry)
		if problem := a.States()[0].Problem; !strings.Contains(problem, "node b has the same service address") {
			t.Errorf("the problem is %q", problem)
		}
	})
}

func TestAddressEndsWithItsSettingOrItsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		s.nodes["a"].kill()
		s.nodes["c"].kill()
		s.await("a", "b")
		s.await("c", "b")
		s.start("a")
		s.set(func() { s.apply(registry.RemoveNode("c")) })
		s.await("a", "")
		s.await("c", "")
		s.stays("a", "", 3*expiry)
		if states := s.nodes["b"].States(); len(states) != 1 {
			t.Errorf("b knows %+v", states)
		}
	})
}

// removeWithCalls returns a site whose node c was removed while its address has calls.
func removeWithCalls(t *testing.T) *site {
	s := newSite(t, "b", "c", "d")
	s.set(func() { s.nodes["b"].calls, s.nodes["d"].calls = true, true })
	s.nodes["c"].kill()
	s.await("c", "b")
	s.set(func() { s.apply(registry.RemoveNode("c")) })
	s.stays("c", "b", 2*awaitCallsTime)
	return s
}

func TestAddressOfARemovedNodeOutlastsItsCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := removeWithCalls(t)
		s.nodes["b"].kill()
		s.await("c", "d")
		s.stays("c", "d", 2*awaitCallsTime)
		s.set(func() { s.nodes["d"].calls = false })
		s.await("c", "")
		s.stays("c", "", 3*expiry)
	})
}

func TestReplacementInheritsTheAddressOfARemovedNode(t *testing.T) {
	for _, name := range []string{"a", "e"} { // of two leases, the first by name usually holds
		synctest.Test(t, func(t *testing.T) {
			s := removeWithCalls(t)
			replacement := s.start(name, Address{Addr: addressOf("c")})
			if took := s.await("c", name); took > 2*expiry {
				t.Errorf("%s got the address after %v", name, took)
			}
			s.stays("c", name, 3*expiry)
			if states := replacement.States(); slices.ContainsFunc(states, func(s State) bool { return s.Home == "c" || s.Problem != "" }) {
				t.Errorf("%s knows %+v", name, states)
			}
		})
	}
}

// Two nodes never have one address at once, which node.Add checks, and all addresses come home in the end.
func TestRandomFaults(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				names, random := []string{"a", "b", "c"}, rand.New(rand.NewPCG(seed, 0))
				s := newSite(t, names...)
				upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
				for range 40 {
					name := names[random.IntN(len(names))]
					switch n := s.nodes[name]; random.IntN(5) {
					case 0:
						n.kill()
						time.Sleep(upTo(2 * expiry))
						s.start(name, Address{Addr: addressOf(name)})
					case 1:
						n.set(func() { n.thaws = time.Now().Add(upTo(2 * expiry)) })
					case 2:
						n.set(func() { n.cut = !n.cut })
					case 3:
						n.set(func() { n.draining = !n.draining })
					case 4:
						n.set(func() { n.delay = upTo(requestTimeout) })
					}
					time.Sleep(upTo(expiry))
				}
				for _, n := range s.nodes {
					n.set(func() { n.cut, n.draining, n.delay = false, false, 0 })
				}
				time.Sleep(ringingTime)
				for _, name := range names {
					s.stays(name, name, time.Second)
				}
			})
		})
	}
}

func TestParse(t *testing.T) {
	own := []netip.Addr{netip.MustParseAddr("192.0.2.10"), netip.MustParseAddr("2001:db8::10")}
	list, err := Parse(" 10.0.0.21 = 203.0.113.21, 2001:DB8::21", own)
	if got := fmt.Sprint(list, err); got != "[{10.0.0.21 203.0.113.21} {2001:db8::21 invalid IP}] <nil>" {
		t.Errorf("got %s", got)
	}
	for text, want := range map[string]string{
		"192.0.2.21/24": "without a port or a prefix length", "192.0.2.21:5060": "without a port", "0.0.0.0": "not a unicast",
		"192.0.2.10": "the node's own address", "192.0.2.21,192.0.2.22": "of one family", "192.0.2.21=2001:db8::1": "different families",
	} {
		if _, err := Parse(text, own); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	if _, err := Parse("2001:db8::21", own[:1]); err == nil || !strings.Contains(err.Error(), "--sip has no address") {
		t.Errorf("an address of another family: %v", err)
	}
}
