package sqlstore

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// These steps of a trace have amounts, roles, codecs and causes, but no usernames.
var (
	technicalSteps = strings.Fields(`invite rule language schedule funds settle open answer early-media media hold fax video carrier
		internal take-over move reroute end audio search-key`)
	technicalIfOK = []string{"number", "authorize"}
)

func isTechnical(s store.CallStep) bool {
	return slices.Contains(technicalSteps, s.Step) || slices.Contains(technicalIfOK, s.Step) && s.Outcome == "ok"
}

// stepRows are the steps that have a row each.
var stepRows = personalTable{kind: "trace-steps", name: "call_step", key: "call_id, seq", joins: "JOIN call c ON c.id = t.call_id",
	order: "c.started_at, c.id, t.seq", byTime: true, customer: "c.customer_id", at: "c.started_at", ended: "c.ended_at", isCall: true,
	party: remoteParty, user: "c.user_key", withheld: withheldParty, masked: "c.concealed + c.guest",
	prose: "CASE WHEN t.step IN ('" + strings.Join(technicalSteps, "', '") + "') OR t.step IN ('" + strings.Join(technicalIfOK, "', '") +
		"') AND t.outcome = 'ok' THEN 1 ELSE 0 END",
	orphan:   "CASE WHEN c.sip_call_id || c.source || " + remoteParty + " = '' THEN 1 ELSE 0 END",
	evidence: store.ExpireTraces, parties: "c.from_user || ',' || c.to_user",
	erased: erasedColumns{texts: "detail", own: "detail"},
	load:   loadStepRows}

// packedSteps are those in their call's row. They are judged, counted and exported as if each had a row.
var packedSteps = func() personalTable {
	t := stepRows
	t.packed, t.name, t.key, t.joins, t.order, t.prose = true, "call", "", "JOIN call c ON c.id = t.id", "c.started_at, c.id", ""
	t.erased, t.load = erasedColumns{texts: "trace", own: "trace"}, loadPackedSteps
	return t
}()

// judgePacked is judge for each step of a packed trace.
func (c personalScan) judgePacked(row *personalRow, columns []personalColumn) {
	var erased []byte
	var changed []store.CallStep
	call, column := *row, columns[0].name
	for _, step := range unpack(store.CallID(row.key[0].(string)), row.values[0]) {
		one := call
		one.values, one.prose = []string{step.Detail}, int64(flag(isTechnical(step)))
		c.judge(&one, columns)
		detail, changes := one.changes[column]
		row.own = one.own
		if one.own || changes {
			row.steps = append(row.steps, step)
		}
		if changes {
			step.Detail, changed = detail, append(changed, step)
		}
		erased = appendStep(erased, step)
	}
	if len(changed) > 0 {
		row.changes, row.records = map[string]string{column: string(erased)}, len(inSequence(changed))
	}
}

// erasePacked returns store.ErrNotFound if a trace has changed since it was read, by new steps or by another erasure.
func (d PersonalData) erasePacked(ctx context.Context, q tx, rows []personalRow) error {
	var traces [][]any
	for _, row := range rows {
		traces = append(traces, []any{row.key[0], row.values[0], row.changes["trace"]})
	}
	p := d.s.newPipeline()
	p.expect("id, was, erased", traces,
		"UPDATE call SET trace = v.erased FROM v WHERE call.id = v.id AND call.id IN (SELECT id FROM v) AND call.trace = v.was")
	err := q.run(ctx, p)
	if errors.Is(err, errGuard) {
		return store.ErrNotFound
	}
	return err
}

func loadStepRows(ctx context.Context, s *Store, t personalTable, found []personalRow) ([]any, error) {
	rows, err := loader(stepColumns, scanStep)(ctx, s, t, found)
	if err != nil {
		return nil, err
	}
	var steps []store.CallStep
	for _, row := range rows {
		steps = append(steps, row.(store.CallStep))
	}
	return withTheirCalls(ctx, s, found, steps)
}

func loadPackedSteps(ctx context.Context, s *Store, _ personalTable, found []personalRow) ([]any, error) {
	var steps []store.CallStep
	for _, row := range found {
		steps = append(steps, inSequence(row.steps)...)
	}
	return withTheirCalls(ctx, s, found, steps)
}

// withTheirCalls returns a personal.Step for each step whose call still exists.
func withTheirCalls(ctx context.Context, s *Store, found []personalRow, steps []store.CallStep) (records []any, err error) {
	calls, err := loader(callColumns, scanCall)(ctx, s, personalTable{name: "call"}, found)
	if err != nil {
		return nil, err
	}
	byID := map[store.CallID]store.Call{}
	for _, c := range calls {
		byID[c.(store.Call).ID] = c.(store.Call)
	}
	for _, step := range steps {
		if c, exists := byID[step.CallID]; exists {
			records = append(records, personal.Step{CallStep: step, Call: c})
		}
	}
	return records, nil
}
