package check

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// distantGateway moves the outside party of officeRun to site b. Its leg stays at site a.
func distantGateway(r *history.Run, _ *history.Episode) {
	r.Users.Endpoints["out"] = model.Endpoint{Name: "out", Node: "b-1"}
}

func TestASlotIsAtTheSiteOfItsParkedLeg(t *testing.T) {
	type changes = []usersChange
	dark := func(nth int) usersChange {
		return func(r *history.Run, _ *history.Episode) { r.Users.Lamps[nth].Shown = litFor(90.5, 110) }
	}
	cut := withFault("cut", 100, 125, "a", "b")
	judgeUsers(t, officeRun, []usersCase{
		{"dark at the gateway's site", changes{distantGateway, cut, dark(1)}, nil},
		{"dark at the leg's site", changes{distantGateway, cut, dark(0)}, []string{"lamps: at the phone of bob was dark"}},
		{"dark without a cut", changes{distantGateway, dark(1)}, []string{"lamps: at the phone of own was dark"}},
	})
}

func TestACutSilencesAGatewayThatIsParkedBeyondIt(t *testing.T) {
	type changes = []usersChange
	cut, silent := withFault("cut", 95, 105, "a", "b"), []string{"audio: did not hear the music"}
	judgeUsers(t, officeRun, []usersCase{
		{"during the cut", changes{distantGateway, cut, withGap(0, 95, 105)}, nil},
		{"but not after it", changes{distantGateway, cut, withGap(0, 95, 119)}, silent},
		{"nor at its own site", changes{cut, withGap(0, 95, 105)}, silent},
	})
}
