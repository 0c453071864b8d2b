package alarms

import (
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/trunk"
)

// carrierAlarms raises one alarm for each problem of a carrier, and names the nodes that have it.
func carrierAlarms(sites []v1.SiteDetail) (list []v1.Alarm) {
	var problems []v1.CarrierProblem
	var nodes []affected
	for _, s := range sites {
		for _, n := range s.Members {
			if n.Carriers == nil {
				continue
			}
			for _, p := range n.Carriers.Problems {
				i := slices.IndexFunc(problems, func(q v1.CarrierProblem) bool { return q.Carrier == p.Carrier && q.Cause == p.Cause })
				if i < 0 {
					i, problems, nodes = len(problems), append(problems, p), append(nodes, affected{})
				}
				nodes[i].add(n, 1, p.Since)
			}
		}
	}
	for i, p := range problems {
		alarm := CarrierAlarm(nodes[i].names(), p)
		list = append(list, nodes[i].alarm(alarm.Severe, alarm.What, alarm.Do)...)
	}
	return list
}

// CarrierAlarm describes a problem of a carrier at some nodes, such as "node m1".
func CarrierAlarm(nodes string, p v1.CarrierProblem) v1.Alarm {
	alarm := v1.Alarm{Severe: true, Since: p.Since}
	switch trunk.Cause(p.Cause) {
	case trunk.Unregistered:
		alarm.What = fmt.Sprintf("Registration with carrier %s fails at %s, so its calls do not arrive there.", p.Carrier, nodes)
		alarm.Do = "Check its address, user name and password."
	case trunk.Rejecting:
		alarm.Severe = false // the dialled numbers may be the cause
		alarm.What = fmt.Sprintf("Carrier %s has rejected the last calls from %s.", p.Carrier, nodes)
		alarm.Do = "Check its password, caller ID and SRTP settings with conclave carriers test."
	default:
		alarm.What = fmt.Sprintf("Carrier %s is down for %s. Calls go to the other carriers of their routes, or fail.", p.Carrier, nodes)
		alarm.Do = "Check its settings and the network to it with conclave carriers test."
	}
	alarm.Do += " The error: " + p.Detail
	return alarm
}

// answerRatioAlarms raises one alarm for each carrier with a low answer ratio. Each node judges the attempts of the whole cluster, so the
// first that reports it speaks for all.
func answerRatioAlarms(sites []v1.SiteDetail) (list []v1.Alarm) {
	raised := map[string]bool{}
	for _, s := range sites {
		for _, n := range s.Members {
			if n.Carriers == nil {
				continue
			}
			for _, low := range n.Carriers.LowAnswerRatios {
				if !raised[low.Carrier] {
					raised[low.Carrier], list = true, append(list, answerRatioAlarm(low))
				}
			}
		}
	}
	return list
}

func answerRatioAlarm(low v1.LowAnswerRatio) v1.Alarm {
	return v1.Alarm{Since: low.Since,
		What: fmt.Sprintf("The answer ratio of carrier %s has fallen from %.0f to %.0f percent.", low.Carrier, 100*low.Usual, 100*low.Ratio),
		Do: "See how its calls end with conclave carriers figures, and call a number that you know with conclave carriers test. " +
			"If that fails, tell the carrier, and switch it off with conclave carriers edit --off."}
}
