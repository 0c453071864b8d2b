package sqlstore

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// An interrupted migration from schema 9 resumes, and keeps the usage records.
func TestMigrationKeepsRecords(t *testing.T) {
	const records = 2500
	t.Run("SQLite", func(t *testing.T) {
		s := open(t, empty["SQLite"](t))
		recordsOfBefore(t, s, records)
		interrupted := 0
		for most := time.Millisecond; ; most *= 2 {
			ctx, cancel := context.WithTimeout(t.Context(), most)
			err := s.Migrate(ctx)
			cancel()
			if err == nil {
				break
			}
			interrupted++
		}
		if interrupted == 0 {
			t.Error("not interrupted")
		}
		fetched(t, s, records)
	})
	t.Run("PostgreSQL", func(t *testing.T) {
		cutter, dsn := newCutter(t, postgres.Start(t))
		s := open(t, dsn)
		recordsOfBefore(t, s, records)
		middle := "xdr_ended" // of step 10
		cutter.at.Store(&middle)
		cutter.cut.Store(before)
		if err := s.Migrate(t.Context()); err == nil {
			t.Error("not interrupted")
		}
		if err := s.Migrate(t.Context()); err != nil {
			t.Fatal(err)
		}
		fetched(t, s, records)
	})
}

// fetched reads the feed like an API client: it expects each existing record once, and then a new one.
func fetched(t *testing.T, s *Store, records int) {
	t.Helper()
	w := newWorld(t, s)
	stay := w.newStay()
	if err := s.BeginStay(t.Context(), stay, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := s.SettleStay(t.Context(), settlement(stay)); err != nil {
		t.Fatal(err)
	}
	known, last := map[store.ParticipantID]bool{}, store.ParticipantID("")
	for {
		page, err := s.NewXDRs(t.Context(), store.Scope{}, store.XDRFilter{}, store.Page{After: string(last), Limit: 1000})
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			break
		}
		for _, x := range page {
			if known[x.ID] {
				t.Fatalf("%s twice", x.ID)
			}
			known[x.ID], last = true, x.ID
		}
	}
	if len(known) != records+1 || last != stay.ID {
		t.Errorf("%d records, the last %s; want %d, the last %s", len(known), last, records+1, stay.ID)
	}
}

// recordsOfBefore writes so many usage records into a database of schema 9.
func recordsOfBefore(t *testing.T, s *Store, records int) {
	t.Helper()
	steps, err := s.steps()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := steps.UpTo(t.Context(), 9); err != nil {
		t.Fatal(err)
	}
	numbers := fmt.Sprintf("(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) SELECT 'p' || (1000000000 + i) AS id, i FROM n) AS n", records)
	for _, statement := range []string{
		"INSERT INTO customer VALUES ('c', 'Acme', 1)",
		"INSERT INTO tariff VALUES ('t', 'Standard', 'USD')",
		`INSERT INTO account (id, customer_id, name, currency, tariff_id, balance, credit_limit, reserved, blocked, max_participants, created_at)
			VALUES ('a', 'c', 'Acme', 'USD', 't', 0, 0, 0, 0, 0, 1)`,
		"INSERT INTO conference VALUES ('f', 'r', 'c', 'a', 'Weekly', 'main', 'munich', 'm1', 1, 1, 1, 2, 'empty')",
		`INSERT INTO participant (id, conference_id, room_id, customer_id, account_id, call_id, role, owner, caller, called, ingress_site, ingress_node,
			focus_site, focus_node, incarnation, epoch, joined_at, left_at, cause, rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, currency, reserved)
			SELECT id, 'f', 'r', 'c', 'a', id, 'speaker', 0, '498912345', '18665552637', 'munich', 'm1', 'munich', 'm1', 1, 1, i, i + 60000000, 'hung-up', 't', '', 1, 60, 1, 'USD', 0 FROM ` + numbers,
		`INSERT INTO xdr (id, conference_id, room_id, room_name, customer_id, account_id, call_id, service, caller, called, ingress_site, ingress_node,
			focus_site, focus_node, epoch, started_at, ended_at, duration_s, billed_s, rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, amount, currency, cause, quality, recorded_at)
			SELECT id, 'f', 'r', 'Weekly', 'c', 'a', id, 'conferencing', '498912345', '18665552637', 'munich', 'm1', 'munich', 'm1', 1, i, i + 60000000, 60, 60, 't', '', 1, 60, 1, 1, 'USD', 'hung-up', '', i + 60000001 FROM ` + numbers,
	} {
		if _, err := s.write.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}
