package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// wholeCallWindow is how many legs one page scans for first legs.
const wholeCallWindow = 10_000

const briefColumns = `id, direction, from_user, to_user, transport, started_at, answered_at, ended_at, cause, concealed, guest, user_key,
	root_id, handler`

func briefFields(c *store.Call) []any {
	return []any{&c.ID, &c.Direction, &c.From, &c.To, &c.Transport, instant{&c.StartedAt}, instant{&c.AnsweredAt}, instant{&c.EndedAt},
		&c.Cause, &c.Concealed, &c.Guest, &c.User, &c.Root.Call, &c.Handler}
}

// isFirstLeg tests whether a call begins with the leg c for its customer. The root may be another customer's, or may never have rung.
// Outbound legs of 0.2.0 have no root, and would each count as a call.
const isFirstLeg = `CASE WHEN root_id = '' THEN direction = 'in' AND sip_status <> 401
	WHEN root_id = id THEN TRUE
	WHEN customer_id = (SELECT r.customer_id FROM call r WHERE r.id = c.root_id) THEN FALSE
	ELSE id = (SELECT MIN(l.id || '') FROM call l WHERE l.root_id <> '' AND l.root_id = c.root_id AND l.customer_id || '' = c.customer_id) END`

func (s *Store) WholeCalls(ctx context.Context, f store.WholeCallFilter, p store.Page) (calls []store.WholeCall, next string, err error) {
	const what = "read the call log"
	limit, err := p.Size()
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", what, err)
	}
	window := legWindow{customer: f.Customer, oldest: legPlace{at: micros(f.From)}, before: legPlace{at: cmp.Or(micros(f.To), math.MaxInt64)}}
	if p.After != "" {
		at, err := placeOf(ctx, s, what, "call", "started_at", store.Scope{CustomerID: f.Customer}, p.After)
		if err != nil {
			return nil, "", err
		}
		if at < window.before.at {
			window.before = legPlace{at, p.After}
		}
	}
	err = s.query(ctx, what, func(q querier) error {
		if calls, next, err = window.firstLegs(ctx, q, f, limit); err != nil || len(calls) == 0 {
			return err
		}
		if err := addLaterLegs(ctx, q, f.Customer, calls); err != nil {
			return err
		}
		return addCourses(ctx, q, calls)
	})
	return calls, next, err
}

// legPlace is a position in the index of a customer's legs.
type legPlace struct {
	at int64
	id string
}

// legWindow is a range of that index. It has one condition for each end, because SQLite would seek by only one of two.
type legWindow struct {
	customer       store.CustomerID
	oldest, before legPlace
}

func (v legWindow) where() (w where) {
	w.meet(test{"customer_id = ? AND (started_at, id) >= (?, ?) AND (started_at, id) < (?, ?)",
		[]any{v.customer, v.oldest.at, v.oldest.id, v.before.at, v.before.id}})
	return w
}

func (v legWindow) firstLegs(ctx context.Context, q querier, f store.WholeCallFilter, limit int) ([]store.WholeCall, string, error) {
	const order = " ORDER BY started_at DESC, id DESC LIMIT "
	w := v.where()
	ends, err := rows(ctx, q, func(r scanner) (p legPlace, err error) {
		err = r.Scan(&p.at, &p.id)
		return p, err
	}, fmt.Sprint("SELECT started_at, id FROM call", w.text(), order, "1 OFFSET ", wholeCallWindow), w.args...)
	if err != nil {
		return nil, "", err
	}
	if len(ends) > 0 {
		v.oldest = ends[0]
	}
	w = v.where()
	hints := hintsOf(f)
	w.meet(test{"CASE WHEN " + isFirstLeg + " THEN " + hints.text + " ELSE FALSE END", hints.args})
	calls, err := rows(ctx, q, func(r scanner) (c store.WholeCall, err error) {
		err = r.Scan(briefFields(&c.First.Call)...)
		return c, err
	}, fmt.Sprint("SELECT ", briefColumns, " FROM call c", w.text(), order, limit), w.args...)
	if len(calls) == limit {
		return calls, string(calls[limit-1].First.ID), err
	}
	return calls, v.oldest.id, err
}

// hintsOf tests the first leg c. The rare calls that are hard to judge pass, and so do all concealed ones, or the cursor would leak them.
func hintsOf(f store.WholeCallFilter) test {
	if len(f.Texts)+len(f.Keys) == 0 {
		return test{text: "TRUE"}
	}
	t := test{text: "root_id <> '' OR concealed = 1"}
	t.or("LOWER(from_user)", "%", f.Texts, "%")
	t.or("LOWER(to_user)", "%", f.Texts, "%")
	if len(f.Keys) == 0 {
		return t
	}
	keys := oneOf("", f.Keys)
	meets := func(leg string) string {
		t.args = slices.Concat(t.args, keys.args, keys.args)
		return fmt.Sprintf("%s.user_key%s OR 0 < (SELECT COUNT(*) FROM call_step WHERE call_id = %[1]s.id AND detail%[2]s)", leg, keys.text)
	}
	// Unlike EXISTS, a count is never planned as one pass over the whole table.
	own, later := meets("c"), meets("l")
	t.text += " OR " + own + " OR 0 < (SELECT COUNT(*) FROM call l WHERE l.root_id <> '' AND l.root_id = c.id AND (" + later + "))" +
		" OR 0 < (SELECT COUNT(*) FROM call_step WHERE step = '" + store.KeyStep + "' AND detail = c.id)"
	return t
}

func addLaterLegs(ctx context.Context, q querier, customer store.CustomerID, calls []store.WholeCall) error {
	ofRoot := map[store.CallID]*store.WholeCall{}
	for i := range calls {
		ofRoot[calls[i].First.RootID()] = &calls[i]
	}
	for _, path := range []struct{ root, from, among string }{
		{"root_id", "call", "root_id <> ''"},
		{"detail", "call_step JOIN call ON id = call_id", "step = '" + store.KeyStep + "'"},
	} {
		var w where
		w.meet(oneOf(path.root, slices.Sorted(maps.Keys(ofRoot))))
		w.is(path.among).and(unindexedCustomer+" = ?", customer)
		_, err := rows(ctx, q, func(r scanner) (_ struct{}, err error) {
			var leg store.TracedLeg
			var root store.CallID
			if err = r.Scan(append(briefFields(&leg.Call), &root)...); err == nil {
				addLeg(ofRoot[root], leg)
			}
			return struct{}{}, err
		}, "SELECT "+briefColumns+", "+path.root+" FROM "+path.from+w.text(), w.args...)
		if err != nil {
			return err
		}
	}
	for _, c := range calls {
		slices.SortFunc(c.Later, func(a, b store.TracedLeg) int {
			return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
		})
	}
	return nil
}

// addLeg drops repeated attempts while the rows are read, because a queue may ring its agents thousands of times for one call.
func addLeg(c *store.WholeCall, leg store.TracedLeg) {
	isAttempt := func(l store.TracedLeg) bool { return l.Direction == "out" && l.AnsweredAt.IsZero() }
	same := slices.IndexFunc(c.Later, func(l store.TracedLeg) bool {
		return l.ID == leg.ID || isAttempt(leg) && isAttempt(l) && l.User == leg.User && l.To == leg.To
	})
	switch {
	case leg.ID == c.First.ID:
	case same >= 0:
		if leg.StartedAt.Before(c.Later[same].StartedAt) {
			c.Later[same] = leg
		}
	case len(c.Later) < store.MaxLegs, len(c.Later) < 2*store.MaxLegs && !isAttempt(leg):
		c.Later = append(c.Later, leg)
	}
}

func addCourses(ctx context.Context, q querier, calls []store.WholeCall) error {
	legs := map[store.CallID]*store.TracedLeg{}
	for i, c := range calls {
		legs[c.First.ID] = &calls[i].First
		for j, leg := range c.Later {
			if leg.RootID() == c.First.RootID() && (leg.Direction == "in" || c.First.Direction == "out") { // only callers have a course
				legs[leg.ID] = &c.Later[j]
			}
		}
	}
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(legs)), 500) {
		var w where
		w.meet(oneOf("call_id", ids))
		w.is("step = '" + store.CourseStep + "'")
		steps, err := rows(ctx, q, scanStep, "SELECT "+stepColumns+" FROM call_step"+w.text()+" ORDER BY call_id, seq", w.args...)
		if err != nil {
			return err
		}
		for _, step := range steps {
			legs[step.CallID].Steps = append(legs[step.CallID].Steps, step)
		}
	}
	return nil
}
