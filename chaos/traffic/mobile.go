package traffic

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// fewestForMobile is the number of endpoints from which three can be spared for mobileStories.
const fewestForMobile = 24

// mobileStories follow "CALLER dials USER, MOBILE answers".
var mobileStories = []string{
	"MOBILE accepts, 12s, CALLER hangs up",
	"MOBILE accepts, 4s, CALLER holds, CALLER resumes, 7s, MOBILE hangs up",
	"MOBILE accepts, 3s, MOBILE hangs up",
	"USER answers, 3s, USER hangs up",
	"MOBILE hangs up, USER answers, CALLER hangs up",
	"CALLER cancels",
	"CALLER cancels, USER toggles do not disturb, CALLER dials USER, USER toggles do not disturb, CALLER dials USER, CALLER cancels",
}

// addMobile makes the first endpoint the mobile of the last. It returns their episodes with one caller, and the other endpoints.
func addMobile(all []model.Endpoint, lasts time.Duration, random *rand.Rand) (episodes []model.Episode, others []model.Endpoint) {
	if len(all) < fewestForMobile {
		return nil, all
	}
	mobile, user, between := &all[0], &all[len(all)-1], all[1:len(all)-1]
	mobile.Via, user.Mobile, user.Mailbox = "", mobile.Name, false
	caller := random.IntN(len(between))
	names := strings.NewReplacer("CALLER", between[caller].Name, "USER", user.Name, "MOBILE", mobile.Name)
	for at := rest; ; at += rest {
		e := model.Episode{At: at, Patient: true}
		e.Steps, _ = model.ParseSteps(names.Replace("CALLER dials USER, MOBILE answers, " + one(random, mobileStories...))) // they are valid
		at += StepTimes(e)[len(e.Steps)]
		if at > lasts {
			return episodes, slices.Concat(between[:caller], between[caller+1:])
		}
		episodes = append(episodes, e)
	}
}
