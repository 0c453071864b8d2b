package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestAGroupIsListedWithWhatAppliesToItsKind(t *testing.T) {
	for want, g := range map[string]v1.Group{
		"ring all":     {Kind: "ring"},
		"menu":         {Kind: "menu"},
		"hours closed": {Kind: "hours", Now: &v1.HoursStatus{Period: "closed"}},
		"hours night":  {Kind: "hours", Now: &v1.HoursStatus{Period: "closed", Night: true}},
	} {
		g.Strategy = "all"
		if got := strings.Join(strings.Fields(fmt.Sprintln(groupRow(g)...)), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
