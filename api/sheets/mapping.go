package sheets

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Mapping says how to read a file whose headings are not those of an export. A column is given by its heading or its number.
type Mapping struct {
	Columns map[string]string // by the heading that the field has in an export
	Ignore  []string
	// NoHeadings is set if the first row has values.
	NoHeadings bool
}

// columnsFor returns the file's column for each of the kind's. It is empty for those that are not mapped.
func (m Mapping) columnsFor(k Kind) ([]string, error) {
	names := make([]string, len(k.columns))
	for _, field := range slices.Sorted(maps.Keys(m.Columns)) {
		i, _ := k.columnFor(compact(field))
		switch {
		case i < 0:
			return nil, fmt.Errorf("there is no field %.80q; there are %s", field, k.headings())
		case names[i] != "" || strings.TrimSpace(m.Columns[field]) == "":
			return nil, fmt.Errorf("give the field %s one column, by its heading or number", k.columns[i].heading)
		}
		names[i] = m.Columns[field]
	}
	if m.NoHeadings && !k.hasNumberedKey(names) {
		return nil, fmt.Errorf("a file without headings needs the numbers of its columns (--column %s=1)", k.columns[0].heading)
	}
	return names, nil
}

// hasNumberedKey reports whether a column that identifies objects is given by its number. Any row may then pass for the headings.
func (k Kind) hasNumberedKey(names []string) bool {
	for i, name := range names {
		if _, numbered := spreadsheet.ColumnNumbered(name); numbered && k.isKey(i) {
			return true
		}
	}
	return false
}

// locate finds the columns of columnsFor in a table of some width, with -1 for those that are not mapped. It also returns the heading
// row without the ignored headings.
func (m Mapping) locate(names []string, head spreadsheet.Row, width int) (columns []int, rest spreadsheet.Row, err error) {
	columns, rest = slices.Repeat([]int{-1}, len(names)), head
	rest.Cells = slices.Clone(head.Cells)
	for i, name := range slices.Concat(names, m.Ignore) {
		if name == "" {
			continue
		}
		switch at, err := spreadsheet.ColumnNamed(head, name); {
		case err != nil:
			return nil, rest, err
		case at >= width:
			return nil, rest, fmt.Errorf("there is no column %d; the file has %d", at+1, width)
		case i < len(names):
			columns[i] = at
		case at < len(rest.Cells):
			rest.Cells[at] = ""
		}
	}
	return columns, rest, nil
}

func widthOf(t spreadsheet.Table) (width int) {
	for _, row := range t.Rows {
		width = max(width, len(row.Cells))
	}
	return width
}

// withNumberedHeadings puts a heading row above a table that has none.
func withNumberedHeadings(t spreadsheet.Table) spreadsheet.Table {
	var head spreadsheet.Row
	for at := range widthOf(t) {
		head.Cells = append(head.Cells, spreadsheet.ColumnName(spreadsheet.Row{}, at))
	}
	t.Rows = append([]spreadsheet.Row{head}, t.Rows...)
	return t
}
