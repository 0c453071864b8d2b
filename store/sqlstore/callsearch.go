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
	// numberEnd is the length of the indexed suffix of numbers: selective, but no longer than a number without its area code.
	numberEnd = 7
	// maxScanned is roughly how many calls a search scans before it returns a partial result.
	maxScanned = 100_000
)

// callSearch scans calls in list order, and finds those that pass all tests. It may use several access paths, each with an index in that
// order.
type callSearch struct {
	store  *Store
	scope  store.Scope
	filter store.CallFilter
	paths  []test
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
		text = strings.Replace(text, "?", w.parameter(arg), 1)
	}
	w.is(text)
}

func (s *Store) SearchCalls(ctx context.Context, sc store.Scope, f store.CallFilter, p store.Page) ([]store.Call, string, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, "", fmt.Errorf("search calls: %w", err)
	}
	var from store.Call // the page begins after it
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
	// A customer has fewer calls than its numbers may have, so all its calls are scanned.
	if len(f.Number) > 0 && len(f.Number[0]) >= numberEnd && sc.CustomerID == "" && f.Room == "" && f.Key == "" {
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

// byNumberEnd searches by number suffix.
func (c *callSearch) byNumberEnd() {
	end := c.filter.Number[0]
	end = end[len(end)-numberEnd:]
	var either test
	for _, column := range []string{"from_user", "to_user"} {
		c.paths = append(c.paths, test{fmt.Sprintf("substr(%s, length(%[1]s) - %d) = ?", column, numberEnd-1), []any{end}})
		either.or(column, "%", c.filter.Number, "")
	}
	c.tests = append(c.tests, either)
	c.test(len(c.filter.Causes) > 0)
}

// byRest scans by key, by room, by customer, by cause, or all calls.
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
	byCause := len(c.filter.Causes) > 0 && c.scope.CustomerID == "" && c.filter.Room == "" && c.filter.Key == ""
	inRoom := test{"id IN (SELECT call_id FROM participant WHERE conference_id IN (SELECT id FROM conference WHERE room_id = ?))",
		[]any{c.filter.Room}}
	switch {
	case c.filter.Key != "":
		c.paths = keyPaths(c.filter.Key)
		if c.scope.CustomerID != "" && !c.filter.ByOperator { // a match would confirm a guess of a hidden Call-ID
			c.tests = append(c.tests, test{"concealed + guest = 0 OR id = ?", []any{c.filter.Key}})
		}
		if c.filter.Room != "" {
			c.tests = append(c.tests, inRoom)
		}
	case c.filter.Room != "":
		c.paths = []test{inRoom}
	case c.filter.Involving != nil && c.scope.CustomerID == "": // a call that was refused early has no customer
		c.paths, byCause = []test{{"customer_id = ?", []any{c.filter.Involving.CustomerID}}, {text: "customer_id = ''"}}, false
	case byCause:
		for _, cause := range c.filter.Causes {
			c.paths = append(c.paths, test{"cause = ?", []any{cause}})
		}
	default:
		c.paths = []test{{}}
	}
	c.test(len(c.filter.Causes) > 0 && !byCause)
}

// numberColumns returns expressions for the numbers that the reader may see, so that a search leaks no withheld one.
func (c *callSearch) numberColumns() []string {
	if c.filter.ByOperator || c.scope.ShownNumber("", true) == "" {
		return []string{"from_user", "to_user"}
	}
	const shown = "CASE WHEN concealed = 1 AND direction = '%s' THEN '" + store.Anonymous + "' ELSE %s END"
	return []string{fmt.Sprintf(shown, "in", "from_user"), fmt.Sprintf(shown, "out", "to_user")}
}

// or adds the alternative that a column is LIKE one of texts. Metacharacters of LIKE in them match any character.
func (t *test) or(column, before string, texts []string, behind string) {
	for _, text := range texts {
		if t.text != "" {
			t.text += " OR "
		}
		t.text += column + " LIKE ?"
		t.args = append(t.args, before+strings.NewReplacer("%", "_", `\`, "_").Replace(text)+behind)
	}
}

// test adds the rest of the filter.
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
		c.tests = append(c.tests, test{"user_key = ? OR user_key = '' AND ? IN (from_user, to_user)", []any{u.Key(), u.LocalName()}})
	}
	if u := c.filter.Involving; u != nil {
		c.tests = append(c.tests, involving(*u))
	}
	if c.filter.Unasked {
		c.tests = append(c.tests, test{text: "sip_status <> 401"})
	}
	if c.filter.Open {
		c.tests = append(c.tests, test{text: "ended_at = 0"})
	}
}

// involving is the test of store.CallFilter.Involving. A call that was refused early has no customer, and maybe only the claimed name.
func involving(u store.OwnedUser) test {
	const unrung = "EXISTS (SELECT 1 FROM call_step WHERE call_id = looked.id AND step = '" + store.CalleeStep + "' AND detail = ?)"
	return test{"customer_id = '' AND (from_user = ? OR user_key = ?) OR customer_id = ? AND " +
		"(user_key = ? OR concealed = 0 AND (to_user = ? OR user_key = '' AND from_user = ?) OR " + unrung + ")",
		[]any{u.Username, u.Key(), u.CustomerID, u.Key(), u.LocalName(), u.LocalName(), u.Username}}
}

// from returns the matches after last, or from the start if that is zero. Each round scans ten times as many calls as the one before.
func (c *callSearch) from(ctx context.Context, last store.Call) (found []store.Call, next string, err error) {
	for looked := c.limit; ; looked *= 10 {
		passed, err := c.read(ctx, last, looked, c.tests, fmt.Sprint(" LIMIT ", c.limit-len(found)))
		if err != nil {
			return nil, "", err
		}
		var ends []store.Call
		if len(c.tests) > 0 { // else a path that does not fill the page is exhausted
			if ends, err = c.read(ctx, last, looked, nil, fmt.Sprint(" LIMIT 1 OFFSET ", looked-1)); err != nil {
				return nil, "", err
			}
		}
		for _, call := range passed { // other paths were scanned beyond the earliest end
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
		case looked >= maxScanned:
			return found, string(ends[0].ID), nil
		}
		last = ends[0]
	}
}

// read scans looked calls after last on each path, and returns a part of those that pass the tests, in list order and without duplicates.
func (c *callSearch) read(ctx context.Context, last store.Call, looked int, tests []test, part string) ([]store.Call, error) {
	behind, order := ">", " ORDER BY started_at, id"
	if c.newest {
		behind, order = "<", " ORDER BY started_at DESC, id DESC"
	}
	customer := "customer_id"
	if c.filter.Key != "" {
		customer = unindexedCustomer
	}
	var args []any
	paths := make([]string, len(c.paths))
	for i, way := range c.paths {
		w := where{args: args}
		if way.text != "" {
			w.meet(way)
		}
		w.scope(c.scope, customer).between("started_at", c.filter.From, c.filter.To)
		if last.ID != "" {
			w.meet(test{"(started_at, id) " + behind + " (?, ?)", []any{micros(last.StartedAt), last.ID}})
		}
		outer := where{args: w.args}
		for _, t := range tests {
			outer.meet(test{"(" + t.text + ")", t.args})
		}
		args = outer.args
		paths[i] = fmt.Sprintf("SELECT * FROM (SELECT %s FROM (SELECT %[1]s FROM call%s%s LIMIT %d) AS looked%s%s%s) AS way%d",
			callColumns, w.text(), order, looked, outer.text(), order, part, i)
	}
	found, err := all(ctx, c.store, "search calls", scanCall, strings.Join(paths, " UNION ALL "), args...)
	slices.SortFunc(found, c.order)
	return slices.CompactFunc(found, func(a, b store.Call) bool { return a.ID == b.ID }), err
}

// order compares two calls in list order.
func (c *callSearch) order(a, b store.Call) int {
	n := cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	if c.newest {
		return -n
	}
	return n
}
