package spreadsheet

import (
	"errors"
	"fmt"
	"io"

	"github.com/xuri/excelize/v2"
)

// Workbook is a workbook under way, in which every cell is text. It keeps its rows in a temporary file.
type Workbook struct {
	book *excelize.File
	rows *excelize.StreamWriter
	text int // the style of text
	n    int
}

// NewWorkbook begins one. Call Close.
func NewWorkbook() (w *Workbook, err error) {
	w = &Workbook{book: excelize.NewFile()}
	if w.rows, err = w.book.NewStreamWriter("Sheet1"); err == nil { // which a new book has
		w.text, err = w.book.NewStyle(&excelize.Style{NumFmt: 49}) // "@": what is typed over a cell is text too
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("begin the sheet: %w", err), w.book.Close())
	}
	return w, nil
}

// Add adds a row. The first has the names of the columns.
func (w *Workbook) Add(row []string) error {
	w.n++
	if w.n == 1 {
		if err := w.dress(len(row)); err != nil {
			return fmt.Errorf("begin the sheet: %w", err)
		}
	}
	cells := make([]any, len(row))
	for i, cell := range row {
		if cell != "" {
			cells[i] = excelize.Cell{StyleID: w.text, Value: cell}
		}
	}
	if err := w.rows.SetRow(fmt.Sprintf("A%d", w.n), cells); err != nil {
		return fmt.Errorf("write row %d: %w", w.n, err)
	}
	return nil
}

// dress keeps the names of the columns in sight, and makes those wide enough for a time.
func (w *Workbook) dress(columns int) error {
	if err := w.rows.SetColStyle(1, columns, w.text); err != nil {
		return err
	}
	if err := w.rows.SetColWidth(1, columns, 20); err != nil {
		return err
	}
	return w.rows.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"})
}

// WriteTo writes the whole workbook.
func (w *Workbook) WriteTo(to io.Writer) (int64, error) {
	if err := w.rows.Flush(); err != nil {
		return 0, fmt.Errorf("end the sheet: %w", err)
	}
	return w.book.WriteTo(to)
}

// Close removes the temporary file.
func (w *Workbook) Close() error { return w.book.Close() }
