package usage

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/billing/report"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Monthly selects the month of a report.
type Monthly struct {
	Month string `query:"month" maxLength:"16" doc:"Default: the current month" example:"2026-03"`
	Zone  string `query:"zone" maxLength:"64" default:"UTC" doc:"Time zone in which months begin and end" example:"Europe/Berlin"`
}

func (in Monthly) month(now time.Time) (report.Month, error) {
	zone, err := ZoneIn(in.Zone)
	if err != nil {
		return report.Month{}, err
	}
	if in.Month == "" {
		return report.MonthOf(now, zone), nil
	}
	m, err := report.ParseMonth(in.Month, zone)
	if err != nil {
		return m, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	return m, nil
}

// ZoneIn finds the time zone that a query names.
func ZoneIn(name string) (*time.Location, error) {
	zone, err := week.Zone(name)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "unknown time zone %q; write one such as Europe/Berlin", name)
	}
	return zone, nil
}

// ReportFile selects the format of a report's export.
type ReportFile struct {
	Format string `query:"format" enum:"csv,xlsx" default:"csv" doc:"xlsx: a workbook with text cells only"`
}

// Send answers with a table whose first row has the names of the columns.
func (f ReportFile) Send(rows [][]string) (*huma.StreamResponse, error) {
	if f.Format == "xlsx" && len(rows)-1 > maxRows {
		return nil, problem.New(http.StatusUnprocessableEntity, "format xlsx: there are more than %d rows; use CSV", maxRows)
	}
	write, contentType := writeCSV, "text/csv; charset=utf-8; header=present"
	if f.Format == "xlsx" {
		write, contentType = writeWorkbook, WorkbookType
	}
	var file bytes.Buffer
	if err := write(&file, rows); err != nil {
		return nil, fmt.Errorf("write the report: %w", err)
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		hc.SetHeader("Cache-Control", "no-store")
		hc.SetHeader("Content-Type", contentType)
		_, _ = file.WriteTo(hc.BodyWriter()) // fails only if the client has gone
	}}, nil
}

func writeCSV(w io.Writer, rows [][]string) error {
	for _, row := range rows {
		for i, cell := range row {
			row[i] = spreadsheet.Guarded(cell)
		}
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func writeWorkbook(w io.Writer, rows [][]string) (err error) {
	book, err := spreadsheet.NewWorkbook()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	for _, row := range rows {
		if err := book.Add(row); err != nil {
			return err
		}
	}
	_, err = book.WriteTo(w)
	return err
}
