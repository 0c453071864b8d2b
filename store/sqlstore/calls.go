package sqlstore

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

const callColumns = `id, sip_call_id, customer_id, direction, from_user, to_user, source, transport, site, node,
	started_at, answered_at, ended_at, sip_status, cause, q850, concealed, guest, user_key`

func scanCall(r scanner) (c store.Call, err error) {
	err = r.Scan(&c.ID, &c.SIPCallID, &c.CustomerID, &c.Direction, &c.From, &c.To, &c.Source, &c.Transport, &c.Node.Site, &c.Node.Node,
		instant{&c.StartedAt}, instant{&c.AnsweredAt}, instant{&c.EndedAt}, &c.SIPStatus, &c.Cause, &c.Q850, &c.Concealed, &c.Guest, &c.User)
	return c, err
}

func (s *Store) PutCall(ctx context.Context, c store.Call) error {
	return s.deliver(ctx, "record call "+string(c.ID), store.Batch{Calls: []store.Call{c}})
}

// latest returns the final state of each call, because a statement may change a row only once.
func latest(calls []store.Call) []store.Call {
	var kept []store.Call
	place := map[store.CallID]int{}
	for _, c := range calls {
		i, known := place[c.ID]
		switch {
		case !known:
			place[c.ID] = len(kept)
			kept = append(kept, c)
		case kept[i].EndedAt.IsZero() || !c.EndedAt.IsZero():
			kept[i] = c
		}
	}
	return kept
}

// putCalls inserts or replaces calls.
func putCalls(p *pipeline, calls []store.Call) {
	var all [][]any
	for _, c := range latest(calls) {
		all = append(all, []any{c.ID, c.SIPCallID, c.CustomerID, c.Direction, c.From, c.To, c.Source, c.Transport, c.Node.Site, c.Node.Node,
			micros(c.StartedAt), micros(c.AnsweredAt), micros(c.EndedAt), c.SIPStatus, c.Cause, int(c.Q850), flag(c.Concealed), flag(c.Guest), c.User})
	}
	p.insert("call", callColumns, `ON CONFLICT (id) DO UPDATE SET sip_call_id = excluded.sip_call_id,
		customer_id = excluded.customer_id, direction = excluded.direction, from_user = excluded.from_user, to_user = excluded.to_user,
		source = excluded.source, transport = excluded.transport, site = excluded.site, node = excluded.node,
		started_at = excluded.started_at, answered_at = excluded.answered_at, ended_at = excluded.ended_at,
		sip_status = excluded.sip_status, cause = excluded.cause, q850 = excluded.q850,
		concealed = excluded.concealed, guest = excluded.guest, user_key = excluded.user_key
		WHERE call.ended_at = 0 OR excluded.ended_at <> 0`, all)
}

const stepColumns = "call_id, seq, at, step, outcome, detail"

func scanStep(r scanner) (t store.CallStep, err error) {
	err = r.Scan(&t.CallID, &t.Seq, instant{&t.At}, &t.Step, &t.Outcome, &t.Detail)
	return t, err
}

func (s *Store) AppendCallSteps(ctx context.Context, steps []store.CallStep) error {
	return s.deliver(ctx, "record call steps", store.Batch{Steps: steps})
}

func insertSteps(p *pipeline, steps []store.CallStep) {
	var all [][]any
	for _, c := range steps {
		all = append(all, []any{c.CallID, c.Seq, micros(c.At), c.Step, c.Outcome, c.Detail})
	}
	p.insert("call_step", stepColumns, "ON CONFLICT (call_id, seq) DO NOTHING", all)
}

func (s *Store) Call(ctx context.Context, sc store.Scope, id store.CallID) (store.Call, []store.CallStep, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	c, err := find(ctx, s, "call "+string(id), scanCall, "SELECT "+callColumns+" FROM call"+w.text(), w.args...)
	if err != nil {
		return c, nil, err
	}
	steps, err := all(ctx, s, "steps of call "+string(id), scanStep, "SELECT "+stepColumns+" FROM call_step WHERE call_id = $1 ORDER BY seq", id)
	return c, steps, err
}
