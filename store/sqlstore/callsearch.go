package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

const (
	// numberEnd is how many characters of a number's end have an index: enough for few numbers to share
	// them, and no more than there are without an area code.
	numberEnd = 7
	// mostLooked is how many calls, or a few more, a search looks at before it returns with what it has.
	mostLooked = 100_000
)

// callSearch goes through calls in the order of the list. There may be several ways to those that it looks
// at, each of which has an index in that order; those that pass all tests are found.
type callSearch struct {
	store  *Store
	scope  store.Scope
	filter store.CallFilter
	ways   []test
	tests  []test
	newest bool
	limit  int
}

// test is a condition with a "?" for each argument.
type test struct {
	text string
	args []any
}

func (w *where) meet(t test) {
	text := t.text
	for _, arg := range t.args {
		w.args = append(w.args, arg)
		text = strings.Replace(text, "?", fmt.Sprint("$", len(w.args)), 1)
	}
	w.is(text)
}

func (s *Store) SearchCalls(ctx context.Context, sc store.Scope, f store.CallFilter, p store.Page) ([]store.Call, string, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, "", fmt.Errorf("search calls: %w", err)
	}
	var from store.Call // behind which the page begins
	if p.After != "" {
		at, err := placeOf(ctx, s, "search calls", "call", "started_at", sc, p.After)
		if err != nil {
			return nil, "", err
		}
		from = store.Call{ID: store.CallID(p.After)}
		if err := (instant{&from.StartedAt}).Scan(at); err != nil {
			return nil, "", err
		}
	}
	look := callSearch{store: s, scope: sc, filter: f, newest: p.Newest, limit: limit}
	// A customer has fewer calls than its numbers may have: they are all looked through.
	if len(f.Number) > 0 && len(f.Number[0]) >= numberEnd && sc.CustomerID == "" && f.Room == "" {
		whole := look
		whole.byNumberEnd()
		if from.ID == "" {
			found, next, err := whole.from(ctx, from)
			if err != nil || len(found) > 0 || next != "" {
				return found, next, err
			}
		} else {
			first := whole
			first.limit = 1
			any, next, err := first.from(ctx, store.Call{})
			if err != nil {
				return nil, "", err
			}
			if len(any) > 0 || next != "" {
				return whole.from(ctx, from)
			}
		}
	}
	look.byRest()
	return look.from(ctx, from)
}

// byNumberEnd finds numbers that end as the filter says.
func (c *callSearch) byNumberEnd() {
	end := c.filter.Number[0]
	end = end[len(end)-numberEnd:]
	var either test
	for _, column := range []string{"from_user", "to_user"} {
		c.ways = append(c.ways, test{fmt.Sprintf("substr(%s, length(%[1]s) - %d) = ?", column, numberEnd-1), []any{end}})
		either.or(column, "%", c.filter.Number, "")
	}
	c.tests = append(c.tests, either)
	c.test(len(c.filter.Causes) > 0)
}

// byRest looks through the calls of a room, or those that ended in some ways, or all.
func (c *callSearch) byRest() {
	if len(c.filter.Number) > 0 {
		var either test
		for _, column := range c.numberColumns() {
			if name := strings.ToLower(c.filter.Number[0]); name != strings.ToUpper(name) {
				either.or("LOWER("+column+")", "%", []string{name}, "%")
			} else {
				either.or(column, "%", c.filter.Number, "%")
			}
		}
		c.tests = append(c.tests, either)
	}
	byCause := len(c.filter.Causes) > 0 && c.scope.CustomerID == "" && c.filter.Room == ""
	switch {
	case c.filter.Room != "":
		c.ways = []test{{"id IN (SELECT call_id FROM participant WHERE conference_id IN (SELECT id FROM conference WHERE room_id = ?))", []any{c.filter.Room}}}
	case byCause:
		for _, cause := range c.filter.Causes {
			c.ways = append(c.ways, test{"cause = ?", []any{cause}})
		}
	default:
		c.ways = []test{{}}
	}
	c.test(len(c.filter.Causes) > 0 && !byCause)
}

// numberColumns returns expressions for the numbers that the reader may see, so that a search tells it no withheld one.
func (c *callSearch) numberColumns() []string {
	if c.filter.ByOperator || c.scope.ShownNumber("", true) == "" {
		return []string{"from_user", "to_user"}
	}
	const shown = "CASE WHEN concealed = 1 AND direction = '%s' THEN '" + store.Anonymous + "' ELSE %s END"
	return []string{fmt.Sprintf(shown, "in", "from_user"), fmt.Sprintf(shown, "out", "to_user")}
}

// or adds that a column is like one of some texts. What LIKE takes for a sign of its own stands for any character.
func (t *test) or(column, before string, texts []string, behind string) {
	for _, text := range texts {
		if t.text != "" {
			t.text += " OR "
		}
		t.text += column + " LIKE ?"
		t.args = append(t.args, before+strings.NewReplacer("%", "_", `\`, "_").Replace(text)+behind)
	}
}

// test adds what is left of the filter.
func (c *callSearch) test(causes bool) {
	if causes {
		t := test{text: "cause IN (?" + strings.Repeat(", ?", len(c.filter.Causes)-1) + ")"}
		for _, cause := range c.filter.Causes {
			t.args = append(t.args, cause)
		}
		c.tests = append(c.tests, t)
	}
	if s := c.filter.Status; s != (store.StatusRange{}) {
		c.tests = append(c.tests, test{"sip_status BETWEEN ? AND ?", []any{s.First, s.Last}})
	}
	if u := c.filter.User; u != nil {
		c.tests = append(c.tests, test{"user_key = ? OR user_key = '' AND ? IN (from_user, to_user)", []any{u.Key(), u.Username}})
	}
	if c.filter.Unasked {
		c.tests = append(c.tests, test{text: "sip_status <> 401"})
	}
	if c.filter.Open {
		c.tests = append(c.tests, test{text: "ended_at = 0"})
	}
}

// from returns what is found behind a call; behind none: from the beginning. Each round looks at ten times as
// many calls as the one before.
func (c *callSearch) from(ctx context.Context, last store.Call) (found []store.Call, next string, err error) {
	for looked := c.limit; ; looked *= 10 {
		passed, err := c.read(ctx, last, looked, c.tests, fmt.Sprint(" LIMIT ", c.limit-len(found)))
		if err != nil {
			return nil, "", err
		}
		var ends []store.Call
		if len(c.tests) > 0 { // else a way has ended that does not fill the page
			if ends, err = c.read(ctx, last, looked, nil, fmt.Sprint(" LIMIT 1 OFFSET ", looked-1)); err != nil {
				return nil, "", err
			}
		}
		for _, call := range passed { // behind the first end of a way, others have been looked at further
			if len(found) == c.limit || len(ends) > 0 && c.order(call, ends[0]) > 0 {
				break
			}
			found = append(found, call)
		}
		switch {
		case len(found) == c.limit:
			return found, string(found[len(found)-1].ID), nil
		case len(ends) == 0:
			return found, "", nil
		case looked >= mostLooked:
			return found, string(ends[0].ID), nil
		}
		last = ends[0]
	}
}

// read reads by each way so many calls behind one, of these those that pass the tests, and of these again a
// part. They come in the order of the list, each once.
func (c *callSearch) read(ctx context.Context, last store.Call, looked int, tests []test, part string) ([]store.Call, error) {
	behind, order := ">", " ORDER BY started_at, id"
	if c.newest {
		behind, order = "<", " ORDER BY started_at DESC, id DESC"
	}
	var args []any
	ways := make([]string, len(c.ways))
	for i, way := range c.ways {
		w := where{args: args}
		if way.text != "" {
			w.meet(way)
		}
		w.scope(c.scope, "customer_id").between("started_at", c.filter.From, c.filter.To)
		if last.ID != "" {
			w.meet(test{"(started_at, id) " + behind + " (?, ?)", []any{micros(last.StartedAt), last.ID}})
		}
		outer := where{args: w.args}
		for _, t := range tests {
			outer.meet(test{"(" + t.text + ")", t.args})
		}
		args = outer.args
		ways[i] = fmt.Sprintf("SELECT * FROM (SELECT %s FROM (SELECT %[1]s FROM call%s%s LIMIT %d) AS looked%s%s%s) AS way%d",
			callColumns, w.text(), order, looked, outer.text(), order, part, i)
	}
	found, err := all(ctx, c.store, "search calls", scanCall, strings.Join(ways, " UNION ALL "), args...)
	slices.SortFunc(found, c.order)
	return slices.CompactFunc(found, func(a, b store.Call) bool { return a.ID == b.ID }), err
}

// order compares two calls as the list has them.
func (c *callSearch) order(a, b store.Call) int {
	n := cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	if c.newest {
		return -n
	}
	return n
}
