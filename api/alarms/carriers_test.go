package alarms

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestCarrierAlarms(t *testing.T) {
	site := func(name string, problems ...v1.CarrierProblem) v1.SiteDetail {
		s := siteWith(name, v1.NodeStatus{Store: "ok", Carriers: &v1.CarrierHealth{Problems: problems}})
		s.Members[0].Node.Node = name + "-1"
		return s
	}
	down := v1.CarrierProblem{Carrier: "Secure", Cause: "down", Detail: "unknown authority"}
	got := Of([]v1.SiteDetail{
		site("munich", down, v1.CarrierProblem{Carrier: "Secure", Cause: "unregistered", Detail: "403 Forbidden"}),
		site("berlin", down, v1.CarrierProblem{Carrier: "Cheap", Cause: "rejecting", Detail: "488 Not Acceptable Here"}),
	})
	want := []v1.Alarm{
		{Severe: true, What: "Secure is down for nodes munich-1, berlin-1", Do: "unknown authority"},
		{Severe: true, Node: "munich-1", What: "Registration with carrier Secure fails at node munich-1", Do: "403 Forbidden"},
		{Node: "berlin-1", What: "Cheap has rejected the last calls from node berlin-1", Do: "488"},
	}
	if len(got) != len(want) {
		t.Fatalf("the alarms are %+v", got)
	}
	for i, w := range want {
		if g := got[i]; g.Severe != w.Severe || g.Node != w.Node || !strings.Contains(g.What, w.What) || !strings.Contains(g.Do, w.Do) {
			t.Errorf("alarm %d is %+v, want %+v", i, g, w)
		}
	}
}
