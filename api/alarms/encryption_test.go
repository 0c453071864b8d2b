package alarms

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestEncryptionAlarms(t *testing.T) {
	reports := func(cause string) v1.NodeStatus {
		peer := v1.TLSProblem{Place: v1.Place{Site: "berlin", Node: "b1"}, Cause: cause}
		return v1.NodeStatus{Unencrypted: &v1.Unencrypted{Peers: []v1.TLSProblem{peer}, Calls: 2}}
	}
	for _, c := range []struct {
		first, second v1.NodeStatus
		want          string
		severe        bool
	}{
		{reports("older-release"), reports("older-release"), "Node b1 runs an earlier release", false},
		{reports("tls-blocked"), reports("tls-blocked"), "Calls from m1, m2 to node b1 are not encrypted", false},
		{v1.NodeStatus{}, reports("tls-broken"), "Calls from m2 to node b1 fail", true},
		{v1.NodeStatus{}, v1.NodeStatus{Unencrypted: &v1.Unencrypted{Calls: 3}}, "3 calls from node m2", false},
	} {
		got := Of([]v1.SiteDetail{siteWith("munich", c.first, c.second)})
		if len(got) != 1 || !strings.Contains(got[0].What, c.want) || got[0].Severe != c.severe {
			t.Errorf("%+v, want %q", got, c.want)
		}
	}
}
