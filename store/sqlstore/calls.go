package sqlstore

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

const callColumns = `id, sip_call_id, customer_id, direction, from_user, to_user, source, transport, site, node,
	started_at, answered_at, ended_at, sip_status, cause, q850, concealed, guest, user_key, handler, root_id, from_carrier`

func callFields(c *store.Call) []any {
	return []any{&c.ID, &c.SIPCallID, &c.CustomerID, &c.Direction, &c.From, &c.To, &c.Source, &c.Transport, &c.Node.Site, &c.Node.Node,
		instant{&c.StartedAt}, instant{&c.AnsweredAt}, instant{&c.EndedAt}, &c.SIPStatus, &c.Cause, &c.Q850, &c.Concealed, &c.Guest, &c.User,
		&c.Handler, &c.Root.Call, &c.FromCarrier}
}

func scanCall(r scanner) (c store.Call, err error) {
	err = r.Scan(callFields(&c)...)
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

// updateCall replaces a call unless that would undo its end. Its trace grows in either case: after a failover, the first node's
// steps may arrive last. The last two columns keep their first values, which a failover through an older node would lose.
var updateCall = func() string {
	const replaces = "call.ended_at = 0 OR excluded.ended_at <> 0"
	set := "trace = call.trace || excluded.trace"
	columns := columnNames(callColumns)
	for _, column := range columns[1 : len(columns)-2] {
		set += fmt.Sprintf(", %s = CASE WHEN %s THEN excluded.%[1]s ELSE call.%[1]s END", column, replaces)
	}
	return "ON CONFLICT (id) DO UPDATE SET " + set + " WHERE " + replaces + " OR excluded.trace <> ''"
}()

// putCalls inserts or replaces calls, and appends their packed steps.
func putCalls(p *pipeline, calls []store.Call, traces map[store.CallID][]byte) {
	var all [][]any
	for _, c := range latest(calls) {
		all = append(all, []any{c.ID, c.SIPCallID, c.CustomerID, c.Direction, c.From, c.To, c.Source, c.Transport, c.Node.Site, c.Node.Node,
			micros(c.StartedAt), micros(c.AnsweredAt), micros(c.EndedAt), c.SIPStatus, c.Cause, int(c.Q850), flag(c.Concealed), flag(c.Guest),
			c.User, c.Handler, c.Root.Call, flag(c.FromCarrier), string(traces[c.ID])})
	}
	p.insert("call", callColumns+", trace", updateCall, all)
}

func (s *Store) Call(ctx context.Context, sc store.Scope, id store.CallID) (store.Call, []store.CallStep, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	var packed string
	c, err := find(ctx, s, "call "+string(id), func(r scanner) (c store.Call, err error) {
		err = r.Scan(append(callFields(&c), &packed)...)
		return c, err
	}, "SELECT "+callColumns+", trace FROM call"+w.text(), w.args...)
	if err != nil {
		return c, nil, err
	}
	steps, err := s.wholeTrace(ctx, id, packed)
	return c, steps, err
}
