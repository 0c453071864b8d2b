package pricing

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

type tariffResource struct {
	store interface {
		lookup.Store
		store.Tariffs
	}
	database *backend.Database
	country  telephone.Country
	now      func() time.Time
}

func registerTariffs(s *rest.Server) {
	lists := priceLists{store: s.Store, database: s.Database, workers: s.Workers, country: s.Country, now: s.Now}
	h := tariffResource{store: s.Store, database: s.Database, country: s.Country, now: s.Now}
	tariff := lookup.Finder(s.Store, lookup.Tariff)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/tariffs", ID: "list-tariffs", Tag: "Tariffs",
		Summary: "List tariffs", Access: auth.Operator}, h.listTariffs)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tariffs", ID: "add-tariff", Tag: "Tariffs",
		Summary: "Add a tariff", Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.addTariff)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/tariffs/{tariff}/waiting", ID: "set-tariff-waiting", Tag: "Tariffs",
		Summary: "Set whether guests pay while they wait for the moderator", Doc: "Active stays keep the old setting.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound}}, lookup.WithFound(tariff, h.setTariffWaiting))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/tariffs/{tariff}", ID: "get-tariff", Tag: "Tariffs",
		Summary: "Show a tariff", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, lookup.WithFound(tariff, h.getTariff))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/tariffs/{tariff}", ID: "edit-tariff", Tag: "Tariffs",
		Summary: "Rename a tariff", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		lookup.WithFound(tariff, h.editTariff))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/tariffs/{tariff}", ID: "remove-tariff", Tag: "Tariffs",
		Summary: "Remove a tariff",
		Doc:     "This fails while an account, product or carrier uses it. Past charges are kept, and it can be restored with its rates.",
		Access:  auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(tariff, h.removeTariff))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tariffs/{tariff}/restore", ID: "restore-tariff", Tag: "Tariffs",
		Summary: "Restore a removed tariff", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.restoreTariff)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/tariffs/{tariff}/rates", ID: "list-rates", Tag: "Tariffs",
		Summary: "List the rates of a tariff", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, lookup.WithFound(tariff, h.listRates))
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/tariffs/{tariff}/rates", ID: "put-rate", Tag: "Tariffs",
		Summary: "Set a rate",
		Doc: "A rate supersedes the previous one of the same service and prefix from its start time; earlier stays keep their price. " +
			"To replace a future rate, give the same start time again. Setting the rate that is in effect changes nothing.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(tariff, h.putRate))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tariffs/{tariff}/rates", ID: "put-rates", Tag: "Tariffs",
		Summary: "Set many rates at once", Doc: "All are set, or none. A rate without a start time begins now.",
		Access: auth.Operator, Status: http.StatusNoContent, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		lookup.WithFound(tariff, h.putRates))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tariffs/{tariff}/rates/batch", ID: "put-rate-batch", Tag: "Tariffs",
		Summary: "Upload a rate deck",
		Doc:     "The body has one rate in JSON per line, up to 250,000. All are set, or none. A rate without a start time begins now.",
		Access:  auth.Operator, File: maxRateBatch, Streaming: true, Asks: true, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		h.putRateBatch)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tariffs/{tariff}/rates/import", ID: "import-rates", Tag: "Tariffs",
		Summary: "Import a carrier's price list, or preview the import",
		Doc: "Takes XLSX or CSV with up to 250,000 prefixes. All changes are applied, or none. " +
			"Messages name the parameters as the flags of conclave tariffs import, such as --ignore-column for ignoreColumn.",
		Access: auth.Operator, File: rateimport.MaxFileSize, Streaming: true, Asks: true,
		Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, lists.importRates)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/tariffs/{tariff}/rates", ID: "delete-rate", Tag: "Tariffs",
		Summary: "Withdraw a future rate", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		lookup.WithFound(tariff, h.deleteRate))
}

// InTariff is a tariff in a path.
type InTariff struct {
	Tariff string `path:"tariff" maxLength:"255" doc:"Id or name"`
}

func (in InTariff) IDOrName() string { return in.Tariff }

func TariffView(t store.Tariff) v1.Tariff {
	v := v1.Tariff{ID: string(t.ID), Name: t.Name, Currency: t.Currency, Waiting: charged, RemovedAt: t.RemovedAt}
	if t.FreeWaiting {
		v.Waiting = free
	}
	return v
}

// The values of v1.Tariff.Waiting, which says whether waiting guests pay.
const free, charged = "free", "charged"

// RateView returns a function that converts rates, whose prices are in the given currency.
func RateView(currency string) func(store.Rate) v1.Rate {
	return func(r store.Rate) v1.Rate {
		v := v1.Rate{RateKey: v1.RateKey{Service: string(r.Service), Prefix: r.Prefix, From: r.From},
			Name: r.Name, State: string(r.State), PerMinute: r.PerMinute,
			FirstSeconds: int(r.First / time.Second), NextSeconds: int(r.Next / time.Second), Connect: r.Connect,
			FreeSeconds: int(r.Free / time.Second), GraceSeconds: int(r.Grace / time.Second), Least: r.Least, Most: r.Most, Zone: r.Zone,
			Currency: currency}
		for _, p := range r.Periods {
			v.Periods = append(v.Periods, v1.Period{When: p.When.String(), PerMinute: p.PerMinute})
		}
		return v
	}
}

// priceOf reads the price of a rate.
func priceOf(v v1.Rate) (store.Price, error) {
	p := store.Price{PerMinute: v.PerMinute, First: time.Duration(v.FirstSeconds) * time.Second,
		Next: time.Duration(v.NextSeconds) * time.Second, Connect: v.Connect, Free: time.Duration(v.FreeSeconds) * time.Second,
		Grace: time.Duration(v.GraceSeconds) * time.Second, Least: v.Least, Most: v.Most, Zone: v.Zone}
	for _, period := range v.Periods {
		when, err := week.Parse(period.When)
		if err != nil {
			return p, problem.New(http.StatusUnprocessableEntity, "period: %s", err)
		}
		p.Periods = append(p.Periods, store.Period{When: when, PerMinute: period.PerMinute})
	}
	return p, nil
}

func (h tariffResource) listTariffs(ctx context.Context, in *struct {
	rest.WithRemoved
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Tariff]], error) {
	page := in.Page()
	page.Removed = in.Removed
	rows, err := h.store.ListTariffs(ctx, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, func(t store.Tariff) string { return string(t.ID) }, TariffView), nil
}

func (h tariffResource) addTariff(ctx context.Context, in *struct{ Body v1.NewTariff }) (*rest.Reply[v1.Tariff], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	t := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: in.Body.Currency, FreeWaiting: in.Body.Waiting != charged}
	if err := h.store.CreateTariff(ctx, t); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Tariff]{Body: TariffView(t)}, nil
}

func (h tariffResource) setTariffWaiting(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.TariffWaiting
}) (*rest.Reply[v1.Tariff], error) {
	t, err := h.store.SetFreeWaiting(ctx, t.ID, in.Body.Waiting == free)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Tariff]{Body: TariffView(t)}, nil
}

func (h tariffResource) getTariff(_ context.Context, t store.Tariff, _ *InTariff) (*rest.Reply[v1.Tariff], error) {
	return &rest.Reply[v1.Tariff]{Body: TariffView(t)}, nil
}

func (h tariffResource) editTariff(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.Rename
}) (*rest.Reply[v1.Tariff], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	if t, err = h.store.RenameTariff(ctx, t.ID, name); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Tariff]{Body: TariffView(t)}, nil
}

func (h tariffResource) removeTariff(ctx context.Context, t store.Tariff, _ *InTariff) (*rest.Empty, error) {
	if !t.RemovedAt.IsZero() {
		return nil, problem.New(http.StatusNotFound, "tariff %q is already removed", t.Name)
	}
	return &rest.Empty{}, h.store.DeleteTariff(ctx, t.ID, h.now())
}

func (h tariffResource) restoreTariff(ctx context.Context, in *InTariff) (*rest.Reply[v1.Tariff], error) {
	t, err := lookup.Tariff(ctx, h.store, in.Tariff)
	if err == nil {
		err = lookup.Restorable("tariff", in.Tariff, t.Name, t.RemovedAt)
	}
	if err == nil {
		t, err = h.store.RestoreTariff(ctx, t.ID)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Tariff]{Body: TariffView(t)}, nil
}

func (h tariffResource) listRates(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Search  string `query:"search" maxLength:"100" doc:"Part of a name, or digits: the prefixes that begin with them or apply to them"`
	Current bool   `query:"current" doc:"Only the rates that are in effect or scheduled"`
	After   string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit   int    `query:"limit" minimum:"1" maximum:"1000" doc:"Maximum number of rates. Default: all, or 1000 with another parameter"`
}) (*rest.Reply[v1.Page[v1.Rate]], error) {
	now, filter := h.now(), RateSearch(h.country, in.Search)
	if in.Current {
		filter.CurrentAt = now
	}
	view := func(r store.Rate) v1.Rate {
		v := RateView(t.Currency)(r)
		v.Scheduled = r.From.After(now)
		return v
	}
	if in.After == "" && in.Limit == 0 && filter == (store.RateFilter{}) {
		rows, err := h.store.ListRates(ctx, t.ID)
		return rest.Unpaged(rows, view), err
	}
	last, err := RateAt(t.ID, in.After)
	if err != nil {
		return nil, err
	}
	p := store.Page{Limit: cmp.Or(in.Limit, rest.MaxPage)}
	rows, err := h.store.FindRates(ctx, filter, last, p.Limit)
	return rest.PageOf(p, rows, CursorOf, view), err
}

// RateSearch reads a search text as a prefix if it can, and otherwise as part of a name.
func RateSearch(country telephone.Country, text string) store.RateFilter {
	text = strings.TrimSpace(text)
	if digits, err := country.Prefix(text); err == nil {
		return store.RateFilter{Digits: digits}
	}
	return store.RateFilter{Name: text}
}

// CursorOf returns a rate's position in its tariff: service, prefix, and µs since 1970.
func CursorOf(r store.Rate) string {
	from := ""
	if !r.From.IsZero() {
		from = strconv.FormatInt(r.From.UnixMicro(), 10)
	}
	return fmt.Sprintf("%s/%s/%s", r.Service, r.Prefix, from)
}

// RateAt decodes a cursor into a rate. The empty cursor precedes the first rate.
func RateAt(t store.TariffID, cursor string) (store.Rate, error) {
	r := store.Rate{TariffID: t}
	if cursor == "" {
		return r, nil
	}
	parts := strings.Split(cursor, "/")
	if len(parts) == 3 {
		r.Service, r.Prefix = store.Service(parts[0]), parts[1]
		from, err := strconv.ParseInt(parts[2], 10, 64)
		if err == nil {
			r.From = time.UnixMicro(from)
		}
		if err == nil || parts[2] == "" {
			return r, nil
		}
	}
	return r, problem.New(http.StatusUnprocessableEntity, "after %q: pass the next field of the previous page unchanged", cursor)
}

func (h tariffResource) putRate(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.Rate
}) (*rest.Reply[v1.Rate], error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	r, err := wholeRate(h.country, h.now(), t, in.Body)
	if err != nil {
		return nil, err
	}
	if r.From.IsZero() {
		if r.From, err = h.next(ctx, r); err != nil {
			return nil, err
		}
	}
	if in.Body.From.IsZero() && !r.From.IsZero() { // it succeeds another
		if current, same, err := h.inEffect(ctx, r); same || err != nil {
			return &rest.Reply[v1.Rate]{Body: RateView(t.Currency)(current)}, err
		}
	}
	if err := h.store.PutRate(ctx, r); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Rate]{Body: RateView(t.Currency)(r)}, nil
}

func (h tariffResource) putRates(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.NewRates
}) (*rest.Empty, error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	rates, now := make([]store.Rate, len(in.Body.Rates)), h.now()
	for i, v := range in.Body.Rates {
		r, err := wholeRate(h.country, h.now(), t, v)
		if err != nil {
			return nil, fmt.Errorf("rates[%d]: %w", i, err)
		}
		if r.From.IsZero() {
			r.From = now
		}
		rates[i] = r
	}
	return &rest.Empty{}, h.store.PutRates(ctx, rates)
}

func (h tariffResource) deleteRate(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Service string    `query:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" default:"conferencing"`
	Prefix  string    `query:"prefix" maxLength:"64"`
	From    time.Time `query:"from" doc:"Its start time, as the list of rates shows it"`
}) (*struct{}, error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	r, err := rateOf(h.country, h.now(), t, v1.RateKey{Service: in.Service, Prefix: in.Prefix, From: in.From})
	if err == nil && r.From.IsZero() {
		err = problem.New(http.StatusConflict, "from: the initial rate cannot be withdrawn; give the start time of a future rate")
	}
	if err != nil {
		return nil, err
	}
	return nil, h.store.DeleteRate(ctx, r)
}

// wholeRate reads a rate with its price or state.
func wholeRate(country telephone.Country, now time.Time, t store.Tariff, v v1.Rate) (store.Rate, error) {
	r, err := rateOf(country, now, t, v.RateKey)
	if err != nil {
		return r, err
	}
	r.State = store.RateState(v.State)
	r.Name = strings.TrimSpace(v.Name)
	if r.Price, err = priceOf(v); err != nil {
		return r, err
	}
	return r, r.Validate()
}

// rateOf resolves a rate's key. It refuses a rate that has begun, because charges are based on it.
func rateOf(country telephone.Country, now time.Time, t store.Tariff, key v1.RateKey) (r store.Rate, err error) {
	prefix, err := country.Prefix(key.Prefix)
	if err != nil {
		return r, problem.New(http.StatusUnprocessableEntity, "prefix: %s", err)
	}
	if !key.From.IsZero() && !key.From.After(now) {
		return r, problem.New(http.StatusUnprocessableEntity,
			"from %s: a rate that has started cannot be changed; omit from to start a new one now", key.From.Format(time.RFC3339))
	}
	service := cmp.Or(store.Service(key.Service), store.ServiceConferencing)
	return store.Rate{TariffID: t.ID, Service: service, Prefix: prefix, From: key.From.UTC()}, nil
}

// next is when a rate begins that is to begin at once: now, or always if it is the first of its
// service and prefix.
func (h tariffResource) next(ctx context.Context, r store.Rate) (from time.Time, err error) {
	r.From = beforeAllRates
	later, err := h.store.FindRates(ctx, store.RateFilter{}, r, 1)
	if len(later) > 0 && later[0].Service == r.Service && later[0].Prefix == r.Prefix {
		from = h.now()
	}
	return from, err
}

// beforeAllRates also precedes the rates without a start time.
var beforeAllRates = time.UnixMicro(-1)

// inEffect returns the rate that r would succeed, and whether they differ only in their start.
func (h tariffResource) inEffect(ctx context.Context, r store.Rate) (current store.Rate, same bool, err error) {
	start := r.From
	r.From = beforeAllRates
	found, err := h.store.FindRates(ctx, store.RateFilter{CurrentAt: start}, r, 1)
	if len(found) == 0 || found[0].From.After(start) {
		return current, false, err
	}
	r.From = found[0].From
	return found[0], reflect.DeepEqual(RateView("")(found[0]), RateView("")(r)), err
}
