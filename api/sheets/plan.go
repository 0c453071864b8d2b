package sheets

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// plan holds the changes of one import.
type plan struct {
	kind     Kind
	columns  []int         // for each column of the kind, its index in the file, or -1
	foreign  *foreignList  // nil if the file has the kind's own headings
	spares   []spareNumber // of contacts
	options  UserOptions
	customer string // as in Importer
	remarks  remarks
	ignored  []string
	warnings []string
	reader   cellReader
	country  telephone.Country
	steps    []*step
	names    map[string]string // of referenced objects, by id

	// lenient is set for another system's list. Values that a SIP user cannot have are left out of it, with a remark.
	lenient      bool
	fromAsterisk bool
	newPassword  func() string
}

// step holds the changes of one row.
type step struct {
	Row
	invalid error // why the row is rejected before any request runs
	failed  error // why one of its requests failed
	stored  any   // the API's view of the object; nil if the row creates it
	result  any   // the API's view after the row's requests; nil if there are none
	key     Key   // of the stored object
	place   Placement
	body    object
	fields  []v1.FieldChange
	// strangeNumber is set if another system's row has a caller ID that is not a number of the customer.
	strangeNumber bool
	verify        request // runs after the row's requests; may be nil
	generated     string  // the password of a new SIP user whose row has none
}

func (s *step) exists() bool { return s.stored != nil }

// rejection returns why the row is rejected, or nil.
func (s *step) rejection() error { return cmp.Or(s.invalid, s.failed) }

// compare looks up the object of each row, and prepares the body that changes it.
func (im Importer) compare(ctx context.Context, p *plan) error {
	isInvalid := func(s *step) bool { return s.invalid != nil }
	steps := slices.DeleteFunc(slices.Clone(p.steps), isInvalid)
	err := im.Target.Draft(ctx, func(ctx context.Context, d Draft) (fatal error) {
		for _, step := range p.steps { // an invalid row too may belong to another domain
			_, err := im.classify(p.findPlace(ctx, d, step, im.Realm)) // the row's own request meets the same rejection
			fatal = cmp.Or(fatal, err)
		}
		for _, step := range steps {
			if err := ctx.Err(); err != nil {
				return err
			}
			stored, err := d.Find(ctx, step.placedRow())
			if id := step.Cell("id"); err == nil && stored == nil && id != "" {
				err = problem.New(http.StatusNotFound, "no %s has the id %s; to create one, omit the id", p.kind.singular, id)
			}
			if err == nil {
				err = p.checkCallerID(ctx, d, step)
			}
			step.stored = stored
			step.invalid, err = im.classify(err)
			fatal = cmp.Or(fatal, err)
		}
		return fatal
	})
	if err != nil {
		return err
	}
	if p.kind.hasUsers() {
		p.placeUsers(im.Realm)
	}
	steps = slices.DeleteFunc(slices.Clone(p.steps), isInvalid)
	views := make([]object, len(steps))
	for i, step := range steps {
		if step.exists() {
			views[i] = objectOf(step.stored)
		}
	}
	if p.names, err = im.Target.Names(ctx, p.references(views)); err != nil {
		return err
	}
	for i, step := range steps {
		p.dropStrangeNumber(step)
		p.prepare(step, views[i])
	}
	return nil
}

// references returns the ids that the views have in the file's reference columns.
func (p *plan) references(views []object) []string {
	ids := map[string]bool{}
	for i, c := range p.kind.columns {
		if c.form != referenceCell || p.columns[i] < 0 && p.options.Account+p.customer == "" {
			continue
		}
		for _, view := range views {
			if id, _ := view.at(c.view).(string); id != "" {
				ids[id] = true
			}
		}
	}
	return slices.Collect(maps.Keys(ids))
}

// prepare builds a row's request body from the cells that differ from the current object.
func (p *plan) prepare(step *step, current object) {
	step.body = object{}
	if step.exists() {
		step.key.ID, _ = cmp.Or(current.at("id"), current.at("username")).(string)
		step.key.Realm, _ = current.at("realm").(string)
	}
	changed := map[string]bool{}
	for i, c := range p.kind.columns {
		cell, given := step.cells[c.heading]
		if !given || c.body == "" || step.exists() && c.view == "" && c.form != secretCell {
			continue
		}
		if c.form == textCell && step.exists() && isExported(current.at(c.view), cell, step.source.Cell(p.columns[i])) {
			continue
		}
		v, err := p.value(step, i)
		if err != nil {
			step.invalid = fmt.Errorf("%s %q: %w", c.heading, problem.Excerpt(cell), err)
			return
		}
		old := ""
		if step.exists() && c.view != "" {
			var same bool
			if old, same = p.unchanged(c, v, current.at(c.view)); same {
				continue
			}
		}
		step.body.put(c.body, v)
		changed[strings.Split(c.body, ".")[0]] = true
		change := v1.FieldChange{Name: c.heading, Old: old, New: c.form.format(v)}
		if c.form == secretCell {
			change = v1.FieldChange{Name: c.heading, Secret: true}
		}
		step.fields = append(step.fields, change)
	}
	if step.exists() {
		p.complete(step, current, changed)
	}
	if p.kind.adjust != nil {
		step.invalid = p.kind.adjust(p, step, current)
	}
}

// isExported reports whether a cell, as read and as written in the file, is the export of a stored text. Such a text may look like
// clearCell, a formula's error or an escaped text, and a workbook holds it without escaping.
func isExported(stored any, cell, written string) bool {
	return stored == cell || stored == written && spreadsheet.Unescape(written) == cell
}

// value reads a row's cell in one of the kind's columns.
func (p *plan) value(s *step, column int) (any, error) {
	c, at := p.kind.columns[column], p.columns[column]
	cell := s.cells[c.heading]
	if c.form == listCell || c.form == daysCell || c.form == pairsCell {
		cell = spreadsheet.Unescape(s.source.Lines(at)) // line breaks separate items too
	}
	return p.reader.read(c.form, cell, s.source.IsNumeric(at))
}

// complete copies the unchanged fields into each changed part of the body that the API replaces whole.
func (p *plan) complete(step *step, current object, changed map[string]bool) {
	for _, part := range p.kind.replaced {
		fields, ok := current.at(part).(map[string]any)
		if !changed[part] || !ok {
			continue
		}
		given, _ := step.body[part].(map[string]any)
		for name, v := range fields {
			if _, known := given[name]; !known {
				given[name] = v
			}
		}
	}
}

// unchanged reports whether a cell's value equals the current one, which it returns as a cell would show it.
func (p *plan) unchanged(c column, value, current any) (old string, same bool) {
	old, cell := c.form.format(current), c.form.format(value)
	switch c.form {
	case referenceCell:
		if old == "" || old == cell {
			return old, old == cell
		}
		return p.names[old], store.SameName(p.names[old], cell)
	case phoneCell:
		parse := p.country.Typed
		if p.kind.hasContacts() {
			parse = p.country.Listed
		}
		if typed, err := parse(cell); err == nil {
			cell = typed
		}
	case flagCell, countCell:
		if current == nil { // responses omit false and 0
			old = c.form.format(map[bool]any{true: false, false: 0}[c.form == flagCell])
		}
	case timeCell:
		cell = strings.Replace(cell, " ", "T", 1)
	case listCell, daysCell:
		before, after := splitList(old), splitList(cell)
		isNew := func(item string) bool {
			return !slices.Contains(before, item) && !slices.Contains(before, p.normalize(item))
		}
		if len(before) == len(after) && !slices.ContainsFunc(after, isNew) {
			return old, true
		}
	}
	return old, old == cell
}

// normalize returns a telephone prefix in its stored form, and any other text unchanged.
func (p *plan) normalize(text string) string {
	if prefix, err := p.country.Prefix(text); err == nil {
		return prefix
	}
	return text
}
