package sqlstore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// personalScan finds the rows of a subject in one table.
type personalScan struct {
	s       *Store
	table   personalTable
	subject personal.Subject
	until   time.Time
	floor   any // the least value of the first column of the order; nil: all rows are read
	limit   int // of the rows that one page brings to the node
}

// personalRow has the values of a personalTable's expressions, and what follows from them.
type personalRow struct {
	position, key    []any
	customer         store.CustomerID
	at, began, ended time.Time
	masked, prose    int64
	reserved         int64
	gone, orphan     int64
	last             int64 // see personalScan.query
	label, parties   string
	party
	values []string // of personalTable.columns

	stays   []store.ParticipantID // of the subject, among the attendees
	steps   []store.CallStep      // of the subject, in a packed trace
	records int                   // that the changes count as
	own     bool
	changes map[string]string // by column
}

// party is somebody who has taken part.
type party struct{ name, user, withheld string }

// hides reports whether the subject is the one who has withheld a number. The user of a usage record may be its other party.
func (p party) hides(s personal.Subject) bool {
	return !s.ByOperator && s.Kind != personal.Customer && p.withheld != "" && (s.Is(p.withheld) || p.name == p.withheld && s.HasKey(p.user))
}

func (p party) is(s personal.Subject) bool { return s.HasKey(p.user) || s.Is(p.name) }

func (t personalTable) keyColumns() []string { return columnNames(cmp.Or(t.key, "id")) }

// personalColumn is one that an erasure may change.
type personalColumn struct {
	name                              string
	isName, isText, isOwn, isDocument bool
}

func (t personalTable) columns() (columns []personalColumn) {
	split := func(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }
	names, texts, own, documents := split(t.erased.names), split(t.erased.texts), split(t.erased.own), split(t.erased.documents)
	for _, c := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(names, texts, own, documents)))) {
		columns = append(columns, personalColumn{c, slices.Contains(names, c), slices.Contains(texts, c), slices.Contains(own, c),
			slices.Contains(documents, c)})
	}
	return columns
}

// page reads the rows after a position, and returns those of the subject. next is nil at the table's end.
func (c personalScan) page(ctx context.Context, after []any) (found []personalRow, next []any, err error) {
	if c.table.shared && (c.subject.Kind == personal.Customer || !c.subject.ByOperator) { // only operators may change the rows of others
		return nil, nil, nil
	}
	if c.table.attendees != nil || c.table.packed {
		c.limit = max(c.limit/20, 1) // each row brings many
	}
	columns := c.table.columns()
	read, err := c.read(ctx, columns, after)
	if err != nil || len(read) == 0 {
		return nil, nil, err
	}
	if len(read) == c.limit || read[len(read)-1].last != 0 {
		next = read[len(read)-1].position
	}
	if err := c.addAttendees(ctx, read); err != nil {
		return nil, nil, err
	}
	rooms := map[[2]string]bool{}
	for _, row := range read {
		row.records = 1
		if c.table.packed {
			c.judgePacked(&row, columns)
		} else {
			c.judge(&row, columns)
		}
		if err := c.spareRoom(ctx, row, columns, rooms); err != nil {
			return nil, nil, err
		}
		if row.own || len(row.changes) > 0 {
			found = append(found, row)
		}
	}
	return found, next, nil
}

// spareRoom keeps the name of a room that exists, which a user only shares. exists has the answers so far, by customer and name.
func (c personalScan) spareRoom(ctx context.Context, row personalRow, columns []personalColumn, exists map[[2]string]bool) error {
	column := "room_name"
	if c.table.name == trailTable && slices.Contains([]string{"conference", "recording", "transcript"}, row.label) {
		column = "object_name"
	}
	if _, changes := row.changes[column]; !changes || c.subject.Kind != personal.User {
		return nil
	}
	room := [2]string{string(row.customer), row.values[slices.IndexFunc(columns, func(c personalColumn) bool { return c.name == column })]}
	if _, asked := exists[room]; !asked {
		ids, err := all(ctx, c.s, "find a room with a user's name", scanValue[string],
			"SELECT id FROM room WHERE customer_id = $1 AND name = $2 LIMIT 1", room[0], room[1])
		if err != nil {
			return err
		}
		exists[room] = len(ids) > 0
	}
	if exists[room] {
		delete(row.changes, column)
	}
	return nil
}

// read chooses the rows to examine by no condition that an index cannot serve, so that its work is bounded.
func (c personalScan) read(ctx context.Context, columns []personalColumn, after []any) ([]personalRow, error) {
	t := c.table
	key := "t." + strings.Join(t.keyColumns(), ", t.")
	order := cmp.Or(t.order, key)
	var w where
	if c.subject.Customer != "" && !t.shared {
		w.and(cmp.Or(t.customer, "''")+" = ?", c.subject.Customer)
		if c.floor == nil {
			order = cmp.Or(t.orderInScope, order)
		}
	}
	ordered := columnNames(order)
	least := c.floor
	if after != nil { // a comparison of rows from two tables finds no index by itself
		least = after[0]
		w.meet(test{"(" + order + ") > (?" + strings.Repeat(", ?", len(after)-1) + ")", after})
	}
	if least != nil {
		w.and(ordered[0]+" >= ?", least)
		if order == t.order && !t.byTime { // otherwise a merge join reads t from its start for each page
			w.and(columnNames(key)[0]+" >= ?", least)
		}
	}
	selected := slices.Concat(ordered, columnNames(key))
	for _, number := range []string{t.at, cmp.Or(t.began, t.at), cmp.Or(t.ended, t.at), t.masked, t.prose, t.reserved, t.gone, t.orphan} {
		selected = append(selected, cmp.Or(number, "0"))
	}
	for _, text := range []string{t.customer, t.label, t.parties, t.party, t.user, t.withheld} {
		selected = append(selected, "COALESCE("+cmp.Or(text, "''")+", '')")
	}
	for _, column := range columns {
		selected = append(selected, "t."+column.name)
	}
	keyLength := len(t.keyColumns())
	scan := func(from scanner) (personalRow, error) {
		r := personalRow{position: make([]any, len(ordered)), key: make([]any, keyLength), values: make([]string, len(columns))}
		err := from.Scan(slices.Concat(pointersTo(r.position), pointersTo(r.key), []any{instant{&r.at}, instant{&r.began}, instant{&r.ended},
			&r.masked, &r.prose, &r.reserved, &r.gone, &r.orphan, &r.customer, &r.label, &r.parties, &r.name, &r.user, &r.withheld},
			pointersTo(r.values), []any{&r.last})...)
		return r, err
	}
	query := c.query(selected, ordered, &w)
	return all(ctx, c.s, "search "+t.name+" for personal data", scan, query, w.args...)
}

func pointersTo[T any](values []T) []any {
	pointers := make([]any, len(values))
	for i := range values {
		pointers[i] = &values[i]
	}
	return pointers
}

// addAttendees sets the stays of rows. Each query selects a row's id, a stay's id, the time and the history's detail of its joining,
// and its party.
func (c personalScan) addAttendees(ctx context.Context, rows []personalRow) error {
	if c.table.attendees == nil || c.subject.Kind == personal.Customer {
		return nil
	}
	var ids []any
	for _, row := range rows {
		ids = append(ids, row.key[0])
	}
	add := func(from scanner) error {
		var id, detail string
		var stay store.ParticipantID
		var at time.Time
		var p party
		err := from.Scan(&id, &stay, instant{&at}, &detail,
			reference[string]{&p.name}, reference[string]{&p.user}, reference[string]{&p.withheld})
		if err != nil {
			return err
		}
		var joined struct{ Caller string }
		_ = json.Unmarshal([]byte(detail), &joined) // it may be empty
		row, s := &rows[slices.Index(ids, any(id))], c.subject
		if !at.After(c.until) && s.Reaches(row.customer, p.user) && !p.hides(s) && (p.is(s) || s.Is(joined.Caller)) {
			row.stays = append(row.stays, stay)
		}
		return nil
	}
	return c.s.readAll(ctx, "search the attendees of "+c.table.kind, func(p *pipeline) {
		for _, query := range c.table.attendees {
			p.query(add, fmt.Sprintf(query, placeholders(len(ids))), ids...)
		}
	})
}

func namesNobody(reason string) bool {
	return reason == openingBalance || slices.ContainsFunc(chargedServices, func(s store.Service) bool { return s.Reason() == reason })
}

// judge decides whether a row is the subject's own, and how an erasure changes it.
func (c personalScan) judge(row *personalRow, columns []personalColumn) {
	s, attended := c.subject.In(row.customer, row.user), len(row.stays) > 0
	if row.at.After(c.until) || row.hides(s) || !c.table.shared && !attended && !s.Reaches(row.customer, row.user) {
		return
	}
	if c.table.isCall && row.customer == "" && s.Kind == personal.User && store.DomainOf(row.name) != "" && !row.is(s) {
		return // the names in a refused call of another user mean users of its SIP domain
	}
	namesake := c.table.attendees != nil && s.Kind == personal.User // a removed room may have had the user's name
	row.own = row.gone == 0 && (attended || row.is(s) && !namesake)
	prose := !row.own && row.prose != 0 && s.Kind == personal.User
	if !row.own && row.masked != 0 && !s.ByOperator || prose && row.customer != s.Home {
		return
	}
	if s.HasKey(row.user) { // the user may have been renamed since
		s = s.AlsoNamed(row.name)
	}
	for i, column := range columns {
		value := row.values[i]
		switch {
		case value == "" || value == store.NoUser || column.name == "reason" && namesNobody(value):
		case c.table.scrub != nil:
			value = c.table.scrub(s, *row, column.name, value)
		case prose:
			value = s.ScrubProse(value)
		case column.isOwn && (row.own || row.orphan != 0 && c.floor != nil), column.isName && s.Is(value):
			value = ""
		case row.own && column.isDocument:
			value = s.Scrub(personal.Anonymize(value))
		case column.isText:
			value = s.Scrub(value)
		}
		if value == row.values[i] {
			continue
		}
		if row.changes == nil {
			row.changes = map[string]string{}
		}
		row.changes[column.name] = value
	}
}
