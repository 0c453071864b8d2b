package e2e

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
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
		if out, err := asked.Command(ctx, "users", "registrations", "--unknown", "--token", token); err == nil {
			t.Errorf("%s sees the unknown names: %s", customer, out)
		}
	}
	addUser(t, ctx, asked, "bob", "Second")
	shows("bob", "")
	registrar.Kill9()
	shows("bob", "a2 silent")
}

func TestRegistrationHistoryIsKeptUntilErased(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2"})
	asked, registrar := c.nodes["a1"], c.nodes["a2"]
	addCustomer(t, ctx, asked, "First")
	server := netip.MustParseAddrPort(registrar.SIP())
	phone, err := caller.Open(caller.Options{Address: server.Addr(), Transport: caller.TCP})
	must(t, err)
	defer phone.Close()
	for _, user := range []string{"bob", "cat"} {
		addUser(t, ctx, asked, user, "First")
		_, err := phone.Register(ctx, caller.Account{Server: server, User: user, Password: userPassword})
		must(t, err)
	}
	shows := func(user string, want ...string) {
		t.Helper()
		await(t, ctx, fmt.Sprint("the history of ", user, " is ", want), func() (got []string, ok bool) {
			var history v1.RegistrationHistory
			must(t, asked.Read(ctx, &history, "users", "registrations", user))
			for _, e := range history.Items {
				got = append(got, e.Event)
			}
			return got, slices.Equal(got, want) && len(history.Silent) == 0
		})
	}
	exported := func(file string, subject ...string) string {
		path := filepath.Join(t.TempDir(), "export.zip")
		command(t, ctx, asked, append([]string{"personal-data", "export", path}, subject...)...)
		archive, err := zip.OpenReader(path)
		must(t, err)
		defer archive.Close()
		text, err := fs.ReadFile(archive, file)
		must(t, err)
		return string(text)
	}
	shows("bob", "registered")
	phone.Disconnect(server)
	shows("bob", "disconnected", "registered")
	for subject, want := range map[string]int{"--user=bob": 2, "--customer=First": 4} {
		if got := exported("registrations.jsonl", subject); strings.Count(got, "\n") != want || strings.Count(got, `"bob"`) != 2 {
			t.Errorf("the export with %s should have %d entries:\n%s", subject, want, got)
		}
	}

	must(t, registrar.Stop(ctx))
	if got := exported("missing.jsonl", "--user=bob"); !strings.Contains(got, "registrations.jsonl") {
		t.Errorf("an export without a2 misses only %s", got)
	}
	command(t, ctx, asked, "personal-data", "erase", "--user=bob", "--yes", "--no-wait")
	must(t, registrar.StartAgain())
	shows("cat", "disconnected", "registered")
	shows("bob")
	if _, err := os.Stat(filepath.Join(registrar.DataDir(), "registration-history.jsonl")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the saved history is still there: %v", err)
	}
}

func TestPortalListsUnknownNames(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	if _, err := registerLine(ctx, t, "127.0.0.1", n, "bbo"); err == nil {
		t.Fatal("an unknown user has registered")
	}
	a := signInOperator(t, ctx, n)
	a.Click("nav", "SIP users")
	a.Click("main", "Unknown names")
	a.Shows("bbo", "No SIP user has this name.")
	a.inspect("unknown-names")
}
