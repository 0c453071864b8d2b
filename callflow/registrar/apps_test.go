package registrar

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const day = 24 * time.Hour

func app(uri, instance string, lasts time.Duration) signaling.Registered {
	return signaling.Registered{URI: uri, Instance: instance, Lasts: lasts, Push: &signaling.Push{Provider: "fcm", Token: "1"}}
}

func mustRegister(t *testing.T, table *Table, at time.Time, c signaling.Registered) {
	t.Helper()
	if err := register(table, bob, at, c); err != nil {
		t.Fatal(err)
	}
}

func TestAnAppHasOneBinding(t *testing.T) {
	var table Table
	for i, c := range []signaling.Registered{
		app("wifi", "", day), app("train", "", day), {URI: "train", Lasts: time.Hour}, app("train", "", day),
		app("home", "first", day), app("office", "installed again", day),
	} {
		now := noon.Add(time.Duration(i) * time.Second)
		mustRegister(t, &table, now, c)
		if got := table.Of("bob", now); len(got) != 1 || got[0].URI != c.URI || got[0].Push != c.Push {
			t.Errorf("after %+v: %v", c, uris(got))
		}
	}
}

func TestAnAppIsKeptForDays(t *testing.T) {
	removed := false
	table, restarted := Table{IsRemoved: func(string) bool { return removed }}, Table{}
	mustRegister(t, &table, noon, app("app", "", 7*day))
	mustRegister(t, &table, noon, signaling.Registered{URI: "desk", Lasts: time.Hour})
	later := noon.Add(6 * day)
	table.Learn(nil, later)
	restarted.Learn(table.Of("bob", later), later)
	if table.size != 1 || restarted.Count(later) != 1 {
		t.Errorf("%d entries, and %d at another node", table.size, restarted.Count(later))
	}
	removed = true
	table.Learn(nil, later.Add(pruneInterval))
	restarted.Learn(nil, noon.Add(8*day))
	if table.size+restarted.size != 0 {
		t.Errorf("%d entries of a removed user, and %d after the expiry", table.size, restarted.size)
	}
}

func TestAnAppSignsOutAtAnotherSite(t *testing.T) {
	var here, there Table
	mustRegister(t, &here, noon, app("home", "", 7*day))
	mustRegister(t, &there, noon.Add(day), app("abroad", "", 0))
	now := noon.Add(3 * day)
	there.Learn(nil, now)
	lookUp := func() []string {
		return uris(here.applyRemovals(slices.Concat(here.WithRemovedApps("bob", now), there.WithRemovedApps("bob", now)), now))
	}
	if got := lookUp(); got != nil || here.Count(now) != 0 {
		t.Errorf("%v is left", got)
	}
	mustRegister(t, &here, now, app("back", "", day))
	if got := lookUp(); !slices.Equal(got, []string{"back"}) {
		t.Errorf("after signing in again: %v", got)
	}
}

func TestTheOldAddressOfAnAppGetsNothing(t *testing.T) {
	var ports [2]*signaling.Endpoint
	for i := range ports {
		e, err := signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}},
			Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}, struct{ signaling.Handler }{})
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan error, 1)
		go func() { ended <- e.Run(t.Context()) }()
		t.Cleanup(func() { <-ended })
		ports[i] = e
	}
	s := NewService(&call.Node{Config: call.Config{Clock: clockwork.NewFakeClockAt(noon)}}, "", nil)
	s.Endpoint = ports[0]
	flow := signaling.Flow{Network: "UDP", Local: ports[0].Addrs()[0].Addr, Remote: ports[1].Addrs()[0].Addr}
	for age, reached := range map[time.Duration]bool{time.Minute: true, day: false} {
		b := Binding{User: "bob", URI: "sip:bob@" + flow.Remote.String(), Flow: flow, Push: &signaling.Push{}, Changed: noon.Add(-age)}
		if err := s.Send(t.Context(), b, Request{Method: "MESSAGE"}); (Status(err) != Unreachable) != reached {
			t.Errorf("after %v: %v", age, err)
		}
	}
}
