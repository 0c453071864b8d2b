package api

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/prices"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// accountPrices serves what an account pays. It names no tariff or product, because those are the operator's.
type accountPrices struct {
	store   prices.Store
	country telephone.Country
	now     func() time.Time
}

func registerPrices(s *server) {
	h := accountPrices{store: s.Store, country: s.Country, now: s.now}
	register(s, endpoint{method: http.MethodGet, path: "/accounts/{account}/prices", id: "list-prices", tag: "Accounts",
		summary: "List an account's prices",
		doc: "The current and scheduled rates of its tariff and its product, as one list in which the longest matching prefix applies. " +
			"A page may be short or empty: read on until next is absent.",
		access: auth.Reader, errors: []int{http.StatusNotFound}}, withFound(newAccountResource(s).account, h.list))
}

func (h accountPrices) list(ctx context.Context, a store.Account, in *struct {
	Named
	Service string `query:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" doc:"Only those of this service"`
	Search  string `query:"search" maxLength:"100" doc:"Part of a name, or digits: the prefixes that begin with them or apply to them"`
	Paging
}) (*reply[v1.Page[v1.Price]], error) {
	last, err := rateAt("", in.After)
	if err != nil {
		return nil, err
	}
	filter := rateSearch(h.country, in.Search)
	filter.Service, filter.CurrentAt = store.Service(in.Service), h.now()
	var rates []store.Rate
	var next *store.Rate
	if a.RemovedAt.IsZero() { // the tariff of a removed account goes on changing for others
		rates, next, err = prices.List(ctx, h.store, a, filter, last, in.Limit)
	}
	page := whole(rates, func(r store.Rate) v1.Price {
		v := v1.Price{Rate: rateView(a.Currency)(r), FreeWaiting: r.FreeWaiting}
		v.Scheduled = r.From.After(filter.CurrentAt)
		if r.State == prices.Unpriced {
			v.State, v.Unpriced = "", true
		}
		return v
	})
	if next != nil {
		page.Body.Next = cursorOf(*next)
	}
	return page, err
}

// checkTariff lets only the operator give an account a carrier's tariff, because the account's prices then show the operator's costs.
func checkTariff(ctx context.Context, d *draft, before, after store.TariffID) error {
	if auth.CallerOf(ctx).Role == store.TokenOperator || after == before {
		return nil
	}
	for p := (store.Page{Limit: maxPage}); ; {
		carriers, err := d.ListCarriers(ctx, p)
		if slices.ContainsFunc(carriers, func(c store.Carrier) bool { return c.TariffID == after }) {
			return problem.New(http.StatusForbidden, "tariffId: only an operator can assign a carrier's tariff; choose another")
		}
		if len(carriers) < p.Limit {
			return err
		}
		p.After = string(carriers[len(carriers)-1].ID)
	}
}
