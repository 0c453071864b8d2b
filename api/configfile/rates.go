package configfile

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/pricing"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Rates are no kind, because they are many, and have versions. A rate that has begun never changes: a new price, and a removal, are new
// versions that begin now. A file has the rates in force and the scheduled ones, without their history.

const ratesKey = "rates"

// rateDefaults are those that are not zero, by their JSON names.
var rateDefaults = map[string]any{"service": string(store.ServiceConferencing), "firstSeconds": 60.0, "nextSeconds": 60.0}

var rateShape = func() *shape.Shape {
	s := shape.Of(reflect.TypeFor[v1.Rate](), "")
	for i := range s.Members {
		s.Members[i].Required = false
	}
	return s
}()

func ratesField() *field {
	return &field{key: ratesKey, usage: "A list, or a CSV file with the keys of a rate as its headings",
		shape: &shape.Shape{Type: shape.List, Element: rateShape}, traits: traits{write: writeRates}}
}

// rateKey identifies a rate. from is its start in µs, or 0 for the rate in force.
type rateKey struct {
	service store.Service
	prefix  string
	from    int64
}

func (s *session) keyOf(r store.Rate) rateKey {
	if r.From.After(s.now) {
		return rateKey{r.Service, r.Prefix, r.From.UnixMicro()}
	}
	return rateKey{service: r.Service, prefix: r.Prefix}
}

// rateList has the rates of one tariff in a file.
type rateList struct {
	rates []store.Rate
	lines []int
	index map[rateKey]int
}

func (l *loader) rates(n syntax.Node) *rateList {
	list := &rateList{index: map[rateKey]int{}}
	switch reference, _ := n.Reference(); {
	case reference.Path != "":
		if content, found := l.file(n.Position, reference.Path); found {
			l.rateSheet(list, reference.Path, content)
		}
	case !n.IsList():
		l.fail(n.Position, "rates takes a list or a file; begin each rate with -, or write {file: PATH}")
	}
	for item := range n.Items() {
		if l.reader(nil, nil).IsMapping("a rate", item) {
			l.rate(list, item.Position, item.Pairs(), nil)
		}
	}
	return list
}

// rate adds one to a list. periods are those of a spreadsheet's row.
func (l *loader) rate(list *rateList, at syntax.Position, pairs []syntax.Pair, periods []v1.Period) {
	given, ok := l.reader(nil, nil).Object(rateShape, "this rate", at, pairs)
	if !ok {
		return
	}
	view := convert[v1.Rate](merged(rateDefaults, given))
	if view.State == "" && !slices.ContainsFunc(pairs, func(p syntax.Pair) bool { return p.Key == "per-minute" }) {
		l.fail(at, "this rate has no per-minute; write the price, or 0 if calls are free")
		return
	}
	view.Periods = append(view.Periods, periods...)
	r, err := pricing.ReadRate(l.config.Country, view)
	if err != nil {
		l.fail(at, "this rate: %s", err)
		return
	}
	switch i, seen := list.index[l.keyOf(r)]; {
	case !seen:
		list.index[l.keyOf(r)] = len(list.rates)
		list.rates, list.lines = append(list.rates, r), append(list.lines, at.Line)
	case list.rates[i].From.Equal(r.From):
		l.fail(at, "the rate for %s is already in line %d; leave one out, or give it a time with from", rateName(r), list.lines[i])
	case list.rates[i].From.Before(r.From): // it was scheduled, and has begun
		list.rates[i], list.lines[i] = r, at.Line
	}
}

func rateName(r store.Rate) string {
	name := strings.TrimSpace(string(r.Service) + " " + withPlus(r.Prefix))
	if !r.From.IsZero() {
		name += " from " + r.From.Format(time.RFC3339)
	}
	return name
}

// timeless takes the start from a rate that has begun.
func (s *session) timeless(r store.Rate) store.Rate {
	if !r.From.After(s.now) {
		r.From = time.Time{}
	}
	return r
}

// storedRates reads a tariff's rates in force and its scheduled ones. They come from the database, because a stage lacks them.
func (s *session) storedRates(tariff string) (rates []store.Rate, _ error) {
	const pageSize = 10_000
	for last := (store.Rate{TariffID: store.TariffID(tariff)}); ; {
		page, err := backend.Query(s.ctx, s.config.Database, func(ctx context.Context) ([]store.Rate, error) {
			return s.config.Store.FindRates(ctx, store.RateFilter{CurrentAt: s.now}, last, pageSize)
		})
		for _, last = range page {
			rates = append(rates, s.timeless(last))
		}
		if err != nil || len(page) < pageSize {
			return rates, err
		}
	}
}

// rateView returns a rate as requests and files have it.
func rateView(r store.Rate) v1.Rate {
	view := pricing.RateView("")(r)
	view.Prefix = withPlus(r.Prefix)
	return view
}

// rateValues returns what an entry must state of a rate. Its service is always there, and so is a price of 0.
func rateValues(r store.Rate) map[string]any {
	stated := rateShape.Normal(convert[any](rateView(r))).(map[string]any)
	maps.DeleteFunc(stated, func(name string, value any) bool {
		return name != "service" && reflect.DeepEqual(value, rateDefaults[name])
	})
	if r.State == store.RatePriced {
		stated["perMinute"] = r.PerMinute.String()
	}
	return stated
}

// rateChange is a rate before and after an apply. One that is not there is nil.
type rateChange struct{ was, is *store.Rate }

// compareRates returns the changes that make a tariff's rates those of a list, and the rates that the list lacks.
func (s *session) compareRates(stored []store.Rate, list *rateList) (changes, unlisted []rateChange) {
	old := make(map[rateKey]*store.Rate, len(stored))
	for i, r := range stored {
		old[s.keyOf(r)] = &stored[i]
		if _, listed := list.index[s.keyOf(r)]; !listed {
			unlisted = append(unlisted, rateChange{was: &stored[i]})
		}
	}
	for _, r := range list.rates {
		r = s.timeless(r)
		was, ends := old[s.keyOf(r)], r.State == store.RateRemoved && r.From.IsZero()
		switch {
		case ends && was != nil:
			changes = append(changes, rateChange{was: was})
		case !ends && (was == nil || !reflect.DeepEqual(rateView(*was), rateView(r))):
			changes = append(changes, rateChange{was, &r})
		}
	}
	return changes, unlisted
}

func writeRates(s *session, e *entry) error {
	if e.rates == nil {
		return nil
	}
	stored, err := s.storedRates(e.object.id)
	if err != nil {
		return err
	}
	changes, unlisted := s.compareRates(stored, e.rates)
	if s.prune {
		changes, unlisted = append(changes, unlisted...), nil
	}
	if err := s.putRates(e.object.id, changes); err != nil {
		return err
	}
	for _, c := range unlisted {
		if !c.was.From.IsZero() {
			s.warn(e.at, "%s: scheduled rates that the file lacks will still begin, such as %s; --prune withdraws them", e, rateName(*c.was))
			break
		}
	}
	s.report.Unlisted += len(unlisted)
	s.noteRates(e.object.label, changes)
	e.rates = nil // a second pass would compare them with the database again
	return nil
}

// putRates sends a few changes one by one, so that the audit trail has their prices. Many go in batches, as a price list does.
func (s *session) putRates(tariff string, changes []rateChange) (err error) {
	batches := map[string][]string{}
	for _, c := range changes {
		view := rateView(*cmp.Or(c.is, c.was))
		if c.is == nil {
			view = v1.Rate{RateKey: view.RateKey, State: string(store.RateRemoved), FirstSeconds: 60, NextSeconds: 60}
		}
		switch {
		case c.is == nil && !view.From.IsZero():
			key := url.Values{"service": {view.Service}, "prefix": {view.Prefix}, "from": {view.From.Format(time.RFC3339Nano)}}
			_, err = s.change(request{operation: "delete-rate", object: tariff, query: key})
		case len(changes) <= v1.MaxListedRates:
			_, err = s.change(request{operation: "put-rate", object: tariff, body: convert[body](view)})
		default:
			line, _ := json.Marshal(view) // a rate always encodes
			batches[view.Service] = append(batches[view.Service], string(line))
		}
		if err != nil {
			return err
		}
	}
	for _, lines := range batches {
		for part := range slices.Chunk(lines, v1.MaxBatchRates/2) {
			if _, err := s.change(request{operation: "put-rate-batch", object: tariff, file: strings.Join(part, "\n")}); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *session) noteRates(tariff string, changes []rateChange) {
	price := func(r *store.Rate) map[string]any {
		if r == nil {
			return rateDefaults
		}
		return merged(rateDefaults, rateValues(store.Rate{Service: store.ServiceConferencing, Name: r.Name, State: r.State, Price: r.Price}))
	}
	for i, c := range changes {
		change := v1.ConfigurationChange{Action: changed}
		if c.was == nil {
			change.Action = added
		} else if c.is == nil {
			change.Action = removed
		}
		count(&s.report, change.Action)
		if i >= v1.MaxListedRates {
			s.report.FurtherRates++
			continue
		}
		change.Kind, change.Name = ratesKey, tariff+": "+rateName(*cmp.Or(c.is, c.was))
		if c.is != nil {
			change.Fields = valueChanges("", rateShape, price(c.was), price(c.is))
		}
		s.report.Changes = append(s.report.Changes, change)
	}
}
