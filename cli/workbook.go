package cli

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/xuri/excelize/v2"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// exportWorkbook writes an export to a new file for spreadsheets.
func exportWorkbook(t task, q query, name string) (err error) {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("--file %s already exists: choose another name", name)
	} else if err != nil {
		return fmt.Errorf("--file: %w", err)
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = errors.Join(err, os.Remove(name)) // half a workbook cannot be opened
		}
	}()
	q.add("format", "csv")
	q.add("raw", "true")
	records, answer := io.Pipe()
	go func() { answer.CloseWithError(t.node.Stream(t, "/xdrs/export", q.Values, answer)) }()
	defer records.Close() // which ends the stream
	if err := writeWorkbook(f, records, excelize.TotalRows); err != nil {
		return err
	}
	return f.Sync()
}

// writeWorkbook makes a workbook of CSV, in which every cell is text, and refuses more rows than a sheet can
// have.
func writeWorkbook(w io.Writer, records io.Reader, most int) (err error) {
	book, err := spreadsheet.NewWorkbook()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	lines := csv.NewReader(records)
	lines.ReuseRecord = true
	for n := 1; ; n++ {
		line, err := lines.Read()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return fmt.Errorf("read the records: %w", err)
		}
		if n > most {
			return fmt.Errorf("there are more than the %d records that a sheet can hold: export a shorter period with --from and "+
				"--to, or use --format csv", most-1)
		}
		if err := book.Add(line); err != nil {
			return err
		}
	}
	_, err = book.WriteTo(w)
	return err
}
