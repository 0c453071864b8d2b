package accounts

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/pricing"
	"github.com/conclave-voice/conclave/api/rest"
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

func registerPrices(s *rest.Server) {
	h := accountPrices{store: s.Store, country: s.Country, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/accounts/{account}/prices", ID: "list-prices", Tag: "Accounts",
		Summary: "List an account's prices",
		Doc: "The current and scheduled rates of its tariff and its product, as one list in which the longest matching prefix applies. " +
			"A page may be short or empty: read on until next is absent.",
		Access: auth.Reader, Errors: []int{http.StatusNotFound}}, lookup.WithFound(NewAccountResource(s).account, h.list))
}

func (h accountPrices) list(ctx context.Context, a store.Account, in *struct {
	lookup.InAccount
	Service string `query:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" doc:"Only those of this service"`
	Search  string `query:"search" maxLength:"100" doc:"Part of a name, or digits: the prefixes that begin with them or apply to them"`
	rest.Paging
}) (*rest.Reply[v1.Page[v1.Price]], error) {
	last, err := pricing.RateAt("", in.After)
	if err != nil {
		return nil, err
	}
	filter := pricing.RateSearch(h.country, in.Search)
	filter.Service, filter.CurrentAt = store.Service(in.Service), h.now()
	var rates []store.Rate
	var next *store.Rate
	if a.RemovedAt.IsZero() { // the tariff of a removed account goes on changing for others
		rates, next, err = prices.List(ctx, h.store, a, filter, last, in.Limit)
	}
	page := rest.Unpaged(rates, func(r store.Rate) v1.Price {
		v := v1.Price{Rate: pricing.RateView(a.Currency)(r), FreeWaiting: r.FreeWaiting}
		v.Scheduled = r.From.After(filter.CurrentAt)
		if r.State == prices.Unpriced {
			v.State, v.Unpriced = "", true
		}
		return v
	})
	if next != nil {
		page.Body.Next = pricing.CursorOf(*next)
	}
	return page, err
}

// checkTariff lets only the operator give an account a carrier's tariff, because the account's prices then show the operator's costs.
func checkTariff(ctx context.Context, d *drafts.Draft, before, after store.TariffID) error {
	if auth.CallerOf(ctx).Role == store.TokenOperator || after == before {
		return nil
	}
	for p := (store.Page{Limit: rest.MaxPage}); ; {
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
