package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

type tariffResource struct {
	store interface {
		lookups
		store.Tariffs
	}
	database *Database
	country  telephone.Country
	now      func() time.Time
}

func registerTariffs(s *server) {
	lists := priceLists{store: s.Store, database: s.Database, workers: s.Workers, country: s.Country, now: s.now}
	h := tariffResource{store: s.Store, database: s.Database, country: s.Country, now: s.now}
	tariff := finder(s.Store, lookUpTariff)
	register(s, endpoint{method: http.MethodGet, path: "/tariffs", id: "list-tariffs", tag: "Tariffs",
		summary: "List tariffs", access: auth.Operator}, h.listTariffs)
	register(s, endpoint{method: http.MethodPost, path: "/tariffs", id: "add-tariff", tag: "Tariffs",
		summary: "Add a tariff", access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addTariff)
	register(s, endpoint{method: http.MethodPut, path: "/tariffs/{tariff}/waiting", id: "set-tariff-waiting", tag: "Tariffs",
		summary: "Set whether guests pay while they wait for the moderator", doc: "Active stays keep the old setting.",
		access: auth.Operator, errors: []int{http.StatusNotFound}}, withFound(tariff, h.setTariffWaiting))
	register(s, endpoint{method: http.MethodGet, path: "/tariffs/{tariff}", id: "get-tariff", tag: "Tariffs",
		summary: "Show a tariff", access: auth.Operator, errors: []int{http.StatusNotFound}}, withFound(tariff, h.getTariff))
	register(s, endpoint{method: http.MethodPatch, path: "/tariffs/{tariff}", id: "edit-tariff", tag: "Tariffs",
		summary: "Rename a tariff", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}},
		withFound(tariff, h.editTariff))
	register(s, endpoint{method: http.MethodDelete, path: "/tariffs/{tariff}", id: "remove-tariff", tag: "Tariffs",
		summary: "Remove a tariff",
		doc:     "This fails while an account, product or carrier uses it. Past charges are kept, and it can be restored with its rates.",
		access:  auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, withFound(tariff, h.removeTariff))
	register(s, endpoint{method: http.MethodPost, path: "/tariffs/{tariff}/restore", id: "restore-tariff", tag: "Tariffs",
		summary: "Restore a removed tariff", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.restoreTariff)
	register(s, endpoint{method: http.MethodGet, path: "/tariffs/{tariff}/rates", id: "list-rates", tag: "Tariffs",
		summary: "List the rates of a tariff", access: auth.Operator, errors: []int{http.StatusNotFound}}, withFound(tariff, h.listRates))
	register(s, endpoint{method: http.MethodPut, path: "/tariffs/{tariff}/rates", id: "put-rate", tag: "Tariffs",
		summary: "Set a rate",
		doc: "A rate supersedes the previous one of the same service and prefix from its start time; earlier stays keep their price. " +
			"To replace a future rate, give the same start time again.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, withFound(tariff, h.putRate))
	register(s, endpoint{method: http.MethodPost, path: "/tariffs/{tariff}/rates", id: "put-rates", tag: "Tariffs",
		summary: "Set many rates at once", doc: "All are set, or none. A rate without a start time begins now.",
		access: auth.Operator, status: http.StatusNoContent, errors: []int{http.StatusNotFound, http.StatusConflict}},
		withFound(tariff, h.putRates))
	register(s, endpoint{method: http.MethodPost, path: "/tariffs/{tariff}/rates/batch", id: "put-rate-batch", tag: "Tariffs",
		summary: "Upload a rate deck",
		doc:     "The body has one rate in JSON per line, up to 250,000. All are set, or none. A rate without a start time begins now.",
		access:  auth.Operator, file: maxRateBatch, streaming: true, asks: true, errors: []int{http.StatusNotFound, http.StatusConflict}},
		h.putRateBatch)
	register(s, endpoint{method: http.MethodPost, path: "/tariffs/{tariff}/rates/import", id: "import-rates", tag: "Tariffs",
		summary: "Import a carrier's price list, or preview the import",
		doc: "Takes XLSX or CSV with up to 250,000 prefixes. All changes are applied, or none. " +
			"Messages name the parameters as the flags of conclave tariffs import, such as --ignore-column for ignoreColumn.",
		access: auth.Operator, file: rateimport.MaxFileSize, streaming: true, asks: true,
		errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, lists.importRates)
	register(s, endpoint{method: http.MethodDelete, path: "/tariffs/{tariff}/rates", id: "delete-rate", tag: "Tariffs",
		summary: "Withdraw a future rate", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}},
		withFound(tariff, h.deleteRate))
}

// InTariff is a tariff in a path.
type InTariff struct {
	Tariff string `path:"tariff" maxLength:"255" doc:"Id or name"`
}

func (in InTariff) idOrName() string { return in.Tariff }

func tariffView(t store.Tariff) v1.Tariff {
	v := v1.Tariff{ID: string(t.ID), Name: t.Name, Currency: t.Currency, Waiting: charged, RemovedAt: t.RemovedAt}
	if t.FreeWaiting {
		v.Waiting = free
	}
	return v
}

// The values of v1.Tariff.Waiting, which says whether waiting guests pay.
const free, charged = "free", "charged"

func rateView(currency string) func(store.Rate) v1.Rate {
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
	Gone
	SearchPaging
}) (*reply[v1.Page[v1.Tariff]], error) {
	page := in.page()
	page.Removed = in.Removed
	rows, err := h.store.ListTariffs(ctx, page)
	if err != nil {
		return nil, err
	}
	return pageOf(page, rows, func(t store.Tariff) string { return string(t.ID) }, tariffView), nil
}

func (h tariffResource) addTariff(ctx context.Context, in *struct{ Body v1.NewTariff }) (*reply[v1.Tariff], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	t := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: in.Body.Currency, FreeWaiting: in.Body.Waiting != charged}
	if err := h.store.CreateTariff(ctx, t); err != nil {
		return nil, err
	}
	return &reply[v1.Tariff]{tariffView(t)}, nil
}

func (h tariffResource) setTariffWaiting(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.TariffWaiting
}) (*reply[v1.Tariff], error) {
	t, err := h.store.SetFreeWaiting(ctx, t.ID, in.Body.Waiting == free)
	if err != nil {
		return nil, err
	}
	return &reply[v1.Tariff]{tariffView(t)}, nil
}

func (h tariffResource) getTariff(_ context.Context, t store.Tariff, _ *InTariff) (*reply[v1.Tariff], error) {
	return &reply[v1.Tariff]{tariffView(t)}, nil
}

func (h tariffResource) editTariff(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.Rename
}) (*reply[v1.Tariff], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	if t, err = h.store.RenameTariff(ctx, t.ID, name); err != nil {
		return nil, err
	}
	return &reply[v1.Tariff]{tariffView(t)}, nil
}

func (h tariffResource) removeTariff(ctx context.Context, t store.Tariff, _ *InTariff) (*empty, error) {
	if !t.RemovedAt.IsZero() {
		return nil, problem.New(http.StatusNotFound, "tariff %q is already removed", t.Name)
	}
	return &empty{}, h.store.DeleteTariff(ctx, t.ID, h.now())
}

func (h tariffResource) restoreTariff(ctx context.Context, in *InTariff) (*reply[v1.Tariff], error) {
	t, err := lookUpTariff(ctx, h.store, in.Tariff)
	if err == nil {
		err = restorable("tariff", in.Tariff, t.Name, t.RemovedAt)
	}
	if err == nil {
		t, err = h.store.RestoreTariff(ctx, t.ID)
	}
	if err != nil {
		return nil, err
	}
	return &reply[v1.Tariff]{tariffView(t)}, nil
}

func (h tariffResource) listRates(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Search  string `query:"search" maxLength:"100" doc:"Part of a name, or digits: the prefixes that begin with them or apply to them"`
	Current bool   `query:"current" doc:"Only the rates that are in effect or scheduled"`
	After   string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit   int    `query:"limit" minimum:"1" maximum:"1000" doc:"Maximum number of rates. Default: all, or 1000 with another parameter"`
}) (*reply[v1.Page[v1.Rate]], error) {
	now, filter := h.now(), rateSearch(h.country, in.Search)
	if in.Current {
		filter.CurrentAt = now
	}
	view := func(r store.Rate) v1.Rate {
		v := rateView(t.Currency)(r)
		v.Scheduled = r.From.After(now)
		return v
	}
	if in.After == "" && in.Limit == 0 && filter == (store.RateFilter{}) {
		rows, err := h.store.ListRates(ctx, t.ID)
		return whole(rows, view), err
	}
	last, err := rateAt(t.ID, in.After)
	if err != nil {
		return nil, err
	}
	p := store.Page{Limit: cmp.Or(in.Limit, maxPage)}
	rows, err := h.store.FindRates(ctx, filter, last, p.Limit)
	return pageOf(p, rows, cursorOf, view), err
}

// rateSearch reads a search text as a prefix if it can, and otherwise as part of a name.
func rateSearch(country telephone.Country, text string) store.RateFilter {
	text = strings.TrimSpace(text)
	if digits, err := country.Prefix(text); err == nil {
		return store.RateFilter{Digits: digits}
	}
	return store.RateFilter{Name: text}
}

// cursorOf returns a rate's position in its tariff: service, prefix, and µs since 1970.
func cursorOf(r store.Rate) string {
	from := ""
	if !r.From.IsZero() {
		from = strconv.FormatInt(r.From.UnixMicro(), 10)
	}
	return fmt.Sprintf("%s/%s/%s", r.Service, r.Prefix, from)
}

// rateAt decodes a cursor into a rate. The empty cursor precedes the first rate.
func rateAt(t store.TariffID, cursor string) (store.Rate, error) {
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
}) (*reply[v1.Rate], error) {
	setAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
	r, err := wholeRate(h.country, h.now(), t, in.Body)
	if err != nil {
		return nil, err
	}
	if r.From.IsZero() {
		if r.From, err = h.next(ctx, r); err != nil {
			return nil, err
		}
	}
	if err := h.store.PutRate(ctx, r); err != nil {
		return nil, err
	}
	return &reply[v1.Rate]{rateView(t.Currency)(r)}, nil
}

func (h tariffResource) putRates(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Body v1.NewRates
}) (*empty, error) {
	setAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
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
	return &empty{}, h.store.PutRates(ctx, rates)
}

func (h tariffResource) deleteRate(ctx context.Context, t store.Tariff, in *struct {
	InTariff
	Service string    `query:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" default:"conferencing"`
	Prefix  string    `query:"prefix" maxLength:"64"`
	From    time.Time `query:"from" doc:"Its start time, as the list of rates shows it"`
}) (*struct{}, error) {
	setAuditObject(ctx, store.Object{Kind: "tariff", ID: string(t.ID), Name: t.Name}, "")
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
	r.From = time.UnixMicro(-1) // before the rates without a start time
	later, err := h.store.FindRates(ctx, store.RateFilter{}, r, 1)
	if len(later) > 0 && later[0].Service == r.Service && later[0].Prefix == r.Prefix {
		from = h.now()
	}
	return from, err
}
