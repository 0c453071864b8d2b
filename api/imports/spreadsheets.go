package imports

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sheets"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

type sheetResource struct {
	database *backend.Database
	workers  *isolate.Workers
	logger   hclog.Logger
}

// Register registers an export and an import for each kind of spreadsheet.
func Register(s *rest.Server) {
	h := sheetResource{database: s.Database, workers: s.Workers, logger: s.Logger}
	schemas := s.Huma.OpenAPI().Components.Schemas
	for _, r := range spreadsheetKinds(s) {
		name, plural := r.kind.Name, strings.ReplaceAll(r.kind.Name, "-", " ")
		target := spreadsheetBackend{db: s.Store, cluster: references.ClusterOf(s), drafts: drafts.New(s), resource: r}
		importer := sheets.Importer{Kind: r.kind, Target: target, Country: s.Country, Problem: backend.AsProblem,
			Create: sheets.SchemaOf(schemas, r.create.body), Update: sheets.SchemaOf(schemas, r.update.body),
			Realm: s.Realm, NewPassword: sipusers.GeneratePassword}
		rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/spreadsheets/" + name, ID: "export-" + name, Tag: "Spreadsheets",
			Summary: "Export " + plural + " to a spreadsheet", Doc: "The file can be edited and imported again.",
			Access: r.exportAccess, Streaming: true, Export: true, Asks: true}, h.exportSheet(r.kind, target))
		rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/spreadsheets/" + name, ID: "import-" + name, Tag: "Spreadsheets",
			Summary: "Import " + plural + " from a spreadsheet",
			Doc: "Takes XLSX or CSV with a heading row. " +
				"A line updates the matching object with the columns that the file has, or creates a new one. " +
				"An empty cell changes nothing, and - clears a value. All lines are applied, or none.",
			Access: r.importAccess, File: sheets.MaxFileSize, Streaming: true, Asks: true,
			Errors: []int{http.StatusConflict, http.StatusTooManyRequests}}, h.importSheet(importer))
	}
}

type exportRequest struct {
	rest.Tenant
	Format string `query:"format" enum:"csv,xlsx" default:"csv"`
	Raw    bool   `query:"raw" doc:"CSV: do not escape text that looks like a formula, a number or a date with an apostrophe"`
}

func (h sheetResource) exportSheet(
	kind sheets.Kind, all spreadsheetBackend,
) func(context.Context, *exportRequest) (*huma.StreamResponse, error) {
	return func(ctx context.Context, in *exportRequest) (*huma.StreamResponse, error) {
		source := all
		source.customer = in.Customer
		export, err := backend.Query(ctx, h.database, func(ctx context.Context) (*sheets.Export, error) {
			return sheets.NewExport(ctx, kind, source)
		})
		if err != nil {
			return nil, err
		}
		return &huma.StreamResponse{Body: func(hc huma.Context) {
			hc.SetHeader("Cache-Control", "no-store")
			hc.SetHeader("Content-Disposition", fmt.Sprintf("attachment; filename=%s.%s", kind.Name, in.Format))
			var err error
			if in.Format == "xlsx" {
				hc.SetHeader("Content-Type", usage.WorkbookType)
				err = export.WriteXLSX(ctx, hc.BodyWriter())
			} else {
				hc.SetHeader("Content-Type", "text/csv; charset=utf-8; header=present")
				err = export.WriteCSV(ctx, hc.BodyWriter(), in.Raw)
			}
			if err != nil && ctx.Err() == nil {
				h.logger.Error("export failed", "kind", kind.Name, "who", auth.CallerOf(ctx).Name, "error", err)
				panic(http.ErrAbortHandler) // breaks the connection, so that the client does not take the file for complete
			}
		}}, nil
	}
}

type importRequest struct {
	DryRun   bool   `query:"dryRun" doc:"Only report what each line would do"`
	Sheet    string `query:"sheet" maxLength:"255" doc:"Name of the worksheet. Default: the first that has the columns"`
	Encoding string `query:"encoding" maxLength:"64" doc:"Character encoding of a CSV file that is not Unicode" example:"windows-1252"`
	Days     string `query:"days" enum:"day-first,month-first" doc:"Order in dates such as 03/04/2027. Default: inferred"`
	Account  string `query:"account" maxLength:"255" doc:"Only SIP users: the account of lines that name none, as those of other systems"`
	Prefix   string `query:"prefix" maxLength:"64" pattern:"^[A-Za-z0-9._-]*$" doc:"Only SIP users: text before each user name"`

	Customer string `query:"customer" maxLength:"255" doc:"Only contacts: the customer of lines that name none. Default: that of the token"`

	HashRealm    string   `query:"hashRealm" maxLength:"253" doc:"Only SIP users: the realm of password hashes whose lines name none"`
	Column       []string `query:"column,explode" maxItems:"128" doc:"FIELD=COLUMN maps a field to a column's heading or number"`
	IgnoreColumn []string `query:"ignoreColumn,explode" maxItems:"256" doc:"Heading or number of a column to ignore"`
	NoHeadings   bool     `query:"noHeadings" doc:"The first row has values, and all columns are given by number"`
}

func (h sheetResource) importSheet(importer sheets.Importer) func(context.Context, *importRequest) (*rest.Reply[v1.Import], error) {
	return func(ctx context.Context, in *importRequest) (*rest.Reply[v1.Import], error) {
		if in.Customer != "" && importer.Kind.Name != sheets.Contacts.Name {
			return nil, problem.New(http.StatusUnprocessableEntity, "customer: only an import of contacts has one; leave it out")
		}
		columns, err := spreadsheet.ParseMappings(in.Column)
		if err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "%s", err)
		}
		tables, err := rest.ParseFile(ctx, h.workers, sheets.Parser, sheets.ParserOptions(in.Sheet, in.Encoding), rest.Uploaded(ctx))
		if err != nil {
			return nil, err
		}
		if in.DryRun {
			rest.SkipAudit(ctx)
		}
		own := importer
		own.Customer = in.Customer
		own.Users = sheets.UserOptions{Account: in.Account, Prefix: in.Prefix, HashRealm: in.HashRealm}
		own.Mapping = sheets.Mapping{Columns: columns, Ignore: in.IgnoreColumn, NoHeadings: in.NoHeadings}
		report, err := own.Import(ctx, tables, spreadsheet.DayOrder(in.Days), in.DryRun)
		return &rest.Reply[v1.Import]{Body: report}, err
	}
}
