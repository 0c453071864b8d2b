package e2e

import (
	"strings"
	"testing"
	"time"
)

func TestMistakesAreNotSilent(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startNode(t, ctx)
	for group, list := range map[string]string{
		"users":    "username,account,password\numa,conf1243,long enough\n",
		"rooms":    "name,account\nBoard,conf1243\n",
		"accounts": "name,customer,tariff\nnew,nobody,none\n",
		"numbers":  "number\n49895550501.0\n",
	} {
		if out, err := n.CommandWith(ctx, list, group, "import", "-", "--dry-run"); err == nil || !strings.Contains(out, "1 refused") {
			t.Errorf("the dry run of %s: %s, %v; want it to list the refused row, and to fail", group, out, err)
		}
	}
	if out := command(t, ctx, n, "routes", "show", "+4930123456", "--user", "bob"); !strings.Contains(out, "has no caller ID") {
		t.Errorf("the explanation is %s; want it to say that the call is anonymous", out)
	}
	command(t, ctx, n, "numbers", "add", "4989555000", "--forward", "sip:alise@conclave", "--account", "conf1234")
	if out := command(t, ctx, n, "status"); strings.Count(out, "Warning") != 1 || !strings.Contains(out, `did you mean "alice"?`) {
		t.Errorf("the status is %s; want one warning, about the mistyped user", out)
	}
}
