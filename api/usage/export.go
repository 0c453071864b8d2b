package usage

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Export has the format options of an export.
type Export struct {
	Format string `query:"format" enum:"csv,jsonl,xlsx" default:"csv" doc:"xlsx: a workbook of up to 100,000 records, with text cells only"`
	After  string `query:"after" maxLength:"64" doc:"Resume after this id"`
	Raw    bool   `query:"raw" doc:"CSV: do not escape text. By default, text that a spreadsheet would run as a formula gets a leading apostrophe"`
	ExtraColumns
}

// form selects the exported content of a usage record.
type form struct {
	columns []string
	row     func(v1.XDR) []string
	object  func(v1.XDR) any
}

func (h xdrResource) exportXDRs(ctx context.Context, in *struct {
	Ordered
	Export
}) (*huma.StreamResponse, error) {
	return h.exporter.export(ctx, in.Usage, in.Export, h.list(in.Ordered), form{CSVColumns(), csvRow, in.record})
}

func (h xdrResource) exportCorrections(ctx context.Context, in *struct {
	Usage
	Export
}) (*huma.StreamResponse, error) {
	return h.exporter.export(ctx, in.Usage, in.Export, h.store.NewCorrections, form{CorrectionColumns(), correctionRow, in.correction})
}

// exporter writes usage records as CSV or XLSX.
type exporter struct {
	store    lookup.Store
	database *backend.Database
	logger   hclog.Logger
	turns    rest.Turns
}

func newExporter(s *rest.Server) exporter {
	return exporter{store: s.Store, database: s.Database, logger: s.Logger, turns: s.Turns}
}

func (h exporter) export(ctx context.Context, usage Usage, how Export, list listing, what form) (*huma.StreamResponse, error) {
	what, err := how.extend(what, auth.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	var scope store.Scope
	var f store.XDRFilter
	page := store.Page{After: how.After, Limit: rest.MaxPage}
	// The first page is read before the answer begins, so that an error has a status.
	rows, err := backend.Query(ctx, h.database, func(ctx context.Context) (rows []store.XDR, err error) {
		if scope, f, err = usageFilter(ctx, h.store, usage); err != nil {
			return nil, err
		}
		return list(ctx, scope, f, page)
	})
	if err != nil {
		return nil, err
	}
	if how.Format == "xlsx" {
		return h.workbook(ctx, what, rows, func() ([]store.XDR, error) {
			if len(rows) < page.Limit {
				return nil, nil
			}
			page.After = string(rows[len(rows)-1].ID)
			rows, err = list(ctx, scope, f, page)
			return rows, err
		})
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		w := begin(hc, how, what)
		w.view = XDRFor(auth.CallerOf(ctx))
		err := w.write(rows)
		for err == nil && len(rows) == page.Limit {
			page.After = string(rows[len(rows)-1].ID)
			if rows, err = list(ctx, scope, f, page); err == nil {
				err = w.write(rows)
			}
		}
		if err != nil && ctx.Err() == nil {
			h.logger.Error("export failed", "who", auth.CallerOf(ctx).Name, "after", page.After, "error", err)
			panic(http.ErrAbortHandler) // abort, so that the export cannot pass for complete
		}
	}}, nil
}

// recordWriter writes RFC 4180, or JSON objects, each in its line.
type recordWriter struct {
	form
	csv  *csv.Writer // nil: JSON
	json *json.Encoder
	raw  bool // texts are not guarded
	view func(store.XDR) v1.XDR
}

// begin starts the response. A continued export does not repeat the header row.
func begin(hc huma.Context, how Export, what form) recordWriter {
	hc.SetHeader("Cache-Control", "no-store")
	if how.Format == "jsonl" {
		hc.SetHeader("Content-Type", "application/jsonl")
		return recordWriter{form: what, json: json.NewEncoder(hc.BodyWriter())}
	}
	hc.SetHeader("Content-Type", "text/csv; charset=utf-8; header=present")
	w := recordWriter{form: what, csv: csv.NewWriter(hc.BodyWriter()), raw: how.Raw}
	if how.After == "" {
		_ = w.csv.Write(what.columns) // the error comes back with Flush
	}
	return w
}

func (w recordWriter) write(rows []store.XDR) error {
	for _, x := range rows {
		if err := w.one(w.view(x)); err != nil {
			return fmt.Errorf("write the export: %w", err)
		}
	}
	if w.csv == nil {
		return nil
	}
	w.csv.Flush()
	return w.csv.Error()
}

func (w recordWriter) one(x v1.XDR) error {
	if w.csv == nil {
		return w.json.Encode(w.object(x))
	}
	row := w.row(x)
	if !w.raw {
		for i, cell := range row {
			row[i] = spreadsheet.Guarded(cell)
		}
	}
	return w.csv.Write(row)
}

// CSVColumns are the columns of csvRow. New ones belong in ExtraColumns.
func CSVColumns() []string {
	return []string{"id", "conference_id", "room_id", "room_name", "customer_id", "account_id", "call_id", "service",
		"caller", "called", "ingress_site", "ingress_node", "focus_site", "focus_node", "epoch",
		"started_at", "ended_at", "duration_seconds", "billed_seconds", "per_minute", "first_seconds", "next_seconds",
		"amount", "currency", "cause", "recorded_at", "quality",
		"inbound_mos", "inbound_worst_mos", "inbound_loss", "outbound_mos", "outbound_worst_mos", "outbound_loss",
		"provisional", "corrected_at", "corrected_ended_at", "corrected_duration_seconds", "corrected_billed_seconds", "corrected_amount",
		"corrected_cause",
		"connect", "free_seconds", "grace_seconds", "least", "most", "periods", "zone", "waited_seconds"}
}

func rfc3339(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

func csvRow(x v1.XDR) []string {
	row := []string{x.ID, x.ConferenceID, x.RoomID, x.RoomName, x.CustomerID, x.AccountID, x.CallID, x.Service,
		x.Caller, x.Called, x.Ingress.Site, x.Ingress.Node, x.Focus.Site, x.Focus.Node, strconv.FormatUint(x.Epoch, 10),
		rfc3339(x.StartedAt), rfc3339(x.EndedAt), strconv.FormatInt(x.DurationSeconds, 10), strconv.FormatInt(x.BilledSeconds, 10),
		x.Rate.PerMinute.String(), strconv.Itoa(x.Rate.FirstSeconds), strconv.Itoa(x.Rate.NextSeconds),
		x.Amount.String(), x.Currency, x.Cause, rfc3339(x.RecordedAt), string(x.Quality)}
	row = slices.Concat(row, scoreColumns(x.Inbound), scoreColumns(x.Outbound), []string{strconv.FormatBool(x.Provisional)})
	c := x.Correction
	if c.At.IsZero() {
		row = append(row, make([]string, 6)...)
	} else {
		row = append(row, rfc3339(c.At), rfc3339(c.EndedAt), strconv.FormatInt(c.DurationSeconds, 10), strconv.FormatInt(c.BilledSeconds, 10),
			c.Amount.String(), c.Cause)
	}
	return append(row, x.Rate.Connect.String(), strconv.Itoa(x.Rate.FreeSeconds), strconv.Itoa(x.Rate.GraceSeconds),
		x.Rate.Least.String(), x.Rate.Most.String(), periodsText(x.Rate.Periods), x.Rate.Zone, strconv.FormatInt(x.WaitedSeconds, 10))
}

// periodsText writes periods as conclave tariffs set-rate reads them, with "; " between them.
func periodsText(periods []v1.Period) string {
	var parts []string
	for _, p := range periods {
		parts = append(parts, p.When+"="+p.PerMinute.String())
	}
	return strings.Join(parts, "; ")
}

// scoreColumns are empty where nothing is known.
func scoreColumns(s v1.Score) []string {
	if s == (v1.Score{}) {
		return make([]string, 3)
	}
	text := func(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
	return []string{text(s.MOS), text(s.WorstMOS), text(s.Loss)}
}
