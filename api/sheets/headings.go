package sheets

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// newPlan reads the rows of the table whose headings match the kind best.
func (im Importer) newPlan(tables []spreadsheet.Table, days spreadsheet.DayOrder) (*plan, error) {
	best, table, head, err := im.Kind.findHeadings(tables, im.Mapping)
	if err != nil {
		return nil, err
	}
	best.options, best.remarks, best.country, best.newPassword = im.Users, remarks{}, im.Country, im.NewPassword
	best.customer = im.Customer
	best.fromAsterisk = slices.ContainsFunc(table.Rows[head].Cells, isAsteriskHeading)
	if err := best.checkOptions(); err != nil {
		return nil, err
	}
	if n := len(table.Rows) - head - 1; n > maxRows {
		return nil, fmt.Errorf("the file has %d lines; the limit is %d", n, maxRows)
	}
	best.warnings = append(best.warnings, spreadsheet.OtherSheets(tables, table.Sheet)...)
	best.add(table, head, days)
	if len(best.steps) > maxRows {
		return nil, fmt.Errorf("the file has more than %d numbers with its blocks; import it in parts", maxRows)
	}
	return best, nil
}

// findHeadings returns the table and the index of the row that match the kind best, and an empty plan with their columns.
func (k Kind) findHeadings(tables []spreadsheet.Table, m Mapping) (best *plan, table spreadsheet.Table, head int, err error) {
	names, err := m.columnsFor(k)
	if err != nil {
		return nil, table, 0, err
	}
	var unmapped error // of the widest row, which is the likeliest to have the headings
	bestScore, widest, numbered := 0, 0, k.hasNumberedKey(names)
	for _, t := range tables {
		if m.NoHeadings {
			t = withNumberedHeadings(t)
		}
		width := widthOf(t)
		for i, row := range t.Rows[:min(len(t.Rows), maxTitleRows)] {
			mapped, rest, err := m.locate(names, row, width)
			filled := len(spreadsheet.Filled(t.Rows[i : i+1]))
			if filled > widest {
				widest, unmapped = filled, err
			}
			if err != nil {
				continue
			}
			p, score := k.matchHeadings(rest, mapped)
			if numbered { // the first row that is more than a title
				score = min(filled, 2)
			}
			if score > bestScore {
				best, table, head, bestScore = p, t, i, score
			}
		}
	}
	if best == nil {
		return nil, table, 0, cmp.Or(unmapped, k.noHeadings())
	}
	if numbered && !m.NoHeadings {
		best.warnings = []string{fmt.Sprintf("row %d is read as the headings; say so if the file has none (--no-headings)",
			table.Rows[head].Number)}
	}
	return best, table, head, nil
}

func (k Kind) noHeadings() error {
	key := strconv.Quote(k.columns[0].heading)
	if slices.Contains(k.columns, idColumn) {
		key += " or id"
	}
	return fmt.Errorf("no heading row with a column %s found; say which column that is (--column %s=HEADING). The columns are: %s",
		key, k.columns[0].heading, k.headings())
}

func (k Kind) headings() string {
	var all []string
	for _, c := range k.columns {
		all = append(all, c.heading)
	}
	return strings.Join(all, ", ")
}

// matchHeadings finds the columns that a row names, besides the mapped ones. The score is 0 if it is not a heading row.
func (k Kind) matchHeadings(row spreadsheet.Row, mapped []int) (p *plan, score int) {
	p = &plan{kind: k, columns: slices.Clone(mapped), lenient: slices.Max(mapped) >= 0}
	byKind, byAlias := -1, map[int]int{}
	for at := range row.Cells {
		name := compact(problem.Excerpt(row.Cell(at)))
		switch i, isAlias := k.columnFor(name); {
		case i != 0 && slices.Contains(mapped, at):
		case isAlias:
			byAlias[i] = at
		case i >= 0 && p.columns[i] < 0:
			p.columns[i] = at
		case byKind < 0 && (name == compact(k.singular) || name == compact(k.singular+k.columns[0].heading)):
			byKind = at
		}
	}
	hasKey := false
	for i := range p.columns {
		if at, found := byAlias[i]; found && p.columns[i] < 0 {
			p.columns[i], p.lenient = at, true
		}
		if p.columns[i] >= 0 {
			hasKey = hasKey || k.isKey(i)
			score += 2
		}
	}
	if p.columns[0] < 0 && byKind >= 0 { // "Customer" for the name of a customer; it may as well be a title
		p.columns[0], hasKey = byKind, true
		score++
	}
	if !hasKey {
		return k.matchLayouts(row, mapped)
	}
	if k.hasContacts() {
		p.spares = findSpareNumbers(row, p.columns)
	}
	return p, score
}

// matchLayouts is matchHeadings for the files of other products. They score as one column does, and so more than a title.
func (k Kind) matchLayouts(row spreadsheet.Row, mapped []int) (p *plan, score int) {
	for _, l := range k.layouts {
		if f := l.match(row); f != nil {
			return &plan{kind: k, columns: mapped, foreign: f, lenient: true}, 2
		}
	}
	return nil, 0
}

// isKey reports whether one of the kind's columns identifies an object.
func (k Kind) isKey(column int) bool {
	heading := k.columns[column].heading
	return column == 0 || heading == "id" || k.hasContacts() && slices.Contains([]string{firstName, lastName, "company"}, heading)
}

// columnFor returns the index of the kind's column that has a compact heading, or -1.
func (k Kind) columnFor(name string) (i int, isAlias bool) {
	heading, isAlias := k.aliases[name]
	return slices.IndexFunc(k.columns, func(c column) bool { return c.heading == heading || c.matches(name) }), isAlias
}

// matches reports whether a compact heading is that of the column.
func (c column) matches(name string) bool {
	return name != "" && (name == compact(c.heading) || name == compact(c.view) || name == compact(c.body))
}

// compact returns a heading in lower case, without punctuation and spaces.
func compact(heading string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" ._-/:*", r) {
			return -1
		}
		return r
	}, strings.ToLower(heading))
}

// columnsOf returns the file's columns that have one of the forms.
func (p *plan) columnsOf(forms ...cellForm) (columns []int) {
	for i, c := range p.kind.columns {
		if slices.Contains(forms, c.form) && p.columns[i] >= 0 {
			columns = append(columns, p.columns[i])
		}
	}
	return columns
}

// add reads the rows below the headings.
func (p *plan) add(t spreadsheet.Table, header int, days spreadsheet.DayOrder) {
	head, unread := t.Rows[header], slices.Clone(t.Rows[:header])
	used := p.columns
	if p.foreign != nil {
		used = append(p.foreign.columns(), used...)
	}
	for _, spare := range p.spares {
		used = append([]int{spare.value, spare.label}, used...)
	}
	for _, at := range spreadsheet.Filled(t.Rows[header:]) {
		if !slices.Contains(used, at) {
			p.ignored = append(p.ignored, spreadsheet.ColumnName(head, at))
		}
	}
	t.Rows = t.Rows[header+1:]
	p.reader = cellReader{spreadsheet.NumbersOf(t, p.columnsOf(moneyCell, countCell)...),
		spreadsheet.DatesOf(t, days, p.columnsOf(timeCell, dayCell, daysCell)...)}
	seen := map[string]int{}
	for _, row := range t.Rows {
		if slices.Equal(row.Cells, head.Cells) { // the headings of a further page
			unread = append(unread, row)
			continue
		}
		cells, err := p.cellsOf(row)
		if cells == nil {
			continue
		}
		l := Row{number: row.Number, nameHeading: p.kind.columns[0].heading, cells: cells, source: row, perCustomer: p.kind.hasContacts()}
		if len(l.cells) == 0 || p.isTotal(l) || p.lacksNumbers(l) { // a note, or sums
			unread = append(unread, row)
			continue
		}
		p.options.complete(&l)
		for _, l := range p.expand(l) {
			p.steps = append(p.steps, &step{Row: l, invalid: cmp.Or(t.CheckWidth(head, row), err, p.checkUnique(l, seen))})
		}
	}
	p.warnings = append(p.warnings, spreadsheet.UnreadRows(unread)...)
}

// cellsOf returns a row's values by the kind's headings, or nil if it is left out with a remark.
func (p *plan) cellsOf(row spreadsheet.Row) (cells map[string]string, err error) {
	cells = map[string]string{}
	if p.foreign != nil {
		cells, err = p.foreignCells(row)
	}
	for i, c := range p.kind.columns {
		if p.columns[i] >= 0 {
			cells[c.heading] = spreadsheet.Unescape(row.Cell(p.columns[i]))
		}
	}
	if p.kind.hasUsers() {
		enabled, invalid := p.tidyUser(cells, row.Number)
		if !enabled {
			return nil, nil
		}
		err = cmp.Or(err, invalid)
	}
	if p.kind.hasContacts() {
		p.tidyContact(cells)
		p.addSpareNumbers(cells, row)
	}
	maps.DeleteFunc(cells, func(_, cell string) bool { return cell == "" })
	return cells, err
}

// isTotal reports whether a row holds sums. "Total" may be a name too, so the row must also leave all its reference columns empty.
func (p *plan) isTotal(l Row) bool {
	if !spreadsheet.IsTotal(l.IDOrName()) || p.kind.hasContacts() {
		return false
	}
	if p.foreign != nil { // its names are digits
		return true
	}
	references := p.columnsOf(referenceCell)
	if len(references) == 0 { // a user needs only a name
		return p.options.Account != "" && l.Cell("password")+l.Cell(hashHeading) == ""
	}
	return !slices.ContainsFunc(references, func(at int) bool { return l.source.Cell(at) != "" })
}

// checkUnique rejects a row without a name, or with the name or a code of an earlier row. seen maps these to row numbers.
func (p *plan) checkUnique(l Row, seen map[string]int) (err error) {
	if l.IDOrName() == "" {
		err = fmt.Errorf("the %s is missing", l.nameHeading)
	} else if before := seen[l.identity()]; before > 0 {
		err = fmt.Errorf("line %d describes the same %s; remove one of them", before, p.kind.singular)
	}
	seen[l.identity()] = cmp.Or(seen[l.identity()], l.number)
	for _, c := range p.kind.columns {
		code := l.cells[c.heading]
		if c.form != codeCell || code == "" || code == "random" {
			continue
		}
		key := "code " + l.cells["code space"] + " " + code
		if before := seen[key]; before > 0 && err == nil {
			err = fmt.Errorf("line %d has the same %s", before, c.heading)
		}
		seen[key] = cmp.Or(seen[key], l.number)
	}
	return err
}
