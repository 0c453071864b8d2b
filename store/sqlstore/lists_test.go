package sqlstore

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// planned notes the plan of each query that SQLite is asked.
type planned struct {
	querier
	t    *testing.T
	plan *strings.Builder
}

func (p planned) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	steps, err := rows(ctx, p.querier, func(r scanner) (step string, err error) {
		var id, parent, unused int
		err = r.Scan(&id, &parent, &unused, &step)
		return step, err
	}, "EXPLAIN QUERY PLAN "+query, args...)
	if err != nil {
		p.t.Error(err)
	}
	p.plan.WriteString(strings.Join(steps, "\n") + "\n")
	return p.querier.QueryContext(ctx, query, args...)
}

// Each list is read by the index that is made for it, from where it begins. The others have too
// many rows, or not in this order.
func TestListsAreReadByTheirIndexes(t *testing.T) {
	s := openMigrated(t, onSQLite.Copy(t))
	all, own, page := store.Scope{}, store.Scope{CustomerID: "c"}, store.Page{}
	arrived := time.Now()
	for index, ask := range map[string]func(context.Context, *Store) error{
		"room_customer (customer_id=?)": func(ctx context.Context, s *Store) error { _, err := s.ListRooms(ctx, own, page); return err },
		"room_name (name=?)":            func(ctx context.Context, s *Store) error { _, err := s.RoomsNamed(ctx, all, "x", page); return err },
		"room_customer_name (customer_id=? AND name=?)": func(ctx context.Context, s *Store) error {
			_, err := s.RoomsNamed(ctx, own, "x", page)
			return err
		},
		"access_number_customer (customer_id=? AND id>?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListAccessNumbers(ctx, own, page)
			return err
		},
		"access_number_customer_space (customer_id=?)": func(ctx context.Context, s *Store) error { _, err := s.CodeSpaces(ctx, "c", ""); return err },
		"conference_running": func(ctx context.Context, s *Store) error {
			_, err := s.ListConferences(ctx, all, "", false, page)
			return err
		},
		"conference_running_customer (customer_id=?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListConferences(ctx, own, "", false, page)
			return err
		},
		"conference_running_room (room_id=?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListConferences(ctx, own, "r", false, page)
			return err
		},
		"conference_room (room_id=?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListConferences(ctx, own, "r", true, page)
			return err
		},
		"call_by_start (started_at>?)": func(ctx context.Context, s *Store) error {
			_, _, err := s.SearchCalls(ctx, all, store.CallFilter{From: arrived}, store.Page{Newest: true})
			return err
		},
		"call_customer_start (customer_id=? AND started_at>?)": func(ctx context.Context, s *Store) error {
			_, _, err := s.SearchCalls(ctx, own, store.CallFilter{From: arrived}, page)
			return err
		},
		"call_to_end (<expr>=?)":   search(all, store.CallFilter{Number: []string{"18665552637"}}),
		"call_from_end (<expr>=?)": search(all, store.CallFilter{Number: []string{"18665552637"}, Causes: []store.ReleaseCause{store.CauseLost}}),
		"call_cause (cause=? AND started_at>?)": search(all, store.CallFilter{Causes: []store.ReleaseCause{store.CauseLost, store.CauseError},
			From: arrived}),
		"call_customer_start (customer_id=?)":      search(own, store.CallFilter{Number: []string{"18665552637"}}),
		"participant_conference (conference_id=?)": search(all, store.CallFilter{Room: "r"}),
		"xdr_customer_exported (customer_id=? AND (export_batch,arrived_at,id)>(?,?,?) AND export_batch<?)": func(ctx context.Context, s *Store) error {
			_, err := s.NewXDRs(ctx, own, store.XDRFilter{}, page)
			return err
		},
		"xdr_account_exported (account_id=? AND (export_batch,arrived_at,id)>(?,?,?) AND export_batch<?)": func(ctx context.Context, s *Store) error {
			_, err := s.NewXDRs(ctx, own, store.XDRFilter{AccountID: "a"}, page)
			return err
		},
		"xdr_room_exported (room_id=? AND (export_batch,arrived_at,id)>(?,?,?) AND export_batch<?)": func(ctx context.Context, s *Store) error {
			_, err := s.NewXDRs(ctx, own, store.XDRFilter{AccountID: "a", RoomID: "r"}, page)
			return err
		},
		"trail_entry_at (at>?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListTrail(ctx, all, store.TrailFilter{From: arrived}, store.Page{Newest: true})
			return err
		},
		"trail_entry_customer (customer_id=?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListTrail(ctx, own, store.TrailFilter{}, page)
			return err
		},
		"trail_entry_object_name (object_name=?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListTrail(ctx, all, store.TrailFilter{Object: "Board"}, page)
			return err
		},
		"trail_entry_who (who=? AND at>?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListTrail(ctx, all, store.TrailFilter{Who: "alice", From: arrived}, page)
			return err
		},
		"xdr_account_ended (account_id=? AND ended_at>?)": func(ctx context.Context, s *Store) error {
			_, err := s.ListXDRs(ctx, own, store.XDRFilter{AccountID: "a", From: arrived}, page)
			return err
		},
	} {
		var plan strings.Builder
		within := &Store{dialect: s.dialect, logger: s.logger, tx: &tx{querier: planned{texts{querier: s.write}, t, &plan}}}
		if err := ask(t.Context(), within); err != nil {
			t.Errorf("%s: %v", index, err)
		}

		if !strings.Contains(plan.String(), "INDEX "+index+"\n") {
			t.Errorf("not by %s, but:\n%s", index, &plan)
		}
	}
}
