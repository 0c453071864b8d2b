package sqlstore

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/populate"
)

// grown is a store with many rooms, and its replica.
type grown struct {
	*copying
	rates int
}

// BenchmarkGrowth shows whether tariff changes and replica refreshes slow down in a larger database.
func BenchmarkGrowth(b *testing.B) {
	for name, dsn := range databases {
		b.Run(name, func(b *testing.B) {
			var stores [2]*grown
			for i, rooms := range populate.Sizes(b) {
				dsn := dsn(b)
				populate.Fill(b, dsn, rooms)
				g := &grown{copying: newCopying(b, dsn)}
				began := time.Now()
				g.must(g.copier.All(b.Context(), time.Now()))
				b.Logf("the first copy took %v", time.Since(began).Round(time.Millisecond))
				stores[i] = g
			}
			for _, c := range []struct {
				name string
				work func(*grown) error
			}{
				{"FindRate", (*grown).findRate}, {"SetRate", (*grown).setRate}, {"PageOfRates", (*grown).pageOfRates},
				{"CopyRate", (*grown).copyRate}, {"CopyBalances", (*grown).copyBalances},
			} {
				b.Run(c.name, func(b *testing.B) {
					populate.Compare(b, func() error { return c.work(stores[0]) }, func() error { return c.work(stores[1]) })
				})
			}
		})
	}
}

func (g *grown) rate() store.Rate {
	g.rates++
	r := g.copying.rate(populate.Number(1+g.rates%50), g.rates)
	r.TariffID = store.TariffID(populate.ID(populate.Tariff, 1))
	return r
}

func (g *grown) findRate() error {
	r := g.rate()
	_, err := g.s.RateFor(g.t.Context(), store.Account{TariffID: r.TariffID}, r.Service, r.Prefix, t0)
	return err
}

// setRate sets a rate as a user does.
func (g *grown) setRate() error {
	r := g.rate()
	before := r
	before.From = time.UnixMicro(-1)
	_, err := g.s.FindRates(g.t.Context(), store.RateFilter{}, before, 1)
	return errors.Join(err, g.s.PutRate(g.t.Context(), r))
}

func (g *grown) pageOfRates() error {
	_, err := g.s.FindRates(g.t.Context(), store.RateFilter{}, g.rate(), 100)
	return err
}

// copyRate is a node's refresh after a rate change.
func (g *grown) copyRate() error {
	err := g.s.PutRate(g.t.Context(), g.rate())
	g.follow()
	return err
}

// copyBalances is the refresh that a node runs twice a minute.
func (g *grown) copyBalances() error {
	p := g.newStay()
	err := errors.Join(g.s.BeginStay(g.t.Context(), p, money.Unit), yes(g.s.SettleStay(g.t.Context(), settlement(p))))
	g.balances()
	return err
}
