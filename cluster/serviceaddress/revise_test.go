package serviceaddress

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// restartWith gives a node another setting as an operator does. The site has calls at all addresses.
func (s *site) restartWith(name string, own ...Address) *node {
	old := s.nodes[name]
	old.Leave(s.Context())
	old.kill()
	n := s.start(name, own...)
	n.set(func() { n.calls = true })
	return n
}

func (s *site) haveCalls(calls bool) {
	s.set(func() {
		for _, n := range s.nodes {
			n.calls = calls
		}
	})
}

// isServed fails the test if the address of a home is off all interfaces for longer than a handover takes.
func (s *site) isServed(home string, d time.Duration) {
	s.Helper()
	for seen, end := time.Now(), time.Now().Add(d); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if s.holders(home) != "" {
			seen = time.Now()
		} else if time.Since(seen) > 4*pollInterval {
			s.Fatalf("no node has the address of %s", home)
		}
	}
}

func TestReplacedAddressOutlastsItsCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		s.haveCalls(true)
		former, present := Address{Addr: addressOf("a")}, Address{Addr: addressOf("x")}
		a := s.restartWith("a", present)
		s.isServed("a", 2*awaitCallsTime)
		s.stays("x", "a", time.Second)
		if got := *a.serves.Load(); !slices.Equal(got, []Address{present, former}) { // new calls use the first
			t.Errorf("a serves %v", got)
		}

		a.kill()
		s.await("a", "b")
		s.await("x", "b")
		a = s.start("a", present)
		s.await("a", "a")
		s.stays("a", "a", awaitCallsTime-time.Second) // its calls are on their way
		s.stays("x", "a", 3*expiry)
		s.stays("a", "", 3*expiry)
		if got := *a.serves.Load(); !slices.Equal(got, []Address{present}) {
			t.Errorf("a serves %v", got)
		}
	})
}

func TestAddressThatItsHomeCannotServeOutlastsItsCalls(t *testing.T) {
	for _, own := range [][]Address{nil, {{Addr: netip.MustParseAddr("2001:db8::1")}}} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, "a", "b", "c")
			s.haveCalls(true)
			a := s.restartWith("a", own...)
			s.stays("a", "b", 2*awaitCallsTime)
			s.nodes["b"].kill()
			s.await("a", "c")
			s.stays("a", "c", 2*awaitCallsTime)
			s.haveCalls(false)
			s.await("a", "")
			s.stays("a", "", 3*expiry)
			if got := a.Keeper.state("a"); !slices.Equal(got.Addresses, own) || got.Served != (own != nil) {
				t.Errorf("a has %+v", got)
			}
		})
	}
}

func TestLeaseEndsWhenNoNodeCanServeIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		s.restartWith("a")
		b := s.restartWith("b")
		time.Sleep(3 * expiry)
		if states := b.States(); len(states) != 0 {
			t.Errorf("b knows %+v", states)
		}
	})
}

func TestSwappedAddressesWaitForTheirCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		s.haveCalls(true)
		a := s.restartWith("a", Address{Addr: addressOf("b")})
		s.stays("b", "b", 2*awaitCallsTime)
		s.stays("a", "a", time.Second)
		if problem := a.Keeper.state("a").Problem; !strings.Contains(problem, "node b has the same service address") {
			t.Errorf("the problem is %q", problem)
		}
		s.restartWith("b", Address{Addr: addressOf("a")})
		s.isServed("b", 2*awaitCallsTime)
		s.haveCalls(false)
		s.await("a", "b")
		s.await("b", "a")
		s.stays("a", "b", 3*expiry)
		if problem := a.Keeper.state("a").Problem; problem != "" {
			t.Errorf("the problem is %q", problem)
		}
	})
}
