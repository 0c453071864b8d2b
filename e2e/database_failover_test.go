package e2e

import (
	"context"
	"database/sql"
	"net/http"
	"net/netip"
	"os/exec"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pgbouncer"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// A node works by way of PgBouncer in transaction mode, from the first migration on. Behind the pooler a lagging replica is
// promoted, and then the old primary comes back and is adopted.
func TestFailoverBehindPgBouncer(t *testing.T) {
	t.Parallel()
	ctx := within(t, 180*time.Second)
	primary, dsn := postgres.Own(t)
	replica, name := postgres.Replica(t, primary), postgres.NewProxy(t, dsn)
	pooled := pgbouncer.Start(t, name.DSN())
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", pooled).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	n := node.Start(t, node.Options{Command: []string{"run"}, Flags: []string{"--store", pooled, "--node", "m1"},
		Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
	must(t, n.WaitReady(ctx))
	provisionNode(t, ctx, n)
	phone := crowd(t)
	enter := func(present float64) *caller.Call {
		c, err := phone.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(n.SIP()), Number: operatorNumber, From: "4930123456",
			Keys: operatorCode + "#"})
		must(t, err)
		entered(t, ctx, n, present)
		return c
	}
	// books waits for a number of usage records, and a balance of 15.00 less their amounts.
	books := func(dsn string, records int) {
		db, err := sql.Open("pgx", dsn)
		must(t, err)
		defer db.Close()
		await(t, ctx, "the books", func() (got [3]int, whole bool) {
			_ = db.QueryRowContext(ctx, `SELECT (SELECT count(*) FROM xdr), balance + (SELECT sum(amount) FROM xdr),
				(SELECT count(*) FROM ledger_entry) FROM account`).Scan(&got[0], &got[1], &got[2])
			return got, got == [3]int{records, 15_000_000, 2 + records}
		})
	}
	var token v1.TokenSecret
	must(t, n.Read(ctx, &token, "tokens", "add", "leaver", "--role", "operator"))
	must(t, replica.CatchUp())
	must(t, replica.Pause())
	paused := time.Now()
	command(t, ctx, n, "tokens", "remove", "leaver")
	stopTrying := keepTrying(t, ctx, n, token.Secret)
	command(t, ctx, n, "accounts", "top-up", "acme-1", "5")
	must(t, enter(1).HangUp(ctx))
	books(dsn, 1)
	running := enter(1)
	watermarkAfter(t, ctx, dsn, time.Now())

	must(t, primary.Kill())
	must(t, replica.Promote())
	must(t, name.Redirect(replica))
	books(replica.Same(dsn), 1)
	var alarms []v1.Alarm // at once, because an operator may acknowledge them next
	must(t, n.Read(ctx, &alarms, "cluster", "alarms"))
	if !slices.ContainsFunc(alarms, func(a v1.Alarm) bool { return !a.Lost.From.After(paused) && !a.Lost.To.Before(paused) }) {
		t.Errorf("the replica was paused at %v, and the alarms say %+v", paused, alarms)
	}
	stopTrying()
	var left []v1.Alarm
	must(t, n.Read(ctx, &left, "cluster", "alarms", "--acknowledge"))
	if slices.ContainsFunc(left, func(a v1.Alarm) bool { return a.Code == v1.AlarmDatabaseWentBack }) {
		t.Errorf("acknowledged: %+v", left)
	}

	must(t, primary.Start())
	must(t, name.Redirect(primary))
	must(t, replica.Kill())
	awaitAlarm(t, ctx, n, "former primary")
	if reason, ended := running.Ended(); ended {
		t.Fatalf("the call has ended: %s", reason)
	}
	must(t, running.HangUp(ctx))
	must(t, n.AwaitMetric(ctx, "conclave_calls", nil, func(v float64) bool { return v == 0 }))
	books(dsn, 1)
	must(t, exec.CommandContext(ctx, node.Program(t), "adopt-database", "--store", dsn).Run())
	books(dsn, 2)
	must(t, n.AwaitMetric(ctx, "conclave_store_away", nil, func(v float64) bool { return v == 0 })) // the replay ends after its last row
	command(t, ctx, n, "billing", "verify")
}

// keepTrying uses a revoked token until stop. The test fails if that works.
func keepTrying(t *testing.T, ctx context.Context, n *node.Node, secret string) (stop func()) {
	c, err := client.New(n.API(), secret)
	must(t, err)
	ctx, cancel := context.WithCancel(ctx)
	var trying sync.WaitGroup
	trying.Go(func() {
		for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
			if err := client.Send(ctx, c, http.MethodGet, "/accounts", nil, nil); err == nil {
				t.Error("the revoked token has worked")
				return
			}
		}
	})
	stop = func() { cancel(); trying.Wait() }
	t.Cleanup(stop)
	return stop
}

// watermarkAfter waits until a node has made two watermarks after a time: then it knows that the first has arrived.
func watermarkAfter(t *testing.T, ctx context.Context, dsn string, at time.Time) {
	db, err := sql.Open("pgx", dsn)
	must(t, err)
	defer db.Close()
	for range 2 {
		await(t, ctx, "a watermark", func() (latest int64, later bool) {
			must(t, db.QueryRowContext(ctx, "SELECT max(at) FROM journal_checkpoint").Scan(&latest))
			if later = latest > at.UnixMicro(); later {
				at = time.UnixMicro(latest)
			}
			return latest, later
		})
	}
}

func awaitAlarm(t *testing.T, ctx context.Context, n *node.Node, words string) (found v1.Alarm) {
	t.Helper()
	await(t, ctx, "an alarm: "+words, func() (list []v1.Alarm, raised bool) {
		err := n.Read(ctx, &list, "cluster", "alarms")
		i := slices.IndexFunc(list, func(a v1.Alarm) bool { return regexp.MustCompile(words).MatchString(a.What) })
		if raised = err == nil && i >= 0; raised {
			found = list[i]
		}
		return list, raised
	})
	return found
}
