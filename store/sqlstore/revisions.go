package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

const revisionColumns = "id, number, at, state, fields, node, reason"

// The states of a revision in the database.
const (
	stateMade     = "made"
	stateReplayed = "replayed"
	statePartial  = "partial"  // replayed, except for the objects that later changes have taken
	stateRefused  = "refused"  // not replayed; a node that has other revisions may succeed
	stateLeftOut  = "left-out" // by an operator
)

// Revisions records the changes of the configuration, and replays those that the database has lost.
type Revisions struct {
	s    *Store
	node string
}

// Revisions returns the store's, for one node.
func (s *Store) Revisions(node string) Revisions { return Revisions{s, node} }

// Record has all further changes recorded, except those within Once.
func (v Revisions) Record(r Recorder) { v.s.recorder.Store(&r) }

// advanceRevisionNumber draws numbers until the sequence has reached $1. A setval could set it back: it writes regardless of what other
// transactions have drawn since it has read the sequence, and they take no lock. Drawn numbers stay drawn after a timeout.
const advanceRevisionNumber = `SELECT MAX(nextval('revision_number'))
	FROM generate_series(1, (SELECT CAST($1 AS BIGINT) - last_value + CASE WHEN is_called THEN 0 ELSE 1 END FROM revision_number))`

// Missing returns those revisions that the node should replay. All that are made afterwards get higher numbers.
func (v Revisions) Missing(ctx context.Context, list []revision.Header) (missing []revision.Header, err error) {
	ids, highest := make([]revision.ID, len(list)), int64(0)
	for i, h := range list {
		ids[i], highest = h.ID, max(highest, h.Number)
	}
	settled := map[revision.ID]bool{}
	err = v.s.pipelined(ctx, "look for lost configuration changes", func(r runner) error {
		p := v.s.newPipeline()
		if p.remote {
			p.exec(advanceRevisionNumber, highest)
		}
		queryAmong(p, func(r scanner) error {
			var id revision.ID
			var state, node string
			err := r.Scan(&id, &state, &node)
			settled[id] = state != stateRefused || node == v.node
			return err
		}, "SELECT id, state, node FROM revision WHERE id", ids)
		return r.run(ctx, p)
	})
	return slices.DeleteFunc(slices.Clone(list), func(h revision.Header) bool { return settled[h.ID] }), err
}

// LeaveOut keeps all nodes from replaying some revisions.
func (v Revisions) LeaveOut(ctx context.Context, list []revision.Header) error {
	return v.s.pipelined(ctx, fmt.Sprintf("leave out %d configuration changes", len(list)), func(r runner) error {
		var rows [][]any
		for _, h := range list {
			rows = append(rows, []any{h.ID, h.Number, micros(h.At), stateLeftOut, "", "", ""})
		}
		p := v.s.newPipeline()
		p.insert("revision", revisionColumns, "ON CONFLICT (id) DO NOTHING", rows)
		return r.run(ctx, p)
	})
}

// MissingEntries returns those of some ledger entries that the database lacks.
func (v Revisions) MissingEntries(ctx context.Context, ids []store.EntryID) ([]store.EntryID, error) {
	found, err := selectAmong(ctx, v.s, "look for lost payments", "SELECT id FROM ledger_entry WHERE", ids)
	slices.Sort(found)
	return slices.DeleteFunc(slices.Clone(ids), func(id store.EntryID) bool { _, has := slices.BinarySearch(found, id); return has }), err
}

// RefuseEntry lists a payment among the conflicts of a replay, until the ledger has it.
func (v Revisions) RefuseEntry(ctx context.Context, e store.LedgerEntry, reason string) error {
	return v.s.pipelined(ctx, "record the refusal of ledger entry "+string(e.ID), func(r runner) error {
		p := v.s.newPipeline()
		p.insert("revision", revisionColumns, "ON CONFLICT (id) DO NOTHING", [][]any{{e.ID, 0, micros(e.At), stateRefused, "", v.node, reason}})
		return r.run(ctx, p)
	})
}
