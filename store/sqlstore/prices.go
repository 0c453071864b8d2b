package sqlstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// terms is the stored form of a price's additional terms and its rate's start.
type terms struct {
	Begins  int64           `json:"begins,omitzero"` // µs since 1970; in the records of stays
	Connect money.Amount    `json:"connect,omitzero"`
	Free    int64           `json:"free_s,omitzero"`
	Grace   int64           `json:"grace_s,omitzero"`
	Least   money.Amount    `json:"least,omitzero"`
	Most    money.Amount    `json:"most,omitzero"`
	Periods []store.Period  `json:"periods,omitzero"`
	Zone    string          `json:"zone,omitzero"`
	Gaps    store.Gaps      `json:"gaps,omitempty"` // in the table participant: the times for which the price is not charged
	State   store.RateState `json:"state,omitzero"` // in the rates of tariffs
	Name    string          `json:"name,omitzero"`  // likewise
	// Search is Name as FindRates compares it. It must stay the last field, because the query matches all text after its key.
	Search string `json:"search,omitzero"`
}

func termsOf(p store.Price, begins time.Time) terms {
	return terms{Begins: micros(begins), Connect: p.Connect, Free: seconds(p.Free), Grace: seconds(p.Grace), Least: p.Least, Most: p.Most,
		Periods: p.Periods, Zone: p.Zone}
}

// to copies the terms into p.
func (t terms) to(p *store.Price) {
	p.Connect, p.Free, p.Grace = t.Connect, time.Duration(t.Free)*time.Second, time.Duration(t.Grace)*time.Second
	p.Least, p.Most, p.Periods, p.Zone = t.Least, t.Most, t.Periods, t.Zone
}

// priceOf returns the values of the columns per_minute, first_s, next_s and terms. begins is zero if it has its own column.
func priceOf(p store.Price, begins time.Time) []any {
	return termsOf(p, begins).columns(p)
}

// stayPriceOf is priceOf for the table participant.
func stayPriceOf(p store.Participant) []any {
	t := termsOf(p.Rate.Price, p.Rate.From)
	t.Gaps = p.Gaps
	return t.columns(p.Rate.Price)
}

func (t terms) columns(p store.Price) []any {
	return []any{p.PerMinute, seconds(p.First), seconds(p.Next), t.text()}
}

// text is the value of the column terms.
func (t terms) text() string {
	if text := mustJSON(t); text != "{}" {
		return text
	}
	return ""
}

// mustJSON encodes a value in which nothing can fail.
func mustJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// priceTo returns the scan targets for the same columns.
func priceTo(p *store.Price, begins *time.Time) []any {
	return termsTo{price: p, begins: begins}.columns()
}

// termsTo scans stored terms.
type termsTo struct {
	price  *store.Price
	begins *time.Time  // nil: stored in its own column
	rate   *store.Rate // takes the state and the name; nil: there are none
	gaps   *store.Gaps // nil: there are none
}

func (r termsTo) columns() []any {
	return []any{&r.price.PerMinute, span{&r.price.First, time.Second}, span{&r.price.Next, time.Second}, r}
}

func (r termsTo) Scan(v any) error {
	var t terms
	if err := (asJSON{&t}).Scan(v); err != nil {
		return fmt.Errorf("the terms of a price: %w", err)
	}
	t.to(r.price)
	if r.gaps != nil {
		*r.gaps = t.Gaps
	}
	if r.rate != nil {
		r.rate.State, r.rate.Name = t.State, t.Name
	}
	if r.begins != nil {
		return instant{r.begins}.Scan(t.Begins)
	}
	return nil
}

// storedLeg is a voice call as stored with its stay.
type storedLeg struct {
	ID    store.ParticipantID `json:"id"`
	Since int64               `json:"since"` // µs since 1970
	storedRate
}

// storedRate is the rate in force at the start of a stay or call.
type storedRate struct {
	Service   store.Service  `json:"service"`
	Tariff    store.TariffID `json:"tariff"`
	Prefix    string         `json:"prefix,omitzero"`
	PerMinute money.Amount   `json:"per_minute"`
	First     int64          `json:"first_s"`
	Next      int64          `json:"next_s"`
	terms
}

func storedRateOf(r store.Rate) storedRate {
	return storedRate{Service: r.Service, Tariff: r.TariffID, Prefix: r.Prefix,
		PerMinute: r.PerMinute, First: seconds(r.First), Next: seconds(r.Next), terms: termsOf(r.Price, r.From)}
}

func (k storedRate) to(r *store.Rate) error {
	*r = store.Rate{TariffID: k.Tariff, Service: k.Service, Prefix: k.Prefix,
		Price: store.Price{PerMinute: k.PerMinute, First: time.Duration(k.First) * time.Second, Next: time.Duration(k.Next) * time.Second}}
	k.terms.to(&r.Price)
	return instant{&r.From}.Scan(k.Begins)
}

// legOf is the value of the column leg: text that is empty where there is nothing to pay.
func legOf(l store.Leg) string {
	if l.IsZero() {
		return ""
	}
	return mustJSON(storedLeg{ID: l.ID, Since: micros(l.Since), storedRate: storedRateOf(*l.Rate)})
}

// storedCarriage is the stored form of a carrier's price.
type storedCarriage struct {
	Carrier  string `json:"carrier"`
	Currency string `json:"currency,omitzero"`
	storedRate
}

// carriageOf is the value of the column carriage: text that is empty where nothing is known.
func carriageOf(c *store.Carriage) string {
	if c == nil || c.Carrier == "" {
		return ""
	}
	return mustJSON(storedCarriage{c.Carrier, c.Currency, storedRateOf(c.Rate)})
}

// carriageTo scans the column carriage.
type carriageTo struct{ carriage **store.Carriage }

func (r carriageTo) Scan(v any) error {
	var k storedCarriage
	if err := (asJSON{&k}).Scan(v); err != nil {
		return fmt.Errorf("a carrier's price: %w", err)
	}
	if *r.carriage = nil; k.Carrier == "" {
		return nil
	}
	*r.carriage = &store.Carriage{Carrier: k.Carrier, Currency: k.Currency}
	return k.to(&(*r.carriage).Rate)
}

// legTo scans the column leg.
type legTo struct{ leg *store.Leg }

func (r legTo) Scan(v any) error {
	var k storedLeg
	if err := (asJSON{&k}).Scan(v); err != nil {
		return fmt.Errorf("the voice call of a stay: %w", err)
	}
	if *r.leg = (store.Leg{ID: k.ID}); r.leg.IsZero() {
		return nil
	}
	r.leg.Rate = new(store.Rate)
	return errors.Join(instant{&r.leg.Since}.Scan(k.Since), k.to(r.leg.Rate))
}
