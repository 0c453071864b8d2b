package verdict

import (
	"slices"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// maxCourse keeps the verdict readable if an application has tried many users.
const maxCourse = 4

// unrung has the outcomes of store.CalleeStep.
var unrung = map[string]string{
	store.CalleeOffline: "had no registered phone", store.CalleeUndisturbed: "had do not disturb on", store.CalleeForwards: "forwards all calls",
}

// course says where a call went, as far as its outcome does not.
func course(legs []v1.CallLeg) (text []string) {
	for _, l := range legs {
		for _, s := range l.Steps {
			if s.Step == store.CalleeStep && s.Detail != "" {
				text = append(text, sentence("user %s %s", s.Detail, unrung[s.Outcome]))
			}
		}
		if user, is := strings.CutPrefix(l.To, string(store.FeatureLeaveMessage)+" "); is && isOutbound(l) && isAnswered(l) {
			text = append(text, sentence("the call went to the mailbox of %s", user))
		}
		switch code, _ := lastStep(l, "code", "ok", "wrong"); {
		case code.Outcome == "ok" && code.Detail != "":
			text = append(text, sentence("its access code was that of a %s", code.Detail))
		case code.Outcome == "wrong" && !endedBy(l, store.CauseBadCode):
			text = append(text, "It entered a wrong access code, and joined no room.")
		}
	}
	text = slices.Compact(text)
	return text[:min(len(text), maxCourse)]
}
