package pricing

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// priceLists imports uploaded price lists into tariffs.
type priceLists struct {
	store interface {
		lookup.Store
		store.Tariffs
	}
	database *backend.Database
	workers  *isolate.Workers
	country  telephone.Country
	now      func() time.Time
}

type priceListRequest struct {
	InTariff
	DryRun     bool   `query:"dryRun" doc:"Only report the changes and the refused rows"`
	Expect     string `query:"expect" maxLength:"64" doc:"The digest of a dry run. The import fails with 409 if it would make other changes"`
	Service    string `query:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" default:"outgoing"`
	Replace    bool   `query:"replace" doc:"Remove the service's prefixes that the list leaves out, except blocked ones"`
	SkipUnread bool   `query:"skipUnread" doc:"Import the list although rows are refused. Not with replace"`

	From         time.Time `query:"from" doc:"When all prices begin. Default: the list's dates, or else now"`
	Zone         string    `query:"zone" maxLength:"64" doc:"Time zone of the list's dates. Default: UTC"`
	Days         string    `query:"days" enum:"day-first,month-first" doc:"Order in dates such as 03/04/2027. Default: inferred"`
	Sheet        string    `query:"sheet" maxLength:"255" doc:"Name of the worksheet. Default: the first that has prices"`
	Unit         string    `query:"unit" maxLength:"64" doc:"Unit of the prices, such as cents/min. Default: taken from their heading"`
	CountryCode  string    `query:"countryCode" maxLength:"4" doc:"Precedes the prefixes of a list without country codes" example:"1"`
	First        int       `query:"first" minimum:"0" maximum:"86400" doc:"First billing interval in seconds; overrides the list"`
	Next         int       `query:"next" minimum:"0" maximum:"86400" doc:"Each further billing interval in seconds; overrides the list"`
	Column       []string  `query:"column,explode" maxItems:"32" doc:"FIELD=COLUMN maps a field to a column's heading or number"`
	IgnoreColumn []string  `query:"ignoreColumn,explode" maxItems:"256" doc:"Heading or number of a column to ignore"`
}

func (in *priceListRequest) options() (rateimport.Options, error) {
	columns, err := spreadsheet.ParseMappings(in.Column)
	if err != nil {
		return rateimport.Options{}, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	return rateimport.Options{Service: in.Service, Replace: in.Replace, From: in.From.UTC(), First: in.First, Next: in.Next,
		Zone: in.Zone, Days: in.Days, Sheet: in.Sheet, Unit: in.Unit, Columns: columns, Ignore: in.IgnoreColumn,
		CountryCode: in.CountryCode}, nil
}

func (h priceLists) importRates(ctx context.Context, in *priceListRequest) (*rest.Reply[v1.RateImport], error) {
	t, err := backend.Query(ctx, h.database, func(ctx context.Context) (store.Tariff, error) {
		return lookup.Tariff(ctx, h.store, in.Tariff)
	})
	if err != nil {
		return nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	plan, err := h.plan(ctx, t, in)
	if err != nil {
		return nil, err
	}
	rates, err := h.rates(t, plan) // a dry run too must find the rates that would be refused
	if err != nil {
		return nil, err
	}
	report := plan.Report()
	switch {
	case in.DryRun:
		rest.SkipAudit(ctx)
	case len(plan.Unread) > 0 && (!in.SkipUnread || in.Replace):
		first := plan.Unread[0]
		return nil, problem.New(http.StatusUnprocessableEntity, "%d rows cannot be read, so the tariff is unchanged; row %d, %q: %s",
			len(plan.Unread), first.Row, problem.Excerpt(first.Value), first.Why)
	case in.Expect != "" && in.Expect != report.Digest:
		return nil, problem.New(http.StatusConflict, "the tariff or the file has changed since the preview; preview the import again")
	default:
		err = h.database.Do(ctx, func(ctx context.Context) error { return h.store.PutRates(ctx, rates) })
	}
	return &rest.Reply[v1.RateImport]{Body: report}, err
}

// plan reads the uploaded list, and compares it with the tariff.
func (h priceLists) plan(ctx context.Context, t store.Tariff, in *priceListRequest) (*rateimport.Plan, error) {
	options, err := in.options()
	if err != nil {
		return nil, err
	}
	list, err := rest.ParseFile(ctx, h.workers, rateimport.Parser, rateimport.Upload{Options: options, Currency: t.Currency},
		rest.Uploaded(ctx))
	if err != nil {
		return nil, err
	}
	had, err := h.currentRates(ctx, t)
	if err != nil {
		return nil, err
	}
	plan, err := options.Compare(list, had, h.now())
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	if len(plan.Changes) > v1.MaxBatchRates {
		return nil, problem.New(http.StatusUnprocessableEntity, "the list changes %d rates, and the limit is %d; import it in parts",
			len(plan.Changes), v1.MaxBatchRates)
	}
	return plan, nil
}

// currentRates leaves out the tariff's history, which grows with each import.
func (h priceLists) currentRates(ctx context.Context, t store.Tariff) ([]v1.Rate, error) {
	const pageSize = 10_000
	var rates []v1.Rate
	filter, view := store.RateFilter{CurrentAt: h.now()}, RateView(t.Currency)
	for last := (store.Rate{TariffID: t.ID}); ; {
		page, err := backend.Query(ctx, h.database, func(ctx context.Context) ([]store.Rate, error) {
			return h.store.FindRates(ctx, filter, last, pageSize)
		})
		for _, last = range page {
			rates = append(rates, view(last))
		}
		if err != nil || len(page) < pageSize {
			return rates, err
		}
	}
}

// rates validates the changes of a plan, and converts them for the store.
func (h priceLists) rates(t store.Tariff, plan *rateimport.Plan) ([]store.Rate, error) {
	rates, now := make([]store.Rate, len(plan.Changes)), h.now()
	for i, c := range plan.Changes {
		r, err := wholeRate(h.country, h.now(), t, plan.Rate(c))
		if err != nil {
			p, _ := backend.AsProblem(err)
			return nil, problem.New(p.GetStatus(), "prefix %s: %s", c.Prefix, p)
		}
		if r.From.IsZero() {
			r.From = now
		}
		rates[i] = r
	}
	return rates, nil
}
