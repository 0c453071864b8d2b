package sheets

import (
	"context"
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Namer looks up names, which spreadsheets show in place of ids.
type Namer interface {
	Names(ctx context.Context, ids []string) (map[string]string, error)
}

// Source supplies the objects of an export.
type Source interface {
	Namer
	// List returns the API's views of the objects after a cursor, and the next cursor. The first and the last cursor are empty.
	List(ctx context.Context, after string) (views []any, next string, err error)
}

// Export writes all objects of a kind, page by page. It can be written once.
type Export struct {
	source  Source
	columns []column // without the write-only ones
	page    []any
	next    string
}

// NewExport reads the first page, so that the caller learns of an error before it starts its response.
func NewExport(ctx context.Context, kind Kind, source Source) (e *Export, err error) {
	e = &Export{source: source}
	for _, c := range kind.columns {
		if c.view != "" {
			e.columns = append(e.columns, c)
		}
	}
	e.page, e.next, err = source.List(ctx, "")
	return e, err
}

// WriteXLSX writes a workbook.
func (e *Export) WriteXLSX(ctx context.Context, w io.Writer) (err error) {
	book, err := spreadsheet.NewWorkbook()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	if err := e.write(ctx, book.Add); err != nil {
		return err
	}
	_, err = book.WriteTo(w)
	return err
}

// WriteCSV writes CSV (RFC 4180). Unless raw is set, text that a spreadsheet program would take for a formula, a number or a date
// gets a leading apostrophe.
func (e *Export) WriteCSV(ctx context.Context, w io.Writer, raw bool) error {
	rows := csv.NewWriter(w)
	err := e.write(ctx, func(row []string) error {
		if !raw {
			for i := range row {
				row[i] = spreadsheet.Escape(row[i])
			}
		}
		return rows.Write(row)
	})
	rows.Flush()
	return errors.Join(err, rows.Error())
}

func (e *Export) write(ctx context.Context, addRow func([]string) error) (err error) {
	var headings []string
	for _, c := range e.columns {
		headings = append(headings, c.heading)
	}
	if err := addRow(headings); err != nil {
		return err
	}
	for {
		if err := e.writePage(ctx, addRow); err != nil || e.next == "" {
			return err
		}
		if e.page, e.next, err = e.source.List(ctx, e.next); err != nil {
			return err
		}
	}
}

func (e *Export) writePage(ctx context.Context, addRow func([]string) error) error {
	rows := make([][]string, len(e.page))
	references := map[string][]*string{} // cells, by the id that they hold
	for i, view := range e.page {
		fields := objectOf(view)
		rows[i] = make([]string, len(e.columns))
		for at, c := range e.columns {
			cell := &rows[i][at]
			if *cell = c.form.format(fields.at(c.view)); c.form == referenceCell && *cell != "" {
				references[*cell] = append(references[*cell], cell)
			}
		}
	}
	if len(references) > 0 {
		names, err := e.source.Names(ctx, slices.Collect(maps.Keys(references)))
		if err != nil {
			return err
		}
		for id, cells := range references {
			for _, cell := range cells {
				*cell = names[id]
			}
		}
	}
	for _, row := range rows {
		if err := addRow(row); err != nil {
			return err
		}
	}
	return nil
}
