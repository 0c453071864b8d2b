package spreadsheet

import (
	"fmt"
	"strconv"
	"strings"
)

// ParseMappings reads texts of the form FIELD=COLUMN, and returns the columns by field.
func ParseMappings(texts []string) (map[string]string, error) {
	columns := map[string]string{}
	for _, text := range texts {
		field, column, ok := strings.Cut(text, "=")
		if !ok {
			return nil, fmt.Errorf("column %.80q: write FIELD=COLUMN, such as name=3", text)
		}
		columns[field] = column
	}
	return columns, nil
}

// ColumnNumbered returns the index of a column that is given by its number, which counts from 1.
func ColumnNumbered(name string) (at int, ok bool) {
	n, err := strconv.Atoi(strings.TrimSpace(name))
	return n - 1, err == nil && n > 0
}

// ColumnNamed returns the index of a column that is given by its number, or by its heading in any letter case.
func ColumnNamed(head Row, name string) (int, error) {
	if at, ok := ColumnNumbered(name); ok {
		return at, nil
	}
	heading := strings.Join(strings.Fields(name), " ")
	for at := range head.Cells {
		if strings.EqualFold(head.Cell(at), heading) {
			return at, nil
		}
	}
	return 0, fmt.Errorf("row %d has no column named %.80q", head.Number, name)
}
