package traffic

import (
	"math/rand/v2"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// fewestForEmergency is the number of endpoints from which two can be spared for emergencyStories.
const fewestForEmergency = 21

// emergencyStories follow "USER dials SERVICE, SERVICE answers".
var emergencyStories = []string{
	"12s, SERVICE hangs up",
	"4s, SERVICE holds, SERVICE resumes, 7s, USER hangs up",
	"operator blocks USER, 7s, USER hangs up, USER dials SERVICE, SERVICE answers, 7s, SERVICE hangs up, operator unblocks USER",
}

// addEmergency makes the first free endpoint an emergency service. It returns the calls of the last to it, and the other free endpoints.
// That user takes no calls, which might count as callbacks.
func addEmergency(all, free []model.Endpoint, lasts time.Duration, random *rand.Rand) (episodes []model.Episode, others []model.Endpoint) {
	if len(free) < fewestForEmergency || free[0].IsUser() {
		return nil, free
	}
	for i := range all {
		if all[i].Name == free[0].Name {
			all[i].Via, all[i].Emergency = "", true
		}
	}
	names := strings.NewReplacer("USER", free[len(free)-1].Name, "SERVICE", free[0].Name)
	for at := rest; ; at += rest {
		e := model.Episode{At: at, Patient: true}
		e.Steps, _ = model.ParseSteps(names.Replace("USER dials SERVICE, SERVICE answers, " + one(random, emergencyStories...))) // valid
		at += StepTimes(e)[len(e.Steps)]
		if at > lasts {
			return episodes, free[1 : len(free)-1]
		}
		episodes = append(episodes, e)
	}
}
