package spreadsheet

import (
	"cmp"
	"errors"
	"fmt"
)

// MaxSize is the largest file in bytes: far more than the largest price lists, which have some 100,000 rows.
const MaxSize = 128 << 20

// Limits that no caller changes.
const (
	maxRowNumber = 1 << 21   // counts empty rows too; twice what a spreadsheet program has
	maxRowText   = 128 << 10 // bytes of a CSV record, or of a workbook's cell
	maxParts     = 10_000    // files in a workbook's archive
	maxSheets    = 1000
	maxStyles    = 1 << 16 // as in Excel
)

// Limits bound the time and memory that [Read] takes. A zero field has its default, which suits the largest price lists.
type Limits struct {
	Rows     int // of one table that are not empty; 2,000,000
	Columns  int // up to the last cell of a row that is not empty; 1,024
	Cells    int // of all tables, with the empty cells between the others; 20,000,000
	Unpacked int // bytes of a workbook's XML; 1 GiB
	Text     int // bytes in all cells; 512 MiB
}

func (l Limits) orDefaults() Limits {
	return Limits{Rows: cmp.Or(l.Rows, 2_000_000), Columns: cmp.Or(l.Columns, 1024), Cells: cmp.Or(l.Cells, 20_000_000),
		Unpacked: cmp.Or(l.Unpacked, 1<<30), Text: cmp.Or(l.Text, 512<<20)}
}

// ErrLimit is wrapped by the errors that refuse a file for its size.
var ErrLimit = errors.New("over the limit")

func overLimit(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrLimit, fmt.Sprintf(format, args...))
}

// budget counts what the reading of one file has used of its limits.
type budget struct {
	Limits
	cells, text, xml int
}

// keepRow counts a row that is added to a table which has some rows already.
func (b *budget) keepRow(number, has int, cells []string) error {
	text := 0
	for _, cell := range cells {
		text += len(cell) // thousands of cells can refer to one long shared string
	}
	switch {
	case has >= b.Rows:
		return overLimit("there are more than %d rows; import the file in parts", b.Rows)
	case len(cells) > b.Columns:
		return b.tooWide(number)
	}
	return b.keepCells(len(cells), text)
}

func (b *budget) keepCells(cells, text int) error {
	b.cells, b.text = b.cells+cells, b.text+text
	switch {
	case b.cells > b.Cells:
		return overLimit("there are more than %d cells; remove columns and sheets, or import the file in parts", b.Cells)
	case b.text > b.Text:
		return overLimit("the cells have more than %d MiB of text; import the file in parts", b.Text>>20)
	}
	return nil
}

func (b *budget) tooWide(row int) error {
	return overLimit("row %d has more than %d columns; remove the cells to the right of the table", row, b.Columns)
}

// unpack counts a part of a workbook before it is unpacked. Package zip fails on a part that is larger than it claims.
func (b *budget) unpack(size uint64) error {
	if size > uint64(b.Unpacked-b.xml) {
		return overLimit("the workbook unpacks to more than %d MiB; remove empty rows and other sheets, or save it as CSV", b.Unpacked>>20)
	}
	b.xml += int(size)
	return nil
}

func tooLong() error {
	return overLimit("there are more than %d rows, counting empty ones; remove those", maxRowNumber)
}
