package sqlstore

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// A step that arrives with its call is packed: it is appended to the column call.trace, and so costs no row and no write of its own.
// The column has a line for each step, with tabs between its number, time, name, outcome and detail. Nothing is escaped, so SQL can
// search it. A repeated delivery repeats the lines; the first of each number counts.
//
// All other steps are rows of call_step.
const (
	// Each write of a call copies its packed steps, so these bound them.
	maxPackedSteps  = 64
	maxPackedDetail = 2048
)

// PackTraces sets whether steps may be packed from now on. All nodes that use the database must be able to read and erase those.
func (s *Store) PackTraces(allowed bool) { s.packsTraces.Store(allowed) }

func packable(s store.CallStep) bool {
	return s.Step != store.KeyStep && s.Seq <= maxPackedSteps && len(s.Detail) <= maxPackedDetail &&
		!strings.ContainsAny(s.Step, "\t\n") && !strings.ContainsAny(s.Outcome, "\t\n") && !strings.Contains(s.Detail, "\n")
}

// pack returns the lines to append to each call of a batch, and the steps that need rows.
func (s *Store) pack(b store.Batch) (traces map[store.CallID][]byte, rest []store.CallStep) {
	if !s.packsTraces.Load() {
		return nil, b.Steps
	}
	traces = make(map[store.CallID][]byte, len(b.Calls))
	for _, c := range b.Calls {
		traces[c.ID] = nil
	}
	for _, step := range b.Steps {
		if trace, written := traces[step.CallID]; written && packable(step) {
			traces[step.CallID] = appendStep(trace, step)
		} else {
			rest = append(rest, step)
		}
	}
	return traces, rest
}

func appendStep(trace []byte, s store.CallStep) []byte {
	trace = append(strconv.AppendInt(trace, s.Seq, 10), '\t')
	trace = strconv.AppendInt(trace, micros(s.At), 10)
	for _, field := range []string{s.Step, s.Outcome, s.Detail} {
		trace = append(append(trace, '\t'), field...)
	}
	return append(trace, '\n')
}

// unpack returns a step for each line. One that was damaged by hand becomes a detail, so that it is still shown and erased.
func unpack(id store.CallID, trace string) (steps []store.CallStep) {
	for line := range strings.Lines(trace) {
		s := store.CallStep{CallID: id, Step: "unreadable", Detail: strings.TrimSuffix(line, "\n")}
		if fields := strings.SplitN(s.Detail, "\t", 5); len(fields) == 5 {
			seq, seqErr := strconv.ParseInt(fields[0], 10, 64)
			at, atErr := strconv.ParseInt(fields[1], 10, 64)
			if cmp.Or(seqErr, atErr, instant{&s.At}.Scan(at)) == nil {
				s.Seq, s.Step, s.Outcome, s.Detail = seq, fields[2], fields[3], fields[4]
			}
		}
		steps = append(steps, s)
	}
	return steps
}

// inSequence sorts steps, and keeps the first of each number.
func inSequence(steps []store.CallStep) []store.CallStep {
	slices.SortStableFunc(steps, func(a, b store.CallStep) int { return cmp.Compare(a.Seq, b.Seq) })
	return slices.CompactFunc(steps, func(a, b store.CallStep) bool { return a.Seq == b.Seq })
}

const stepColumns = "call_id, seq, at, step, outcome, detail"

func scanStep(r scanner) (t store.CallStep, err error) {
	err = r.Scan(&t.CallID, &t.Seq, instant{&t.At}, &t.Step, &t.Outcome, &t.Detail)
	return t, err
}

func (s *Store) AppendCallSteps(ctx context.Context, steps []store.CallStep) error {
	return s.deliver(ctx, "record call steps", store.Batch{Steps: steps})
}

// PutTrace is PutCall and AppendCallSteps as one write.
func (s *Store) PutTrace(ctx context.Context, c store.Call, steps []store.CallStep) error {
	return s.deliver(ctx, "record call "+string(c.ID), store.Batch{Calls: []store.Call{c}, Steps: steps})
}

func insertSteps(p *pipeline, steps []store.CallStep) {
	var all [][]any
	for _, c := range steps {
		all = append(all, []any{c.CallID, c.Seq, micros(c.At), c.Step, c.Outcome, c.Detail})
	}
	p.insert("call_step", stepColumns, "ON CONFLICT (call_id, seq) DO NOTHING", all)
}

// wholeTrace adds the rows of a trace to its packed part.
func (s *Store) wholeTrace(ctx context.Context, id store.CallID, packed string) ([]store.CallStep, error) {
	rows, err := all(ctx, s, "steps of call "+string(id), scanStep, "SELECT "+stepColumns+" FROM call_step WHERE call_id = $1", id)
	if err != nil {
		return nil, err
	}
	return inSequence(append(rows, unpack(id, packed)...)), nil
}
