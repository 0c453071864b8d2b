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
	judgeUsers(t, unreached("tcp"), []usersCase{
		{"and is beyond a cut", changes{killed, cut}, nil},
		{"but must ring without one", changes{killed}, failed},
		{"or if its site was never lost", changes{cut}, failed},
	})
	judgeUsers(t, unreached(""), []usersCase{{"or if it has no connection", changes{killed, cut}, failed}})
}
