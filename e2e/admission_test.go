package e2e

import (
	"context"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

// listed reads a whole list, once.
func listed[T any](t *testing.T, ctx context.Context, n *node.Node, path string) (list []T) {
	t.Helper()
	for item, err := range client.List[T](ctx, apiOf(t, n), path, nil) {
		must(t, err)
		list = append(list, item)
	}
	return list
}

func admitsLocally(t *testing.T, ctx context.Context, n *node.Node, want float64) {
	t.Helper()
	must(t, n.AwaitMetric(ctx, "conclave_admission_local", nil, func(v float64) bool { return v == want }))
}

// A program at one site finds its changes in the very next call at another, and that call in what it reads next.
func TestProgramsSeeTheirWritesAndCalls(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1"}, []string{"b1"})
	program, callee := c.nodes["a1"], c.nodes["b1"]
	command(t, ctx, program, "numbers", "add", "4930100", "--room", "Weekly")
	admitsLocally(t, ctx, program, 1)
	admitsLocally(t, ctx, callee, 1)
	call := func(blocked bool) *sipp.Running {
		t.Helper()
		must(t, client.Send(ctx, apiOf(t, program), http.MethodPatch, "/accounts/acme-1", v1.AccountLimits{Blocked: &blocked}, nil))
		return sipp.Start(t, sipp.Caller{Target: callee.SIP(), Number: "4930100", End: sipp.AwaitBye})
	}
	for calls := 1; calls <= 2; calls++ {
		admitted := call(false)
		entered(t, ctx, callee, 1)
		changed := time.Now() // once the replica is newer, only an announcement has the node ask the database
		must(t, callee.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(age float64) bool { return age < time.Since(changed).Seconds() }))
		must(t, admitted.HangUp())
		must(t, callee.AwaitMetric(ctx, "conclave_dialogs", nil, func(v float64) bool { return v == 0 }))
		if records := listed[v1.XDR](t, ctx, program, "/xdrs"); len(records) != calls {
			t.Fatalf("%d records after %d calls", len(records), calls)
		}
		if result, err := call(true).Wait(ctx); err != nil || result.Successful != 1 {
			t.Fatalf("the caller of a blocked account is not released: %v, %v", result, err)
		}
	}
	if leased, err := callee.Metric(ctx, "conclave_lease_reservations_total", nil); err != nil || leased == 0 {
		t.Errorf("%v calls were paid from a lease, %v", leased, err)
	}
}

// Standalone nodes cannot tell one another of changes, so each call asks the database while they share it. In an outage, the caller
// of an account that may not spend offline does not hear that it has no funds.
func TestSharedDatabaseAndItsOutage(t *testing.T) {
	t.Parallel()
	ctx, w := within(t, 2*time.Minute), loadWords(t)
	dsn := postgres.Start(t)
	proxy := postgres.NewProxy(t, dsn)
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", dsn).Output()
	must(t, err)
	start := func(name, dsn string) *node.Node {
		n := node.Start(t, node.Options{Name: name, Command: []string{"run"}, Flags: []string{"--store", dsn, "--node", name},
			Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
		must(t, n.WaitReady(ctx))
		return n
	}
	n := start("m1", proxy.DSN())
	provisionNode(t, ctx, n)
	command(t, ctx, n, "accounts", "edit", "acme-1", "--offline-credit", "0")
	changed := time.Now()
	admitsLocally(t, ctx, n, 1)
	other := start("m2", dsn)
	admitsLocally(t, ctx, n, 0)
	must(t, other.Stop(ctx))
	admitsLocally(t, ctx, n, 1)

	must(t, n.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(age float64) bool { return age < time.Since(changed).Seconds() }))
	proxy.Cut()
	phone := silent(t, "ann")
	must(t, phone.Call(ctx, operatorNumber, n.SIP()))
	must(t, phone.SendDigits(ctx, operatorCode+"#"))
	closedByNode(t, ctx, phone)
	w.heard(phone, true, prompt.ServiceError)
	w.heard(phone, false, prompt.NoFunds)
	proxy.Heal()
	await(t, ctx, "the call's cause", func() (calls []v1.Call, ok bool) {
		err := n.Read(ctx, &calls, "calls", "list")
		return calls, err == nil && len(calls) == 1 && calls[0].Cause == string(store.CauseOutage)
	})
}

// A phone that answers its challenge has made one call. One that does not, or has a wrong password, was refused.
func TestAnAnsweredChallengeIsNoCall(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startRun(t, ctx)
	command(t, ctx, n, "rules", "add", "digest", "--position", "5", "--source", "127.0.0.0/8")
	addUser(t, ctx, n, "ann", "conf1234")
	phone := baresip.Start(t, baresip.Options{Name: "ann", Username: "ann", Password: userPassword})
	must(t, phone.Call(ctx, number, n.SIP()))
	must(t, phone.Hangup(ctx))
	if result := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: number, From: "5550100", Expect: 401}); result.Successful != 1 {
		t.Error(result)
	}
	calls := await(t, ctx, "the unanswered challenge", func() ([]v1.Call, bool) {
		calls := listed[v1.Call](t, ctx, n, "/calls")
		return calls, slices.ContainsFunc(calls, func(c v1.Call) bool { return c.From == "5550100" && c.SIPStatus == 401 })
	})
	if len(calls) != 2 {
		t.Errorf("%+v", calls)
	}
}
