package alarms

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestStandbyAlarms(t *testing.T) {
	for want, s := range map[string]v1.Standby{
		"":                            {Calls: 9, Room: new(9), LagSeconds: 0.2},
		"over: it does not answer":    {Problem: "it does not answer", Room: new(0)},
		"copy that is 12 s old":       {LagSeconds: 12},
		"room for 4 of its 9":         {Calls: 9, Room: new(4)},
		"refused by sip:192.0.2.1:50": {RefusingTrunks: []string{"sip:192.0.2.1:5060"}},
	} {
		if got := StandbyAlarms("a", s); len(got) != min(len(want), 1) || want != "" && !strings.Contains(got[0].What, want) {
			t.Errorf("%+v: %+v, want %q", s, got, want)
		}
	}
}
