package e2e

import (
	"strings"
	"testing"
	"time"
)

func TestUsersOfOneCustomer(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startRun(t, ctx)
	for _, name := range []string{"north", "south"} {
		addCustomer(t, ctx, n, name)
		addUser(t, ctx, n, name, name)
	}
	for _, line := range []string{"users list", "users export -", "accounts export -"} {
		out := command(t, ctx, n, strings.Fields(line+" --customer north")...)
		if !strings.Contains(out, "north") || strings.Contains(out, "south") {
			t.Errorf("%s: want north and not south, got:\n%s", line, out)
		}
	}
}
