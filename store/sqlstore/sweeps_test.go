package sqlstore

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// allExpired fits the lease of a new database.
func allExpired() store.Expiry {
	return store.Expiry{Now: t0.AddDate(1, 0, 0), Periods: map[store.CustomerID]store.Periods{"": {Traces: 1, Histories: 1, UsageRecords: 1}}}
}

func TestSweepsUseIndexes(t *testing.T) {
	s := openMigrated(t, onSQLite.Copy(t))
	for kind, index := range map[store.Expirable]string{
		store.ExpireUnauthorized: "call_unauthorized", store.ExpireTraces: "call_customer_start", store.ExpireHistories: "conference_customer",
		store.ExpireStays: "participant_personal", store.ExpireUsageRecords: "xdr_personal", store.ExpireDeliveries: "webhook_event_personal",
	} {
		var plan strings.Builder
		q := planned{texts{querier: s.write}, t, &plan}
		within := &Store{dialect: s.dialect, logger: s.logger, tx: &tx{querier: q}}
		table, p := sweptTables[kind], s.newPipeline()
		for _, ownerDone := range []bool{false, true} {
			w := sweep{retention: retention{within, 10}, kind: kind, table: table, at: position{ownerDone: ownerDone}}
			if _, _, err := w.next(t.Context(), allExpired()); err != nil {
				t.Fatal(err)
			}
		}
		table.prune(p, []string{"a", "b", "c", "d"})
		if table.trim != nil {
			table.trim(p, "a", 10)
		}
		for _, st := range p.statements {
			if _, err := rows(t.Context(), q, scanValue[string], st.plain(), st.args...); err != nil {
				t.Fatal(err)
			}
		}
		text := strings.NewReplacer("SCAN pruning", "", "SCAN call USING INDEX call_unauthorized", "",
			"SCAN call USING COVERING INDEX call_unauthorized", "").Replace(plan.String())
		t.Log(kind, "\n", text)
		if strings.Count(text, "INDEX "+index+" (") != 2 || strings.Contains(text, "SCAN") || strings.Contains(text, "TEMP B-TREE") {
			t.Errorf("%s are not pruned by %s and by keys, but:\n%s", kind, index, &plan)
		}
	}
}

// No batch exceeds its size, even for one long call or conference, and the calls that a customer keeps cost one page.
func TestSweepsAreBounded(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		const size = 20
		ctx, w, e := t.Context(), newWorld(t, openMigrated(t, dsn)), allExpired()
		e.Periods["keeper"] = store.Periods{Traces: store.Forever}
		call := func(c store.CustomerID) store.Call {
			return store.Call{ID: store.NewCallID(), CustomerID: c, Direction: "in", Node: w.conference.Focus, StartedAt: t0, EndedAt: t0}
		}
		b := store.Batch{Calls: []store.Call{call("other"), call("other")},
			Closed: []store.ConferenceEnd{{ID: w.conference.ID, At: t0, Reason: "empty"}}}
		for i := range int64(size + 10) {
			p := w.newStay()
			b.Stays, b.Ends = append(b.Stays, store.PromisedStay{Participant: p}), append(b.Ends, settlement(p))
			b.Steps = append(b.Steps, store.CallStep{CallID: b.Calls[0].ID, Seq: i + 1, At: t0, Step: "code"})
			b.Events = append(b.Events, store.ConferenceEvent{ConferenceID: w.conference.ID, Seq: i + 1, At: t0, Kind: "joined"})
		}
		for range 10 * minPageRows {
			b.Calls = append(b.Calls, call("keeper"))
		}
		if err := w.s.Deliver(ctx, b); err != nil {
			t.Fatal(err)
		}
		left := func() int64 {
			n, err := count(ctx, w.s.read, `SELECT (SELECT COUNT(*) FROM call) + (SELECT COUNT(*) FROM call_step) +
				(SELECT COUNT(*) FROM conference) + (SELECT COUNT(*) FROM conference_event) + (SELECT COUNT(conference_id) FROM participant)`)
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		for _, kind := range []store.Expirable{store.ExpireTraces, store.ExpireHistories} {
			sweep := retention{w.s, size}.Sweep(kind)
			for batch := 1; ; batch++ {
				before := left()
				_, done, err := sweep(ctx, e)
				if err != nil || before-left() > size || batch > 8 {
					t.Fatalf("batch %d of %s has pruned %d rows: %v", batch, kind, before-left(), err)
				}
				if done {
					break
				}
			}
		}
		if n := left(); n != 10*minPageRows {
			t.Errorf("%d rows are left", n)
		}
	})
}

func TestSweepRewritesReasonsOfEarlierReleases(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		ctx, w := t.Context(), newWorld(t, openMigrated(t, dsn))
		p := w.newStay()
		guess, truth := settlement(p), settlement(p)
		guess.Provisional, truth.RecordedAt = true, truth.RecordedAt.Add(time.Hour)
		if err := errors.Join(w.s.Deliver(ctx, store.Batch{Stays: []store.PromisedStay{{Participant: p}}, Ends: []store.XDR{guess, truth}}),
			execute(ctx, w.s, "age the ledger", "UPDATE ledger_entry SET reason = '4989123456 in Weekly'")); err != nil {
			t.Fatal(err)
		}
		if _, _, err := w.s.Retention().Sweep(store.ExpireUsageRecords)(ctx, allExpired()); err != nil {
			t.Fatal(err)
		}
		reasons, err := rows(ctx, w.s.read, scanValue[string], "SELECT reason FROM ledger_entry WHERE xdr_id <> ''")
		if err != nil || fmt.Sprint(reasons) != "[conferencing conferencing]" {
			t.Errorf("%q, %v", reasons, err)
		}
	})
}

func TestSweepIsNotUndoneByACorrection(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		ctx, w := t.Context(), newWorld(t, openMigrated(t, dsn))
		p := w.newStay()
		guess, truth := settlement(p), settlement(p)
		guess.Provisional, truth.User = true, store.RecordUser{Key: "key", Name: "alice"}
		first := w.s.Deliver(ctx, store.Batch{Stays: []store.PromisedStay{{Participant: p}}, Ends: []store.XDR{guess}})
		_, _, swept := w.s.Retention().Sweep(store.ExpireUsageRecords)(ctx, allExpired())
		if err := errors.Join(first, swept, w.s.Deliver(ctx, store.Batch{Ends: []store.XDR{truth}})); err != nil {
			t.Fatal(err)
		}
		n, err := count(ctx, w.s.read, "SELECT COUNT(*) FROM xdr WHERE corrected_at > 0 AND user_key || user_name = ''")
		if n != 1 {
			t.Errorf("%d corrected records without a user: %v", n, err)
		}
	})
}

func TestSweepsDistrustAClockThatIsAhead(t *testing.T) {
	e, err := openMigrated(t, onPostgreSQL.Copy(t)).Retention().Expiry(t.Context(), store.PruningLease{}, time.Now().AddDate(1, 0, 0))
	if err != nil || time.Since(e.Now).Abs() > time.Hour {
		t.Errorf("data expires as of %v: %v", e.Now, err)
	}
}
