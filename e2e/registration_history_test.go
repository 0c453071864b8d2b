package e2e

import (
	"cmp"
	"context"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// addCustomer adds a customer with an account of the same name.
func addCustomer(t *testing.T, ctx context.Context, n *node.Node, name string) {
	t.Helper()
	command(t, ctx, n, "customers", "add", name)
	command(t, ctx, n, "accounts", "add", name, "--customer", name, "--tariff", "Standard", "--balance", "1000")
}

// One node tells what has happened to phones at another.
func TestRegistrationHistory(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2"})
	asked, registrar := c.nodes["a1"], c.nodes["a2"]
	addCustomer(t, ctx, asked, "First")
	addCustomer(t, ctx, asked, "Second")
	addUser(t, ctx, asked, "bob", "First")
	shows := func(who, want string) {
		t.Helper()
		await(t, ctx, "the history of "+who+" is: "+want, func() (got []string, ok bool) {
			var history v1.RegistrationHistory
			must(t, asked.Read(ctx, &history, "users", "registrations", who))
			for _, e := range history.Items {
				got = append(got, e.Username+" "+cmp.Or(e.Reason, e.Event))
			}
			for _, n := range history.Silent {
				got = append(got, n.Node+" silent")
			}
			return got, strings.Join(got, ", ") == want
		})
	}

	line, err := registerLine(ctx, t, "127.0.0.1", registrar, "bob")
	must(t, err)
	must(t, line.Unregister(ctx))
	for _, user := range []string{"bob", "bbo"} {
		account := caller.Account{Server: netip.MustParseAddrPort(registrar.SIP()), User: user, Password: "mistyped"}
		if _, err := (reception{t, ctx}).phone().Register(ctx, account); err == nil {
			t.Fatalf("%s has registered with a wrong password", user)
		}
	}
	shows("bob", "bob wrong-password, bob unregistered, bob registered")
	shows("--unknown", "bbo unknown-user")
	if out := command(t, ctx, asked, "users", "show", "bob"); !strings.Contains(out, "The password is wrong.") {
		t.Errorf("users show lacks the last refusal:\n%s", out)
	}
	must(t, registrar.AwaitMetric(ctx, "conclave_registrations_refused_total", node.Labels{"reason": "wrong-password"},
		func(n float64) bool { return n > 0 }))

	for customer, want := range map[string]bool{"First": true, "Second": false} {
		token := regexp.MustCompile(`cv_[\w-]{20,}`).FindString(
			command(t, ctx, asked, "tokens", "add", customer, "--role", "customer", "--customer", customer))
		if out, err := asked.Command(ctx, "users", "registrations", "bob", "--token", token); (err == nil) != want {
			t.Errorf("%s got %q, %v; want access: %t", customer, out, err, want)
		}
	}
	addUser(t, ctx, asked, "bob", "Second")
	shows("bob", "")
	registrar.Kill9()
	shows("bob", "a2 silent")
}
