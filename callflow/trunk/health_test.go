package trunk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// answers maps a carrier's host to its response. nil accepts the call.
type answers map[string]error

func (answers) Encrypt(offeranswer.Profile) {}

func (a answers) Dial(_ context.Context, r signaling.DialRequest, _ []string) error {
	for host, err := range a {
		if slices.Contains([]string{"sip:+1@" + host + ";transport=udp"}, r.Target) {
			return err
		}
	}
	return nil
}

// working are carriers that answer probes.
type working map[string]bool

func (w working) ProbeVia(_ context.Context, r signaling.DialRequest) error {
	if !w[r.Target] {
		return errors.New("no answer")
	}
	return nil
}

func (working) Registration(signaling.DialRequest) *signaling.Registration { return nil }

// carriers returns routes through the named carriers.
func carriers(names ...string) (routes []routing.Route) {
	for _, n := range names {
		routes = append(routes, routing.Route{Carrier: store.Carrier{ID: store.CarrierID(n), Name: n, Address: n, Transport: "udp", Before: "+"}})
	}
	return routes
}

func tried(tries []Try) (names string) {
	for _, t := range tries {
		names += t.Carrier
	}
	return names
}

// A carrier that does not answer, or refuses three calls in a row for a fault of its own, is tried last, until
// it answers a probe.
func TestAFailingCarrierIsMarkedDown(t *testing.T) {
	for fault, calls := range map[error]int{signaling.ErrTimeout: 1, &signaling.StatusError{Status: 503}: 3} {
		clock, works := clockwork.NewFakeClock(), working{}
		d := NewCarrierHealth(nil, works, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
		call := func(a answers) string {
			tries, done := d.Dial(t.Context(), a, carriers("a", "b"), Call{To: "1"}, time.Minute)
			done()
			return tried(tries)
		}
		for range calls {
			if got := call(answers{"a": fault}); got != "ab" {
				t.Errorf("%v: tried %s", fault, got)
			}
		}
		if got := call(answers{}); got != "b" {
			t.Errorf("%v: a carrier that rests is tried in %s", fault, got)
		}
		a := carriers("a")[0].Carrier
		look := func() int {
			asks := d.due(a)
			for _, ask := range asks {
				ask(t.Context())
			}
			return len(asks)
		}
		if look() != 0 {
			t.Error("it is probed at once")
		}
		clock.Advance(probeEvery)
		if look() != 1 || d.Condition(a).DownSince.IsZero() {
			t.Error("a carrier that does not answer works")
		}
		works["sip:a;transport=udp"] = true
		clock.Advance(probeEvery)
		look()
		if !d.Condition(a).DownSince.IsZero() || call(answers{}) != "a" {
			t.Error("a carrier that answers again rests")
		}
	}
}

// Limits are for all nodes together: the parts of the nodes add up to them.
func TestLimitsOfACarrier(t *testing.T) {
	const nodes, atOnce, perSecond = 3, 7, 5
	clock := clockwork.NewFakeClock()
	limited := carriers("a")
	limited[0].Carrier.AtOnce = atOnce
	var ends []func()
	for rank := range nodes {
		d := NewCarrierHealth(nil, working{}, func() (int, int) { return rank, nodes }, clock, hclog.NewNullLogger())
		for range atOnce {
			if tries, done := d.Dial(t.Context(), answers{}, limited, Call{To: "1"}, time.Minute); tries[0].Outcome == Answered {
				ends = append(ends, done)
			}
		}
		if rank == 0 {
			ends[0]()
			if tries, _ := d.Dial(t.Context(), answers{}, limited, Call{To: "1"}, time.Minute); tries[0].Outcome != Answered {
				t.Error("after one has ended there is no room for another")
			}
		}
	}
	if len(ends) != atOnce {
		t.Errorf("%d calls at once, the limit is %d", len(ends), atOnce)
	}
	fast := carriers("a")
	fast[0].Carrier.PerSecond = perSecond
	d := NewCarrierHealth(nil, working{}, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
	for second := range 2 {
		answered := 0
		for range 2 * perSecond {
			if tries, _ := d.Dial(t.Context(), answers{}, fast, Call{To: "1"}, time.Minute); tries[0].Outcome == Answered {
				answered++
			}
		}
		if answered != perSecond {
			t.Errorf("%d calls in second %d, the limit is %d", answered, second, perSecond)
		}
		clock.Advance(time.Second)
	}
}

// A carrier's addresses are remembered until it is removed, even while DNS fails.
func TestHostsOfCarriers(t *testing.T) {
	clock := clockwork.NewFakeClock()
	d := NewCarrierHealth(nil, working{}, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
	look := func(list ...store.Carrier) string {
		for _, c := range d.unknown(list) {
			d.find(t.Context(), c)
		}
		return fmt.Sprint(d.Hosts())
	}
	a := store.Carrier{ID: "a", Address: "192.0.2.1", Transport: "udp"}
	if got := look(a); got != "[192.0.2.1/32]" {
		t.Error(got)
	}
	clock.Advance(probeEvery)
	fails := a
	fails.Transport = "none"
	if got := look(fails); got != "[192.0.2.1/32]" {
		t.Errorf("after a lookup that fails: %s", got)
	}
	a.Address = "192.0.2.2:5070"
	if got := look(a); got != "[192.0.2.2/32]" {
		t.Errorf("after a change: %s", got)
	}
	if got := look(); got != "[]" {
		t.Errorf("after it is gone: %s", got)
	}
}

// silentServers is a carrier whose servers each say nothing for a while, until the last one answers.
type silentServers struct {
	clock *clockwork.FakeClock
	count int
}

func (silentServers) Encrypt(offeranswer.Profile) {}

func (s silentServers) Dial(ctx context.Context, r signaling.DialRequest, _ []string) error {
	for range s.count {
		r.Trying()
		s.clock.Advance(SilentTime - time.Second)
	}
	waiting, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return s.clock.BlockUntilContext(waiting, 2) // the timers for ringing and for silence are both still running
}

func TestEachServerOfACarrierHasItsOwnTimeout(t *testing.T) {
	clock := clockwork.NewFakeClock()
	d := NewCarrierHealth(nil, working{}, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
	if tries, _ := d.Dial(t.Context(), silentServers{clock, 3}, carriers("a"), Call{To: "1"}, time.Minute); tries[0].Outcome != Answered {
		t.Errorf("%+v", tries)
	}
}
