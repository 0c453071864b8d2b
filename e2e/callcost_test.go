package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/node"
)

// statisticsDelay is how long an idle PostgreSQL session may hold its statistics back.
const statisticsDelay = 11 * time.Second

// TestCostOfACall measures the figures per call from which docs/operator/sizing.md computes, and fails if they outgrow its planning values.
func TestCostOfACall(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 10*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2"}, []string{"b1"})
	l := lampLoad{phones: 3 * costCalls}
	l.furnish(t, ctx, c.nodes["a1"])
	command(t, ctx, c.nodes["a1"], "accounts", "add", "rooms", "--customer", "Acme", "--tariff", "Standard", "--balance", "10000")
	command(t, ctx, c.nodes["a1"], "rooms", "add", "Costs", "--account", "rooms", "--home-site", "a")
	command(t, ctx, c.nodes["a1"], "numbers", "add", "15550002000", "--room", "Costs")
	l.boot(t, ctx, []*node.Node{c.nodes["a1"], c.nodes["a2"], c.nodes["b1"]})
	time.Sleep(statisticsDelay)

	idle, idleTime := c.costOf(nil)
	table := "idle, per node and second:"
	for _, name := range slices.Sorted(maps.Keys(idle)) {
		table += fmt.Sprintf("\n  %-22s %8.1f", name, idle[name]/idleTime/float64(len(c.nodes)))
	}
	for _, kind := range []struct {
		name string
		call func(phone int) error
	}{
		{"two users at two nodes of a site", func(phone int) error { return l.call(ctx, phone, phone+1) }},
		{"two users at two sites", func(phone int) error { return l.call(ctx, phone, phone+2) }},
		{"a charged call to a room", func(phone int) error { return l.visit(ctx, phone, "15550002000") }},
	} {
		cost, took := c.costOf(kind.call)
		table += "\n" + kind.name + ", per call:"
		for _, name := range slices.Sorted(maps.Keys(cost)) {
			each := (cost[name] - idle[name]*took/idleTime) / costCalls
			table += fmt.Sprintf("\n  %-22s %8.1f", name, each)
			if most, planned := plannedCosts[name]; planned && (each <= 0 || each > most*costMargin) {
				t.Errorf("%s: %.1f %s per call; docs/operator/sizing.md plans with %v", kind.name, each, name, most)
			}
		}
	}
	t.Log(table)
}

const (
	costCalls = 30
	// costMargin allows for a faster machine, which combines fewer changes into one write.
	costMargin = 1.25
)

// plannedCosts has the figures that hardly depend on timing.
var plannedCosts = map[string]float64{"Raft entries": 16, "Raft bytes": 12_000, "rows written": 30}

func (l *lampLoad) visit(ctx context.Context, phone int, number string) error {
	call, err := l.lines[phone].Call(ctx, number)
	if err != nil {
		return err
	}
	time.Sleep(2 * lampTalkTime) // the greeting comes first
	return call.HangUp(ctx)
}

// costOf makes calls from the phones of the first node, unless call is nil. It returns the growth of the counters, and the seconds.
func (c *cluster) costOf(call func(phone int) error) (map[string]float64, float64) {
	before, began := c.costCounters(), time.Now()
	var calls errgroup.Group
	for i := 0; i < costCalls && call != nil; i++ {
		calls.Go(func() error { return call(i * len(c.nodes)) })
		time.Sleep(170 * time.Millisecond)
	}
	must(c.T, calls.Wait())
	time.Sleep(statisticsDelay)
	after := c.costCounters()
	for name := range after {
		after[name] -= before[name]
	}
	return after, time.Since(began).Seconds()
}

func (c *cluster) costCounters() map[string]float64 {
	sum := func(metric string, nodes ...string) (total float64) {
		for _, name := range nodes {
			value, err := c.nodes[name].Metric(c.ctx, metric, nil)
			must(c.T, err)
			total += value
		}
		return total
	}
	db, err := pgx.Connect(c.ctx, c.dsn)
	must(c.T, err)
	defer db.Close(c.ctx)
	var transactions, writing, rows, inserted, wal float64
	must(c.T, db.QueryRow(c.ctx, `SELECT xact_commit, pg_snapshot_xmax(pg_current_snapshot())::text::bigint,
			tup_inserted + tup_updated + tup_deleted, tup_inserted, pg_current_wal_insert_lsn() - '0/0'
		FROM pg_stat_database WHERE datname = current_database()`).Scan(&transactions, &writing, &rows, &inserted, &wal))
	counters := map[string]float64{
		"Raft entries": sum("conclave_raft_entries_total", "a1", "b1"), "Raft bytes": sum("conclave_raft_bytes_total", "a1", "b1"),
		"RPCs": sum("conclave_rpc_requests_total", "a1", "a2", "b1"), "events": sum("conclave_events_published_total", "a1", "a2", "b1"),
		"transactions": transactions, "write transactions": writing, "rows written": rows, "rows inserted": inserted, "WAL bytes": wal,
	}
	tables, err := db.Query(c.ctx, `SELECT relname::text, n_tup_ins + n_tup_upd + n_tup_del FROM pg_stat_user_tables
		WHERE relname IN ('call', 'call_step', 'conference', 'conference_event', 'participant', 'xdr', 'ledger_entry', 'account',
			'room_epoch', 'lease')`)
	must(c.T, err)
	var table string
	_, err = pgx.ForEachRow(tables, []any{&table, &rows}, func() error { counters["rows: "+table] = rows; return nil })
	must(c.T, err)
	return counters
}
