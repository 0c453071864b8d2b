package populate

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The shape of FillHistory.
const (
	HistoryCustomers   = 100
	CallsPerRecord     = 10
	StaysPerConference = 2
)

// FillHistory writes calls that are at least two days old into an empty database, evenly for all customers. Each has a trace of
// three steps. One in CallsPerRecord has a stay in a conference, with an event, a usage record and a ledger entry.
func FillHistory(t testing.TB, dsn string, calls int) {
	t.Helper()
	const unit = HistoryCustomers * CallsPerRecord * StaysPerConference
	if calls <= 0 || calls%unit != 0 {
		t.Fatalf("%d calls: write a multiple of %d", calls, unit)
	}
	records := calls / CallsPerRecord
	conferences := records / StaysPerConference
	aged := strings.NewReplacer("{at}", fmt.Sprintf("({at} - %d)", (48*time.Hour).Microseconds()),
		"{conference}", fmt.Sprintf("'%s' || CAST(%d + (i - 1) %% %d AS TEXT)", prefix(Conference), first+1, conferences))
	rows := map[string]int{"call": calls, "conference": conferences, "participant": records, "xdr": records, "ledger_entry": records}
	var all []string
	for _, s := range statements {
		table := strings.Fields(s.statement)[2]
		all = append(all, written(aged.Replace(s.statement), HistoryCustomers, max(rows[table], HistoryCustomers)))
	}
	all = append(all, `INSERT INTO call_step (call_id, seq, at, step, outcome, detail)
		SELECT id, seq, started_at, 'invite', 'ok', 'from caller at ' || source
		FROM call CROSS JOIN (SELECT 1 AS seq UNION ALL SELECT 2 UNION ALL SELECT 3) AS steps`,
		`INSERT INTO conference_event (conference_id, seq, at, kind, participant_id, actor, detail)
		SELECT conference_id, ROW_NUMBER() OVER (PARTITION BY conference_id ORDER BY id), joined_at, 'joined', id, '', '' FROM participant`,
		fmt.Sprint("UPDATE account SET balance = -30000 * ", records/HistoryCustomers))
	began := time.Now()
	if err := load(t.Context(), dsn, all); err != nil {
		t.Fatalf("fill a database with %d calls: %v", calls, err)
	}
	t.Logf("a database with %d calls was filled within %v", calls, time.Since(began).Round(time.Millisecond))
}
