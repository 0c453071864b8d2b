package check

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

func TestAStandbySiteMustSaveTheCallsThatItReaches(t *testing.T) {
	type changes = []usersChange
	standby := func(r *history.Run, _ *history.Episode) { r.Standby = map[string]string{"a": "b", "b": "a"} }
	killed, dropped := withFault("kill", 40, 90, "a"), []string{"drops: The call of ann (a-2"}
	judgeUsers(t, twoSites(""), []usersCase{
		{"without one the call is lost", changes{lostAt40(40), killed}, nil},
		{"with one it is not", changes{lostAt40(40), killed, standby}, dropped},
		{"unless that is cut off", changes{lostAt40(40), withFault("cut", 32, 90, "a", "b"), killed, standby}, nil},
		{"back in time", changes{withGap(0, 40, 49), killed, standby}, nil},
		{"back too late", changes{withGap(0, 40, 52), killed, standby}, []string{"audio: did not hear"}},
	})
	judgeUsers(t, twoSites("tls"), []usersCase{{"a TLS phone registers there", changes{lostAt40(40), killed, standby}, dropped}})
	judgeUsers(t, twoSites("nat"), []usersCase{{"a NAT keeps it out", changes{lostAt40(40), killed, standby}, nil}})
}

func TestAPhoneMayStillBeRegisteredAtItsStandbySite(t *testing.T) {
	type changes = []usersChange
	unreached := func(via string) func(*testing.T) history.Run {
		return func(t *testing.T) history.Run {
			r := played(t, "bob dials ann", model.Endpoint{Name: "ann", Customer: "acme", Node: "b-1", Via: via},
				model.Endpoint{Name: "bob", Customer: "acme", Node: "b-1"})
			e := &r.Users.Episodes[0]
			r.Standby, e.Steps[0].Failure, e.Legs = map[string]string{"a": "b", "b": "a"}, "ann does not ring", e.Legs[:1]
			return r
		}
	}
	killed, cut, failed := withFault("kill", -200, -180, "b-1"), withFault("cut", -5, 20, "a", "b"), []string{"office: That failed"}
	for _, via := range []string{"tcp", "nat"} {
		judgeUsers(t, unreached(via), []usersCase{
			{"and is beyond a cut", changes{killed, cut}, nil},
			{"but must ring without one", changes{killed}, failed},
			{"or if its site was never lost", changes{cut}, failed},
		})
	}
	judgeUsers(t, unreached(""), []usersCase{{"or if it has no NAT", changes{killed, cut}, failed}})
}

func TestAStandbySiteMustSaveTheLamps(t *testing.T) {
	type changes = []usersChange
	standby := func(r *history.Run, _ *history.Episode) { r.Standby = map[string]string{"a": "b", "b": "a"} }
	deadLamp := func(via string) func(*testing.T) history.Run { // it should be lit from 90 to 120
		return func(t *testing.T) history.Run {
			r := officeRun(t)
			r.Users.Endpoints["far"] = model.Endpoint{Name: "far", Customer: "acme", Node: "b-1", Via: via}
			r.Users.Lamps = []history.Lamp{{Phone: "far", Kind: history.SlotLamp, Of: "701", Shown: litFor(), Until: at(320)}}
			return r
		}
	}
	lost, restarted, dark := withFault("kill", 70, 125, "b-1"), withFault("kill", 1, 15, "b-1"), []string{"lamps: was dark"}
	laterCut := withFault("cut", 40, 45, "a", "b")
	judgeUsers(t, deadLamp(""), []usersCase{
		{"without one the subscription is lost", changes{restarted}, nil},
		{"with one it goes on", changes{lost, standby}, dark},
		{"and returns", changes{restarted, laterCut, standby}, dark},
		{"unless another fault comes first", changes{restarted, withFault("cut", 16, 20, "a", "b"), standby}, nil},
		{"or the site restarts before a takeover", changes{withFault("kill", 1, 3, "b-1"), standby}, nil},
	})
	judgeUsers(t, deadLamp("nat"), []usersCase{
		{"a NAT keeps it out", changes{lost, standby}, nil},
		{"until the site is back", changes{restarted, standby}, dark},
		{"but the phone may have registered beyond a later cut", changes{restarted, laterCut, standby}, nil},
	})
	judgeUsers(t, deadLamp("tls"), []usersCase{
		{"a TLS phone registers again", changes{restarted, standby}, dark},
		{"perhaps beyond a later cut", changes{restarted, laterCut, standby}, nil},
	})
}

func TestALampBehindANATDependsOnTheSiteThatNotifiesIt(t *testing.T) {
	deadLamp := func(via, notifier string) func(*testing.T) history.Run { // it should be lit from 90 to 120
		return func(t *testing.T) history.Run {
			r, shown := officeRun(t), litFor()
			r.Standby, shown[0].Node = map[string]string{"a": "b", "b": "a"}, notifier
			r.Users.Endpoints["watcher"] = model.Endpoint{Name: "watcher", Customer: "acme", Node: "a-1", Via: via}
			r.Users.Lamps = []history.Lamp{{Phone: "watcher", Kind: history.SlotLamp, Of: "701", Shown: shown, Until: at(320)}}
			return r
		}
	}
	cut, dark := []usersChange{withFault("cut", 85, 125, "a", "b")}, []string{"lamps: was dark"}
	judgeUsers(t, deadLamp("nat", "b-1"), []usersCase{{"beyond a cut", cut, nil}, {"without a cut", nil, dark}})
	judgeUsers(t, deadLamp("nat", "a-1"), []usersCase{{"at its own site", cut, dark}})
	judgeUsers(t, deadLamp("", "b-1"), []usersCase{{"without a NAT it must have returned", cut, dark}})
}

func TestABusyLampIsJudgedByTheSiteOfItsLeg(t *testing.T) {
	darkLamp := func(host string) func(*testing.T) history.Run {
		return func(t *testing.T) history.Run {
			r := played(t, "bob dials ann, bob cancels", model.Endpoint{Name: "ann", Customer: "acme", Node: "a-1"},
				model.Endpoint{Name: "bob", Customer: "acme", Node: "a-1"})
			r.Users.Episodes[0].Legs[1].Nodes = []string{host}
			r.Users.Lamps = []history.Lamp{{Phone: "bob", Kind: history.BusyLamp, Of: "ann", Shown: litFor(), Until: at(60)}}
			return r
		}
	}
	cut, dark := []usersChange{withFault("cut", -2, 40, "a", "b")}, []string{"lamps: was dark"}
	judgeUsers(t, darkLamp("b-1"), []usersCase{{"beyond a cut", cut, nil}, {"without a cut", nil, dark}})
	judgeUsers(t, darkLamp("a-1"), []usersCase{{"at the lamp's site", cut, dark}})
}
