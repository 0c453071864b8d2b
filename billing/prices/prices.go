package prices

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Store is the part of the database that has the prices.
type Store interface {
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	ProductNamed(ctx context.Context, idOrName string) (store.Product, error)
	FindRates(ctx context.Context, f store.RateFilter, last store.Rate, limit int) ([]store.Rate, error)
}

// Unpriced is the state of a product's prefix for which its tariff has no rate. No shorter prefix applies.
const Unpriced store.RateState = "unpriced"

// maxSpans bounds the queries for one page, because a product may have a thousand prefixes.
const maxSpans = 25

// beforeAll is a position before all rates of a prefix, even one without a start.
var beforeAll = time.UnixMicro(-1)

// List returns up to limit rates after last, by service, prefix and start. The filter must have CurrentAt. next is the last of the
// following page, or nil at the end. A page may be short, or even empty, before that.
func List(
	ctx context.Context, db Store, a store.Account, f store.RateFilter, last store.Rate, limit int,
) (page []store.Rate, next *store.Rate, err error) {
	var product store.Product
	if a.ProductID != "" {
		if product, err = db.ProductNamed(ctx, string(a.ProductID)); err != nil {
			return nil, nil, err
		}
	}
	spans := slices.DeleteFunc(spansOf(a.TariffID, product), func(s span) bool {
		return s.endsBefore(last) || !s.mayMatch(f.Digits) || f.Service != "" && f.Service != s.service
	})
	for i, s := range spans {
		if start := (store.Rate{Service: s.service, Prefix: s.from, From: beforeAll}); compare(last, start) < 0 {
			last = start
		}
		if i == maxSpans {
			return page, &last, nil
		}
		rates, err := s.read(ctx, db, f, last, limit-len(page))
		if err != nil {
			return nil, nil, err
		}
		page = append(page, rates...)
		if len(page) >= limit {
			return page[:limit], &page[limit-1], nil
		}
	}
	return page, nil, nil
}

// compare orders rates as the store does.
func compare(a, b store.Rate) int {
	epoch := time.UnixMicro(0)
	return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Prefix, b.Prefix), cmp.Or(a.From, epoch).Compare(cmp.Or(b.From, epoch)))
}

// read returns the span's rates after last: limit or more, unless these are all.
func (s span) read(ctx context.Context, db Store, f store.RateFilter, last store.Rate, limit int) (rates []store.Rate, err error) {
	f.Service, f.Below, last.TariffID = s.service, s.below, s.tariff
	if s.assigned {
		rates, err = s.inherited(ctx, db, f)
		rates = slices.DeleteFunc(rates, func(r store.Rate) bool { return compare(r, last) <= 0 })
	} else {
		rates, err = db.FindRates(ctx, f, last, limit)
	}
	if err != nil || len(rates) == 0 || s.service != store.ServiceConferencing {
		return rates, err
	}
	tariff, err := db.TariffNamed(ctx, string(s.tariff))
	for i := range rates {
		rates[i].FreeWaiting = tariff.FreeWaiting
	}
	return rates, err
}

// inherited returns the rates of an assigned prefix: the one in force, and each later change.
func (s span) inherited(ctx context.Context, db Store, f store.RateFilter) (rates []store.Rate, err error) {
	named := func(name string) ([]store.Rate, error) {
		filter := store.RateFilter{Service: s.service, Below: s.below, Digits: s.from, Name: name, CurrentAt: f.CurrentAt}
		return db.FindRates(ctx, filter, store.Rate{TariffID: s.tariff}, math.MaxInt32)
	}
	candidates, err := named("")
	if err != nil {
		return nil, err
	}
	times := []time.Time{f.CurrentAt}
	for _, r := range candidates {
		if r.From.After(f.CurrentAt) {
			times = append(times, r.From)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	for i, at := range times {
		r := inForce(candidates, at)
		if i > 0 {
			if compare(r, inForce(candidates, times[i-1])) == 0 {
				continue
			}
			r.From = at
		}
		r.Service, r.Prefix = s.service, s.from
		rates = append(rates, r)
	}
	if f.Name == "" {
		return rates, nil
	}
	matches, err := named(f.Name)
	return slices.DeleteFunc(rates, func(r store.Rate) bool {
		return !slices.ContainsFunc(matches, func(m store.Rate) bool { return m.Name == r.Name })
	}), err
}

// inForce picks among the sorted rates of one number's prefixes.
func inForce(rates []store.Rate, at time.Time) store.Rate {
	removed := map[string]bool{}
	for _, r := range slices.Backward(rates) {
		switch {
		case r.From.After(at) || removed[r.Prefix]:
		case r.State == store.RateRemoved:
			removed[r.Prefix] = true
		default:
			return r
		}
	}
	return store.Rate{State: Unpriced, Price: store.Price{First: time.Second, Next: time.Second}}
}
