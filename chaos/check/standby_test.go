package check

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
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
