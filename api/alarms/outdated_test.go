package alarms

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestOutdatedNodeRaisesOneAlarm(t *testing.T) {
	site := siteWith("munich", v1.NodeStatus{}, v1.NodeStatus{})
	site.Members[1].Alive, site.Members[1].Outdated, site.Members[1].Problem = false, true, "too old"
	got := Of([]v1.SiteDetail{site})
	if len(got) != 1 || !got[0].Severe || !strings.Contains(got[0].What, "Node m2 of site munich runs a release that is too old") {
		t.Errorf("%+v", got)
	}
}
