package usage

import (
	"context"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// maxRows are in a workbook. It is made before its first octet can be sent.
const maxRows = 100_000

// WorkbookType is the media type of .xlsx files.
const WorkbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

// workbook is an export for spreadsheets. It begins with the rows, and next reads those that follow, until there are none.
func (h exporter) workbook(
	ctx context.Context, what form, rows []store.XDR, next func() ([]store.XDR, error),
) (*huma.StreamResponse, error) {
	done, busy := h.turns.Workbooks.Wait(ctx)
	if busy != nil {
		return nil, busy
	}
	defer done()
	book, err := spreadsheet.NewWorkbook()
	if err != nil {
		return nil, fmt.Errorf("create a workbook: %w", err)
	}
	view := XDRFor(auth.CallerOf(ctx))
	err = book.Add(what.columns)
	for n := 0; err == nil && len(rows) > 0; {
		if n += len(rows); n > maxRows {
			err = problem.New(http.StatusUnprocessableEntity,
				"format xlsx: there are more than %d records; export a shorter period, or use CSV", maxRows)
		}
		for i := 0; err == nil && i < len(rows); i++ {
			err = book.Add(what.row(view(rows[i])))
		}
		if err == nil {
			rows, err = next()
		}
	}
	if err != nil {
		_ = book.Close() // the first error says more
		return nil, err
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer book.Close()
		hc.SetHeader("Cache-Control", "no-store")
		hc.SetHeader("Content-Type", WorkbookType)
		if _, err := book.WriteTo(hc.BodyWriter()); err != nil && ctx.Err() == nil {
			h.logger.Error("export failed", "who", auth.CallerOf(ctx).Name, "error", err)
			panic(http.ErrAbortHandler) // as in export
		}
	}}, nil
}
