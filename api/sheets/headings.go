package sheets

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// newPlan finds the table whose headings match the kind best, and reads its rows.
func (k Kind) newPlan(
	tables []spreadsheet.Table, days spreadsheet.DayOrder, options UserOptions, country telephone.Country,
) (*plan, error) {
	var best *plan
	var table spreadsheet.Table
	bestScore, head := 0, 0
	for _, t := range tables {
		for i, row := range t.Rows[:min(len(t.Rows), maxTitleRows)] {
			if p, score := k.matchHeadings(row); score > bestScore {
				best, table, head, bestScore = p, t, i, score
			}
		}
	}
	if best == nil {
		key := strconv.Quote(k.columns[0].heading)
		if slices.Contains(k.columns, idColumn) {
			key += " or id"
		}
		return nil, fmt.Errorf("no heading row with a column %s found. The columns are: %s", key, k.headings())
	}
	best.options, best.remarks, best.country = options, remarks{}, country
	if err := best.checkOptions(); err != nil {
		return nil, err
	}
	if n := len(table.Rows) - head - 1; n > maxRows {
		return nil, fmt.Errorf("the file has %d lines; the limit is %d", n, maxRows)
	}
	best.warnings = spreadsheet.OtherSheets(tables, table.Sheet)
	best.add(table, head, days)
	if len(best.steps) > maxRows {
		return nil, fmt.Errorf("the file has more than %d numbers with its blocks; import it in parts", maxRows)
	}
	return best, nil
}

func (k Kind) headings() string {
	var all []string
	for _, c := range k.columns {
		all = append(all, c.heading)
	}
	return strings.Join(all, ", ")
}

// matchHeadings finds the columns that a row names. The score is 0 if it is not a heading row.
func (k Kind) matchHeadings(row spreadsheet.Row) (p *plan, score int) {
	p = &plan{kind: k, columns: slices.Repeat([]int{-1}, len(k.columns))}
	hasKey, byKind := false, -1
	for at := range row.Cells {
		name := compact(problem.Excerpt(row.Cell(at)))
		i := slices.IndexFunc(k.columns, func(c column) bool { return c.matches(name) })
		switch {
		case i >= 0 && p.columns[i] < 0:
			p.columns[i] = at
			hasKey = hasKey || i == 0 || k.columns[i].heading == "id"
			score += 2
		case byKind < 0 && (name == compact(k.singular) || name == compact(k.singular+k.columns[0].heading)):
			byKind = at
		}
	}
	if p.columns[0] < 0 && byKind >= 0 { // "Customer" for the name of a customer; it may as well be a title
		p.columns[0], hasKey = byKind, true
		score++
	}
	if !hasKey {
		return k.matchLayouts(row)
	}
	return p, score
}

// matchLayouts is matchHeadings for the files of other products. They score as one column does, and so more than a title.
func (k Kind) matchLayouts(row spreadsheet.Row) (p *plan, score int) {
	for _, l := range k.layouts {
		if f := l.match(row); f != nil {
			return &plan{kind: k, columns: slices.Repeat([]int{-1}, len(k.columns)), foreign: f}, 2
		}
	}
	return nil, 0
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
		used = p.foreign.columns()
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
		cells, err := p.cellsOf(row)
		if cells == nil {
			continue
		}
		l := Row{number: row.Number, nameHeading: p.kind.columns[0].heading, cells: cells, source: row}
		if len(l.cells) == 0 || slices.Equal(row.Cells, head.Cells) || p.isTotal(l) { // a note, or the headings of a further page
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
func (p *plan) cellsOf(row spreadsheet.Row) (map[string]string, error) {
	if p.foreign != nil {
		return p.foreignCells(row)
	}
	cells := map[string]string{}
	for i, c := range p.kind.columns {
		if cell := spreadsheet.Unescape(row.Cell(p.columns[i])); cell != "" {
			cells[c.heading] = cell
		}
	}
	return cells, nil
}

// isTotal reports whether a row holds sums. "Total" may be a name too, so the row must also leave all its reference columns empty.
func (p *plan) isTotal(l Row) bool {
	if !spreadsheet.IsTotal(l.IDOrName()) {
		return false
	}
	if p.foreign != nil { // its names are digits
		return true
	}
	references := p.columnsOf(referenceCell)
	return len(references) > 0 && !slices.ContainsFunc(references, func(at int) bool { return l.source.Cell(at) != "" })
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
