package member

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// siteWithStall has one silent node, and assigns all rooms to another.
type siteWithStall struct {
	Foci
	Locator
	silent  string
	reports int
}

func (s *siteWithStall) Ping(_ context.Context, node store.Place) error {
	if node.Node == s.silent {
		return errUnreachable
	}
	return nil
}

func (*siteWithStall) Main(context.Context, store.Room, sites.Assignment) (sites.Assignment, error) {
	return sites.Assignment{Focus: store.Place{Node: "next"}}, nil
}

func (s *siteWithStall) LoseParty(context.Context, store.Place, conference.LostParty) error {
	s.reports++
	return nil
}

func TestAHangUpIsReportedIfANodeHasJustFailed(t *testing.T) {
	for _, c := range []struct {
		silent   string
		transfer *conference.Attempt
		reports  int
	}{{"other", nil, 0}, {"focus", nil, 1}, {"peer", nil, 1}, {"peer", &conference.Attempt{}, 0}} {
		synctest.Test(t, func(t *testing.T) {
			site := &siteWithStall{silent: c.silent}
			node := call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
			m := New(node, Config{Foci: site, Locator: site}).Attach(node.NewCall(store.Call{}))
			m.room, m.state, m.transfer = &conference.Spec{Room: store.Room{}}, joined, c.transfer
			m.participantState = &roster.ParticipantState{Connected: true}
			m.route.where = sites.Assignment{Kind: store.KindMain, Focus: store.Place{Node: "focus"}}
			m.Identity.bridge.Set(roster.BridgeState{Peer: roster.Party{Node: store.Place{Node: "peer"}}})
			m.outage.verifyEnd()
			synctest.Wait()
			if site.reports != c.reports {
				t.Errorf("%+v: %d reports", c, site.reports)
			}
		})
	}
}

func TestAStopWaitsForTheReportOfAHandedOverCall(t *testing.T) {
	for cause, want := range map[store.ReleaseCause]int{store.CauseHangup: 1, store.CauseLeft: 0, store.CauseMoved: 0} {
		site := &siteWithStall{}
		node := call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
		m := New(node, Config{Foci: site, Locator: site}).Attach(node.NewCall(store.Call{}))
		released := make(chan conference.Release, 1)
		released <- conference.Release{Cause: cause}
		m.released, m.participantState, m.route.where.Kind = released, &roster.ParticipantState{Connected: true}, store.KindMain
		if err := node.Run(t.Context(), func() {}, m.outage.forwardEnd); err != nil || site.reports != want {
			t.Errorf("%s: %d reports, %v", cause, site.reports, err)
		}
	}
}

// lostSite is a cluster in which site b takes over site a at a time.
type lostSite struct {
	Foci
	Locator
	takeover time.Time
	reported []store.RoomID
}

type lostSiteAdopter struct {
	call.Adopter
	site *lostSite
}

func (a lostSiteAdopter) StandIn(site string) string {
	if site == "a" && time.Now().After(a.site.takeover) {
		return "b"
	}
	return ""
}

func (*lostSite) Main(_ context.Context, room store.Room, _ sites.Assignment) (sites.Assignment, error) {
	if room.HomeSite == "a" {
		return sites.Assignment{}, errUnreachable
	}
	return sites.Assignment{Focus: store.Place{Site: room.HomeSite}}, nil
}

func (s *lostSite) LoseParty(_ context.Context, _ store.Place, p conference.LostParty) error {
	s.reported = append(s.reported, p.Room)
	return nil
}

func TestAHangUpFollowsItsBridgeToTheStandbySite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		site := &lostSite{takeover: time.Now().Add(6 * time.Second)}
		node := call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
		node.Replication.Adopter = lostSiteAdopter{site: site}
		New(node, Config{Foci: site, Locator: site}).reportLostParty(lostParty{room: conference.Spec{Room: store.Room{ID: "one", HomeSite: "a"}}})
		synctest.Wait()
		if len(site.reported) != 1 || site.reported[0] != successorOf("one") {
			t.Errorf("reports went to %v", site.reported)
		}
	})
}

// healingSite is cut off until a time. Each search for a focus takes a while.
type healingSite struct {
	siteWithStall
	heals time.Time
}

func (s *healingSite) Main(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error) {
	time.Sleep(lostPartyPause)
	if time.Now().Before(s.heals) {
		return sites.Assignment{}, errUnreachable
	}
	return s.siteWithStall.Main(ctx, room, over)
}

type healingAdopter struct {
	call.Adopter
	heals time.Time
}

func (healingAdopter) StandIn(string) string    { return "" }
func (a healingAdopter) Alive(site string) bool { return site == "back" && time.Now().After(a.heals) }

func TestASiteThatIsBackEndsItsBridgesItself(t *testing.T) {
	for from, want := range map[string]int{"back": 0, "dead": 1} {
		for _, cut := range []time.Duration{lostPartyPause / 2, 3 * lostPartyPause / 2} { // it ends in a search, and in a pause
			synctest.Test(t, func(t *testing.T) {
				site := &healingSite{heals: time.Now().Add(cut)}
				node := call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
				node.Replication.Adopter = healingAdopter{heals: site.heals}
				New(node, Config{Foci: site, Locator: site}).reportLostParty(lostParty{lostSite: from})
				if site.reports != want {
					t.Errorf("the site is %s after %v: %d reports", from, cut, site.reports)
				}
			})
		}
	}
}
