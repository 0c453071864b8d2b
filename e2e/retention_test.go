package e2e

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/populate"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// While a node prunes, fifty callers stay in a conference, and others come and go. None is refused or dropped, each is charged, and
// the database never counts as unavailable. Times are logged, not asserted. CONCLAVE_TEST_PRUNED_CALLS sets the number of old calls.
func TestPruningManyCallsDisturbsNoCaller(t *testing.T) {
	testenv.Long(t)
	size := "1000000"
	if node.Race { // SQLite is many times slower
		size = "20000"
	}
	calls, err := strconv.Atoi(cmp.Or(os.Getenv("CONCLAVE_TEST_PRUNED_CALLS"), size))
	must(t, err)
	t.Run("SQLite", func(t *testing.T) {
		pruneBesideCallers(t, "sqlite", "sqlite://"+filepath.Join(t.TempDir(), "old.db"), calls/10) // one node has fewer
	})
	t.Run("PostgreSQL", func(t *testing.T) { pruneBesideCallers(t, "pgx", postgres.Start(t), calls) })
}

func pruneBesideCallers(t *testing.T, driver, dsn string, calls int) {
	ctx := within(t, 3*time.Minute+time.Duration(calls)*time.Millisecond)
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", dsn).Output()
	must(t, err)
	populate.FillHistory(t, dsn, calls)
	n := node.Start(t, node.Options{Command: []string{"run"}, Flags: []string{"--store", dsn}, RTPPorts: 500,
		Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
	must(t, n.WaitReady(ctx))
	// The callers' own customer has calls to prune, and another keeps all.
	payer, keeper := populate.Name(populate.Customer, 1), populate.Name(populate.Customer, 2)
	for _, args := range [][]string{
		{"tariffs", "add", "Standard", "--currency", "USD"},
		{"tariffs", "set-rate", "Standard", "0.03", "--first", "60", "--next", "60"},
		{"accounts", "add", "conf1234", "--customer", payer, "--tariff", "Standard", "--balance", "1000.00"},
		{"numbers", "add", number},
		{"rules", "add", "trust", "--position", "10", "--source", "127.0.0.0/8"},
		{"retention", "set", keeper, "--traces", "forever", "--histories", "forever", "--usage-records", "36500"},
	} {
		command(t, ctx, n, args...)
	}
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222", "--code-space", number)
	staying, phone := fiftyCallers(t, ctx, n), crowd(t)
	entered(t, ctx, n, 50)
	metric := func(name string) int {
		v, err := n.Metric(ctx, "conclave_"+name, nil)
		must(t, err)
		return int(v)
	}
	t.Logf("before: %v to join; %s", joinAndLeave(t, ctx, n, phone), longPauses(staying))

	t.Log("\n", command(t, ctx, n, "retention", "set", "--traces", "1", "--histories", "1", "--usage-records", "1"),
		command(t, ctx, n, "retention", "list"))
	began, kept, visitors := time.Now(), calls/populate.HistoryCustomers, 1
	records := (calls - kept) / populate.CallsPerRecord
	var slowest time.Duration
	for ; metric("pruned_traces_total") < calls-kept || metric("pruned_usage_records_total") < records ||
		metric("pruned_histories_total") < records/populate.StaysPerConference; visitors++ {
		slowest = max(slowest, joinAndLeave(t, ctx, n, phone))
	}
	t.Logf("pruned within %v: %d callers took up to %v to join; %d of %d ticks late; %s", time.Since(began).Round(time.Second), visitors,
		slowest, metric("media_ticks_late_total"), metric("media_ticks_total"), longPauses(staying))
	for _, c := range staying {
		if reason, ended := c.Ended(); ended {
			t.Fatalf("a call has ended: %s", reason)
		}
		must(t, c.HangUp(ctx))
	}

	db, err := sql.Open(driver, strings.TrimPrefix(dsn, "sqlite://"))
	must(t, err)
	defer db.Close()
	for rows, want := range map[string]int{
		"call":                                     kept + visitors + len(staying),
		"xdr WHERE caller LIKE '49%'":              visitors + len(staying),
		"xdr WHERE caller = 'caller'":              kept / populate.CallsPerRecord,
		"participant WHERE caller = 'caller'":      kept / populate.CallsPerRecord,
		"ledger_entry WHERE reason LIKE 'caller%'": kept / populate.CallsPerRecord,
	} {
		await(t, ctx, fmt.Sprint(want, " rows in ", rows), func() (got int, _ bool) {
			must(t, db.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+rows).Scan(&got))
			return got, got == want
		})
	}
	for _, name := range []string{"store_away_total", "offline_stays_total", "journal_failures_total", "journal_dead_letters",
		"pruning_failures_total"} {
		if v := metric(name); v != 0 {
			t.Errorf("%s is %d", name, v)
		}
	}
	command(t, ctx, n, "billing", "verify")
}

// joinAndLeave visits the conference of fiftyCallers, and returns the time from the INVITE until it was in.
func joinAndLeave(t *testing.T, ctx context.Context, n *node.Node, phone *caller.Phone) time.Duration {
	began := time.Now()
	c, err := phone.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(n.SIP()), Number: number, From: "4930123456", Keys: "1111111#"})
	must(t, err)
	entered(t, ctx, n, 51)
	took := time.Since(began).Round(time.Millisecond)
	must(t, c.HangUp(ctx))
	entered(t, ctx, n, 50)
	return took
}

func TestUnauthorizedRequestsAreBounded(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	n, phone := startRunWith(t, ctx, node.Options{}), crowd(t)
	refused := func(to string) {
		for range 10 {
			if _, err := phone.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(n.SIP()), Number: to, From: "stranger"}); err == nil {
				t.Fatalf("a call to %s was answered", to)
			}
		}
	}
	s := openStore(t, ctx, n)
	stored := func(want int) {
		await(t, ctx, fmt.Sprint(want, " calls"), func() (int, bool) {
			calls, _, err := s.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{})
			must(t, err)
			return len(calls), len(calls) == want
		})
	}
	refused("900123")
	command(t, ctx, n, "rules", "add", "digest", "--position", "5")
	refused(number)
	stored(20)
	if _, err := n.Command(ctx, "retention", "set", "--traces", "0"); err == nil || !strings.Contains(err.Error(), `"forever"`) {
		t.Errorf("a period of 0: %v", err)
	}
	command(t, ctx, n, "retention", "set", "--max-unauthorized", "3")
	stored(3)
	if shown := command(t, ctx, n, "retention", "show"); !strings.Contains(shown, "3 requests") {
		t.Error(shown)
	}
}
