package traffic

import (
	"math/rand/v2"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// fewestForEmergency is the number of endpoints from which two can be spared for emergencyStories.
const fewestForEmergency = 21

// emergencyStories follow "USER dials SERVICE, SERVICE answers". A call follows each toggle, and shows its effect.
var emergencyStories = []string{
	"12s, SERVICE hangs up",
	"4s, SERVICE holds, SERVICE resumes, 7s, USER hangs up",
	"operator blocks USER, 7s, USER hangs up, USER dials SERVICE, SERVICE answers, 7s, SERVICE hangs up, operator unblocks USER",
	"operator blocks USER, USER hangs up, SERVICE calls back USER, USER answers, 7s, USER hangs up, operator unblocks USER",
	"USER hangs up, USER toggles do not disturb, SERVICE calls the office of USER, SERVICE calls back USER, USER answers, 4s, " +
		"SERVICE hangs up, USER toggles do not disturb, SERVICE calls the office of USER, SERVICE cancels",
	"USER hangs up, USER toggles the night key, SERVICE calls the office of USER, USER toggles the night key, " +
		"SERVICE calls the office of USER, USER answers, 3s, SERVICE hangs up",
}

// addEmergency makes the first free endpoint an emergency service. It returns the calls of the last to it, and the other free endpoints.
// That user takes no calls of others, which might count as callbacks.
func addEmergency(all, free []model.Endpoint, lasts time.Duration, random *rand.Rand) (episodes []model.Episode, others []model.Endpoint) {
	if len(free) < fewestForEmergency || free[0].IsUser() {
		return nil, free
	}
	for i := range all {
		if all[i].Name == free[0].Name {
			all[i].Via, all[i].Emergency = "", true
		}
		if all[i].Name == free[len(free)-1].Name {
			all[i].Mailbox = false
		}
	}
	names := strings.NewReplacer("USER", free[len(free)-1].Name, "SERVICE", free[0].Name)
	order := random.Perm(len(emergencyStories)) // a run has time for few, so none comes twice before all have
	for at := rest; ; at += rest {
		e := model.Episode{At: at, Patient: true}
		story := emergencyStories[order[len(episodes)%len(order)]]
		e.Steps, _ = model.ParseSteps(names.Replace("USER dials SERVICE, SERVICE answers, " + story)) // valid
		at += StepTimes(e)[len(e.Steps)]
		if at > lasts {
			return episodes, free[1 : len(free)-1]
		}
		episodes = append(episodes, e)
	}
}
