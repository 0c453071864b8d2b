package sites

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// leased is the money that a node's lease of an account holds, in millionths.
func (w *world) leased(node, account string) int {
	w.Helper()
	return w.count("SELECT coalesce(sum(amount), 0) FROM lease JOIN account ON id = account_id WHERE node = $1 AND name = $2", node, account)
}

// awaitStays waits until the database has so many open stays.
func (w *world) awaitStays(n int) {
	w.Helper()
	defer func() {
		if w.Failed() {
			w.logTraces()
		}
	}()
	w.until("the database has the stays", func() bool { return w.count("SELECT count(*) FROM participant WHERE left_at = 0") == n })
}

// logTraces logs the steps of all calls that the database has.
func (w *world) logTraces() {
	var traces string
	const all = `SELECT coalesce(string_agg(id || ' ' || step || ' ' || outcome || ' ' || detail, E'\n' ORDER BY id, at), '') FROM ` + lab.Steps
	err := w.db.QueryRowContext(w.ctx, all).Scan(&traces)
	w.Logf("traces (%v):\n%s", err, traces)
}

// Three sites contend for an account that can pay for eight callers. All eight get in and no ninth, although one node
// holds a lease and has lost the database. A refund recalls leases. A killed node keeps its lease until it is back.
func TestASmallBalanceAtThreeSites(t *testing.T) {
	t.Parallel()
	w := newWorldWith(t, node.Several(t), lab.Spec{}, []string{"--store-patience", "5s"}, 1, 1, 1) // a busy machine must not refuse a caller
	const small, share = "7654321", 250_000                                                        // five minutes at 0.05
	w.do("alpha-1", "accounts", "add", "small", "--customer", "Lab", "--tariff", "Lab", "--balance", "2.00")
	w.do("alpha-1", "accounts", "edit", "small", "--offline-credit", "0")
	w.must(w.operator.AddRoom(w.ctx, w.Lab, "alpha-1", "alpha", small, "--account", "small"))
	w.awaitReplica("beta-1")
	callers := []participant{w.callRoom("beta-1", small), w.callRoom("gamma-1", small)}
	w.awaitStays(2)
	w.until("beta has a lease", func() bool { return w.leased("beta-1", "small") > 0 })
	// If the cut took the response to its report, beta would have to keep that stay's share leased too.
	w.until("beta knows that its stay is stored", func() bool {
		return w.count("SELECT count(*) FROM "+lab.Steps+" WHERE step = 'authorize'") == 2 && w.metrics("beta-1")["conclave_journal_records"] == 0
	})
	w.cut("beta", "db")
	for range 6 {
		callers = append(callers, w.callRoom("alpha-1", small))
	}
	w.awaitStays(8)
	ninth, err := w.dial("gamma-1", small, 0)
	w.must(err)
	w.until("the ninth caller is refused", func() bool { return w.count("SELECT count(*) FROM call WHERE cause = 'no-funds'") == 1 })
	if got := w.count("SELECT sum(reserved) FROM participant"); got != 8*share || w.metrics("beta-1")["conclave_lease_recalls_total"] == 0 {
		t.Errorf("%d of %d are reserved; beta's lease has %d", got, 8*share, w.leased("beta-1", "small"))
	}
	w.heal("beta", "db")
	w.abandon(ninth)
	w.hangUp(callers...)
	w.awaitStays(0)

	lease := func(node string) {
		c := w.call(node)
		w.awaitStays(1)
		w.hangUp(c)
		w.awaitStays(0)
	}
	lease("beta-1")
	w.do("alpha-1", "accounts", "refund", "lab", "9000.00", "--reason", "test")
	if got := w.leased("beta-1", "lab"); got != 0 {
		t.Errorf("after a refund beta's lease has %d", got)
	}
	lease("gamma-1")
	gamma := w.process("gamma-1")
	gamma.Kill()
	if w.leased("gamma-1", "lab") == 0 {
		t.Error("gamma had no lease")
	}
	w.must(gamma.Restart(w.ctx))
	w.until("the dead run's lease is dropped", func() bool { return w.leased("gamma-1", "lab") == 0 })
	w.over()
}

// TestTimeToTheRoom measures the time from a caller's last digit until it is in the room, with the database near and
// 300 ms away. Each caller opens the room's conference.
func TestTimeToTheRoom(t *testing.T) {
	testenv.Long(t)
	w := newWorld(t, 1)
	phone, err := w.Phone("alpha")
	w.must(err)
	enter := func() time.Duration {
		c, err := phone.Call(w.ctx, caller.Dial{To: w.process("alpha-1").At(lab.SIPPort), Number: number, From: "timed", Keys: code})
		w.must(err)
		w.stays++
		w.pass(2 * time.Second) // for the digits
		pressed := time.Now()
		w.must(c.Press("#"))
		w.awaitStays(1)
		const joined = "SELECT coalesce(max(at), 0) FROM " + lab.Steps + " WHERE step = 'join'"
		w.until("the trace has arrived", func() bool { return int64(w.count(joined)) > pressed.UnixMicro() })
		took := time.UnixMicro(int64(w.count(joined))).Sub(pressed)
		w.must(c.HangUp(context.WithoutCancel(w.ctx)))
		w.awaitStays(0)
		return took
	}
	for _, delay := range []time.Duration{0, 150 * time.Millisecond} {
		link := wan.Link{From: "alpha", To: "db"}
		w.must(w.WAN().Impair(link, "", wan.Impairment{Delay: delay}), w.WAN().Impair(link.Reverse(), "", wan.Impairment{Delay: delay}))
		w.until("the node knows the distance", func() bool { return (w.metrics("alpha-1")["conclave_store_distant"] == 1) == (delay > 0) })
		w.pass(5 * time.Second) // for its spare connections
		first := enter()
		var times []time.Duration
		for range 11 {
			times = append(times, enter())
		}
		slices.Sort(times)
		t.Logf("measured: round trip of %v: the account's first caller %v, median of the next %v", 2*delay,
			first.Round(time.Millisecond), times[len(times)/2].Round(time.Millisecond))
	}
	w.over()
}
