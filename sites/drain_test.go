package sites

import (
	"errors"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// three returns three sites that know one another.
func three() (a, b, c *site) {
	clock := clockwork.NewFakeClock()
	a, b, c = newSite("a", clock, "a1", "a2"), newSite("b", clock, "b1", "b2"), newSite("c", clock, "c1")
	for _, s := range []*site{a, b, c} {
		for _, o := range []*site{a, b, c} {
			if s != o {
				s.others[o.name] = o
			}
		}
	}
	return a, b, c
}

// While a site drains, its standby hosts each room's one main conference, even for sites unaware of the drain. Epochs grow with both
// moves.
func TestStandbyHostsRoomsOfADrainingSite(t *testing.T) {
	a, b, c := three()
	r := room("r", "a")
	home := locate(t, c.cluster("c1"), r, Assignment{})
	a.drain(true, "b", 0)
	// No other site knows of the drain: the home site forwards the query, and the standby fetches the drain state.
	stand := locate(t, c.cluster("c1"), r, home)
	if stand.Focus.Site != "b" || stand.Kind != store.KindMain || stand.Epoch <= home.Epoch {
		t.Fatalf("%+v, was %+v", stand, home)
	}
	c.learn(t.Context())
	for _, l := range []*Cluster{a.cluster("a2"), b.cluster("b1"), b.cluster("b2"), c.cluster("c1")} {
		if got := locate(t, l, r, Assignment{}); got != stand {
			t.Errorf("%s: %+v, want %+v", l.config.Self.Site, got, stand)
		}
	}
	if moved, err := a.cluster("a1").MoveAway(t.Context(), r, store.KindMain, home.Epoch); err != nil || moved != stand {
		t.Errorf("moved to %+v (%v), want %+v", moved, err, stand)
	}
	a.apply(registry.Release{Room: "r", Epoch: home.Epoch})
	// The home is switched off.
	c.setCut("a", true)
	if got := locate(t, c.cluster("c1"), r, Assignment{}); got != stand {
		t.Errorf("%+v, want %+v", got, stand)
	}
	c.setCut("a", false)

	a.drain(false, "", b.state.Epoch())
	// The queried site has not learned that, but the former standby has.
	b.learn(t.Context())
	if b.cluster("b1").Stays(r, store.KindMain) || !a.cluster("a1").Stays(r, store.KindMain) {
		t.Error("the room stays at the deputy")
	}
	back := locate(t, c.cluster("c1"), r, Assignment{})
	if back.Focus.Site != "a" || back.Epoch <= stand.Epoch {
		t.Errorf("%+v after %+v", back, stand)
	}
	if moved, err := b.cluster("b1").MoveAway(t.Context(), r, store.KindMain, stand.Epoch); err != nil || moved != back {
		t.Errorf("moved to %+v (%v), want %+v", moved, err, back)
	}
}

// A chain of standby sites, and a cycle, which leaves rooms at home.
func TestChainOfStandbys(t *testing.T) {
	a, b, c := three()
	a.drain(true, "b", 0)
	b.drain(true, "c", 0)
	for _, s := range []*site{a, b, c} {
		s.learn(t.Context())
		if got := locate(t, s.cluster(s.nodes[0].Node), room("r", "a"), Assignment{}); got.Focus.Site != "c" {
			t.Errorf("%s: %+v", s.name, got)
		}
	}
	c.drain(true, "a", 0)
	c.learn(t.Context())
	if home := c.cluster("c1").Home("a"); home != "a" {
		t.Errorf("rooms of a are at %s", home)
	}
}

// A draining site hosts nothing, but if its standby is unreachable, callers still at its nodes talk there. A site refuses a query for a
// room that is not its own.
func TestUnreachableStandby(t *testing.T) {
	a, b, _ := three()
	r := room("r", "a")
	a.drain(true, "b", 0)
	a.setCut("b", true)
	if got := locate(t, a.cluster("a2"), r, Assignment{}); got.Kind != store.KindLocal || got.Focus.Node != "a2" {
		t.Errorf("%+v", got)
	}
	if _, err := b.cluster("b1").WhereIs(t.Context(), room("other", "c"), 0); !errors.Is(err, ErrNotHome) {
		t.Errorf("asked for a room of another site: %v", err)
	}
}

// The local conference of a site does not become the main one when the site
// stands in for the room's home, nor the other way round.
func TestLocalAndMainAreApart(t *testing.T) {
	a, b, _ := three()
	r := room("r", "a")
	b.verdict["a"] = true
	local := locate(t, b.cluster("b1"), r, Assignment{})
	b.verdict["a"] = false
	a.drain(true, "b", 0)
	b.learn(t.Context())
	main := locate(t, b.cluster("b1"), r, Assignment{})
	if local.Kind != store.KindLocal || main.Kind != store.KindMain || main.Epoch <= local.Epoch {
		t.Errorf("%+v, then %+v", local, main)
	}
}
