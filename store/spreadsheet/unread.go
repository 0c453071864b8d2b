package spreadsheet

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// Filled returns the columns in which some row has a value.
func Filled(rows []Row) (columns []int) {
	var filled []bool
	for _, row := range rows {
		filled = append(filled, make([]bool, max(len(row.Cells)-len(filled), 0))...)
		for at, cell := range row.Cells {
			filled[at] = filled[at] || cell != ""
		}
	}
	for at, yes := range filled {
		if yes {
			columns = append(columns, at)
		}
	}
	return columns
}

// ColumnName returns the heading of a column, or its number if it has none.
func ColumnName(head Row, at int) string {
	return cmp.Or(fmt.Sprintf("%.100s", head.Cell(at)), fmt.Sprint("no. ", at+1))
}

var totalLabel = regexp.MustCompile(`^(?i:(?:grand |sub-?)?totals?|sum|summe|gesamt|gesamtsumme|average|durchschnitt):?$`)

// IsTotal reports whether a cell is the label of a row of sums.
func IsTotal(cell string) bool { return totalLabel.MatchString(cell) }

// maxNamed is how many unread rows are quoted.
const maxNamed = 20

// UnreadRows returns warnings for rows that an import skips.
func UnreadRows(rows []Row) (warnings []string) {
	for _, row := range rows[:min(len(rows), maxNamed)] {
		text := strings.Join(strings.Fields(strings.Join(row.Cells, " ")), " ")
		warnings = append(warnings, fmt.Sprintf("row %d is not read: %.80q", row.Number, text))
	}
	if more := len(rows) - maxNamed; more > 0 {
		warnings = append(warnings, fmt.Sprintf("%d more such rows are not read, up to row %d", more, rows[len(rows)-1].Number))
	}
	return warnings
}

// OtherSheets returns warnings for the sheets that have rows, besides the one that is imported.
func OtherSheets(tables []Table, imported string) (warnings []string) {
	for _, t := range tables {
		if t.Sheet != imported && len(t.Rows) > 0 {
			warnings = append(warnings, fmt.Sprintf("the sheet %q is not read, only %q", t.Sheet, imported))
		}
	}
	return warnings
}
