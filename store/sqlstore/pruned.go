package sqlstore

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// A journal may deliver records of calls and conferences that were pruned meanwhile. Ids begin with the time, so a missing row counts
// as pruned unless its id is above the highest pruned one.

// withoutPruned returns a batch without its references to pruned rows, and whether it had any.
func withoutPruned(ctx context.Context, s *Store, b store.Batch) (_ store.Batch, changed bool, err error) {
	calls, conferences := map[store.CallID]bool{}, map[store.ConferenceID]bool{}
	for _, step := range b.Steps {
		calls[step.CallID] = true
	}
	for _, e := range b.Events {
		conferences[e.ConferenceID] = true
	}
	for _, end := range b.Closed {
		conferences[end.ID] = true
	}
	for _, stay := range b.Stays {
		conferences[stay.Participant.ConferenceID] = true
	}
	delete(conferences, "")
	for _, c := range b.Calls {
		delete(calls, c.ID)
	}
	for id := range reportedConferences(b) {
		delete(conferences, id)
	}
	err = s.readAll(ctx, "look for pruned rows", func(p *pipeline) {
		keepPruned(p, "call", calls)
		keepPruned(p, "conference", conferences)
	})
	if err != nil || len(calls)+len(conferences) == 0 {
		return b, false, err
	}
	b.Steps = slices.DeleteFunc(slices.Clone(b.Steps), func(step store.CallStep) bool { return calls[step.CallID] })
	b.Events = slices.DeleteFunc(slices.Clone(b.Events), func(e store.ConferenceEvent) bool { return conferences[e.ConferenceID] })
	b.Closed = slices.DeleteFunc(slices.Clone(b.Closed), func(end store.ConferenceEnd) bool { return conferences[end.ID] })
	b.Stays = slices.Clone(b.Stays)
	for i := range b.Stays {
		if p := &b.Stays[i].Participant; conferences[p.ConferenceID] {
			p.ConferenceID = ""
		}
	}
	return b, true, nil
}

// keepPruned adds a query that leaves only the ids of pruned rows in a set.
func keepPruned[ID ~string](p *pipeline, table string, ids map[ID]bool) {
	var rows [][]any
	for id := range ids {
		rows = append(rows, []any{id})
	}
	p.queryEach(func(r scanner) error {
		id, err := scanValue[ID](r)
		delete(ids, id)
		return err
	}, "id", rows,
		"SELECT v.id FROM v WHERE v.id > (SELECT last_"+table+" FROM pruning) OR v.id = (SELECT id FROM "+table+" WHERE id = v.id)")
}

// endIfPruned ends a conference that a late stay has brought back, because its focus will not report the end again. The heartbeat
// shows that the focus's journal is not late too.
func endIfPruned(p *pipeline, c store.Conference) {
	if fault.Clock().Since(c.StartedAt) < 12*time.Hour { // no period is that short
		return
	}
	p.exec(`UPDATE conference SET ended_at = started_at, end_reason = 'node-failure'
		WHERE id = $1 AND ended_at = 0 AND id <= (SELECT last_conference FROM pruning) AND NOT EXISTS (SELECT 1 FROM node_run AS run
			WHERE run.node = conference.node AND run.incarnation = conference.incarnation AND run.heartbeat_at < conference.started_at)`, c.ID)
}
