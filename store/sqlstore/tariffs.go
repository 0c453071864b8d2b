package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/revision"
)

func tariffFields(t *store.Tariff) fields {
	return fields{
		{"id", &t.ID},
		{"name", &t.Name},
		{"currency", &t.Currency},
		{"free_waiting", &t.FreeWaiting},
	}
}

var tariffColumns = tariffFields(new(store.Tariff)).columns() + removalColumns

func scanTariff(r scanner) (t store.Tariff, err error) {
	err = tariffFields(&t).scan(r, removal(&t.Name, &t.RemovedAt)...)
	return t, err
}

func tariffRow(t store.Tariff) []any { return notRemoved(tariffFields(&t).arguments()) }

func (s *Store) CreateTariff(ctx context.Context, t store.Tariff) error {
	if err := t.Validate(); err != nil {
		return fmt.Errorf("create tariff: %w", err)
	}
	return s.create(ctx, fmt.Sprintf("create tariff %q", t.Name), "the name", t, tariffs, tariffColumns, tariffRow(t)...)
}

func (s *Store) SetFreeWaiting(ctx context.Context, id store.TariffID, free bool) (t store.Tariff, err error) {
	err = s.transact(ctx, "change tariff "+string(id), func(q tx) error {
		q.watch(ctx, tariffs, "id", id)
		old, err := scanTariff(queryRow(ctx, q, "SELECT "+tariffColumns+" FROM tariff WHERE id = $1", id))
		if err != nil {
			return err
		}
		t = old
		t.FreeWaiting = free
		if err := auditChange(ctx, q, old, t); err != nil {
			return err
		}
		n, err := affected(q.ExecContext(ctx, "UPDATE tariff SET free_waiting = $1 WHERE id = $2", flag(free), id))
		return noted(q, tariffs, id, n, err)
	})
	return t, err
}

func (s *Store) ListTariffs(ctx context.Context, p store.Page) ([]store.Tariff, error) {
	w := removed(p)
	w.search(p.Search, store.Scope{}, "tariff", searched{texts: nameColumn(p)})
	return list(ctx, s, "list tariffs", scanTariff, tariffColumns, "tariff", w, p)
}

const rateColumns = "tariff_id, service, prefix, begins_at, per_minute, first_s, next_s, terms"

func scanRate(r scanner) (t store.Rate, err error) {
	err = r.Scan(&t.TariffID, &t.Service, &t.Prefix, instant{&t.From},
		&t.PerMinute, span{&t.First, time.Second}, span{&t.Next, time.Second}, termsTo{price: &t.Price, rate: &t})
	if t.State != store.RatePriced {
		t.PerMinute = 0
	}
	return t, err
}

// prohibitive is stored as the price of a rate that has none, so that a release without rate states refuses the call instead of making it
// free.
const prohibitive = 999_999_999 * money.Unit

func rateRow(r store.Rate) []any {
	terms := termsOf(r.Price, time.Time{})
	terms.Name, terms.Search = r.Name, searchableRateName(r.Name)
	terms.State = r.State
	if r.State != store.RatePriced {
		r.PerMinute = prohibitive
	}
	return []any{r.TariffID, r.Service, r.Prefix, micros(r.From), r.PerMinute, seconds(r.First), seconds(r.Next), terms.text()}
}

// oneRate finds the rate of a tariff, service, prefix and time.
const oneRate = " WHERE tariff_id = $1 AND service = $2 AND prefix = $3 AND begins_at = $4"

const replaceRate = `ON CONFLICT (tariff_id, service, prefix, begins_at) DO UPDATE SET
	per_minute = excluded.per_minute, first_s = excluded.first_s, next_s = excluded.next_s, terms = excluded.terms`

func (s *Store) PutRate(ctx context.Context, r store.Rate) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("put rate: %w", err)
	}
	return s.transact(ctx, "put rate", func(q tx) error {
		q.watchRate(ctx, r)
		old, err := was(ctx, q, scanRate, "SELECT "+rateColumns+" FROM tariff_rate"+oneRate, r.TariffID, r.Service, r.Prefix, micros(r.From))
		if err != nil {
			return err
		}
		if err := auditAndNote(ctx, q, old, r, rates, r.TariffID, string(r.Service), r.Prefix); err != nil {
			return err
		}
		return s.finish(ctx, q, func(p *pipeline) { p.insert("tariff_rate", rateColumns, replaceRate, [][]any{rateRow(r)}) })
	})
}

// notedSingly is the largest write of rates that replicas follow one by one. Beyond it they read the range of prefixes.
const notedSingly = 50

func (s *Store) PutRates(ctx context.Context, list []store.Rate) error {
	if len(list) == 0 {
		return nil
	}
	tariff := list[0].TariffID
	var all [][]any
	seen := map[string]bool{}
	for _, r := range list {
		key := fmt.Sprint(r.Service, " ", r.Prefix, " ", micros(r.From))
		err := r.Validate()
		switch {
		case err == nil && r.TariffID != tariff:
			err = fmt.Errorf("%w rates: they belong to several tariffs; put each tariff's rates separately", store.ErrInvalid)
		case err == nil && seen[key]:
			err = fmt.Errorf("%w rates: there are two for %s by %q from the same time; leave one out", store.ErrInvalid, r.Service, r.Prefix)
		}
		if err != nil {
			return fmt.Errorf("put rates: %w", err)
		}
		seen[key] = true
		all = append(all, rateRow(r))
	}
	return s.transact(ctx, "put rates", func(q tx) error {
		q.watchRateList(ctx, list, all)
		if err := auditChange(ctx, q, nil, store.RateList(list)); err != nil {
			return err
		}
		if err := s.finish(ctx, q, func(p *pipeline) { p.insert("tariff_rate", rateColumns, replaceRate, all) }); err != nil {
			return err
		}
		if len(list) > notedSingly {
			byPrefix := func(a, b store.Rate) int { return strings.Compare(a.Prefix, b.Prefix) }
			changed(q, rates, tariff, prefixRange{slices.MinFunc(list, byPrefix).Prefix, slices.MaxFunc(list, byPrefix).Prefix}.detail())
			return nil
		}
		for _, r := range list {
			changed(q, rates, tariff, string(r.Service), r.Prefix)
		}
		return nil
	})
}

func (t tx) watchRate(ctx context.Context, r store.Rate) {
	t.watchAll(ctx, "tariff_rate", rateKeyColumns, [][]any{{r.TariffID, r.Service, micros(r.From), r.Prefix}})
}

// watchRateList is watch for rates of one tariff whose rows are written whole, and so need not be read again.
func (t tx) watchRateList(ctx context.Context, list []store.Rate, written [][]any) {
	c := t.capture
	if c == nil || c.inherited {
		return
	}
	rows := c.of(revised("tariff_rate"))
	for _, row := range written {
		address := rows.addressOf(clean(row))
		rows.after[address] = row
		if len(c.fields) <= maxFieldRows {
			c.fields[address] = revision.Fields{revision.Whole}
		}
	}
	byService := map[store.Service][]store.Rate{}
	for _, r := range list {
		byService[r.Service] = append(byService[r.Service], r)
	}
	p := &pipeline{manyRows: t.manyRows}
	for _, part := range byService {
		condition, args := aroundRates(part)
		rows.where(p, condition, args, func(address string, row revision.Row) {
			if rows.after[address] != nil {
				rows.before[address] = row
			}
		})
	}
	c.failed = t.session.precede(ctx, p)
}

// aroundRates selects at least some rates of one tariff and service. Its ranges bound the scan: without fresh statistics, PostgreSQL
// reads the whole tariff for a list of prefixes.
func aroundRates(list []store.Rate) (condition string, args []any) {
	var prefixes []string
	var times []int64
	for _, r := range list {
		prefixes, times = append(prefixes, r.Prefix), append(times, micros(r.From))
	}
	if len(list) <= maxFieldRows {
		condition, args = among("prefix", prefixes)
		condition += " AND "
	}
	n := len(args)
	condition += fmt.Sprintf("tariff_id = $%d AND service = $%d AND prefix BETWEEN $%d AND $%d AND begins_at BETWEEN $%d AND $%d",
		n+1, n+2, n+3, n+4, n+5, n+6)
	return condition, append(args, list[0].TariffID, list[0].Service, slices.Min(prefixes), slices.Max(prefixes),
		slices.Min(times), slices.Max(times))
}

func (s *Store) DeleteRate(ctx context.Context, r store.Rate) error {
	return s.transact(ctx, "delete rate", func(q tx) error {
		q.watchRate(ctx, r)
		old, err := scanRate(queryRow(ctx, q, "DELETE FROM tariff_rate"+oneRate+" RETURNING "+rateColumns, r.TariffID, r.Service, r.Prefix, micros(r.From)))
		if err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, nil, rates, r.TariffID, string(r.Service), r.Prefix)
	})
}

func (s *Store) ListRates(ctx context.Context, t store.TariffID) ([]store.Rate, error) {
	return all(ctx, s, fmt.Sprintf("rates of tariff %s", t), scanRate,
		"SELECT "+rateColumns+" FROM tariff_rate WHERE tariff_id = $1 ORDER BY service, prefix, begins_at", t)
}

func (s *Store) RateFor(ctx context.Context, a store.Account, service store.Service, number string, at time.Time) (r store.Rate, err error) {
	what := fmt.Sprintf("rate of account %q for %s by %q", a.Name, service, number)
	err = s.query(ctx, what, func(q querier) error {
		tariff := a.TariffID
		if a.ProductID != "" {
			if tariff, err = tariffOfProduct(ctx, q, a, service, number); err != nil {
				return err
			}
		}
		condition, args := startsOf(number, tariff, service, micros(at))
		latest, err := rows(ctx, q, func(row scanner) (store.Rate, error) {
			free := false
			r, err := scanRate(beside{row, []any{&free}})
			r.FreeWaiting, r.Name = free, ""
			return r, err
		}, "SELECT "+rateColumns+`, (SELECT free_waiting FROM tariff WHERE tariff.id = r.tariff_id) FROM tariff_rate r
			WHERE tariff_id = $1 AND service = $2 AND `+condition+` AND begins_at = (SELECT MAX(begins_at) FROM tariff_rate begun
				WHERE begun.tariff_id = $1 AND begun.service = $2 AND begun.prefix = r.prefix AND begun.begins_at <= $3)
			ORDER BY length(prefix) DESC`, args...)
		if err == nil {
			r, err = firstInForce(latest)
		}
		return err
	})
	return r, err
}

// RateSpan returns the time around at in which RateFor has the same answer. until is zero if no later rate is known.
func (s *Store) RateSpan(ctx context.Context, a store.Account, service store.Service, number string, at time.Time,
) (from, until time.Time, err error) {
	err = s.query(ctx, fmt.Sprintf("rates of account %q for %s by %q", a.Name, service, number), func(q querier) error {
		tariff, err := tariffOfProduct(ctx, q, a, service, number)
		if err != nil {
			return err
		}
		condition, args := startsOf(number, tariff, service, micros(at))
		return q.QueryRowContext(ctx, `SELECT COALESCE(MAX(CASE WHEN begins_at <= $3 THEN begins_at END), 0),
			COALESCE(MIN(CASE WHEN begins_at > $3 THEN begins_at END), 0)
			FROM tariff_rate WHERE tariff_id = $1 AND service = $2 AND `+condition, args...).Scan(instant{&from}, instant{&until})
	})
	return from, until, err
}

// firstInForce picks among the current rates of a number's prefixes, the longest first.
func firstInForce(rates []store.Rate) (store.Rate, error) {
	for _, r := range rates {
		switch {
		case r.State == store.RatePriced:
			return r, nil
		case r.State == store.RateBlocked && !fault.Planted(fault.BlockIgnored):
			return store.Rate{}, store.ErrBlockedPrefix
		}
	}
	return store.Rate{}, store.ErrNotFound
}

// beside reads more columns than are asked for.
type beside struct {
	scanner
	to []any
}

func (b beside) Scan(dest ...any) error { return b.scanner.Scan(append(dest, b.to...)...) }

// startsOf returns the condition that the column prefix is empty or a prefix of number. It appends its arguments to args.
func startsOf(number string, args ...any) (condition string, all []any) {
	prefixes := []string{""}
	for i, c := range number {
		if c < '0' || c > '9' || i == store.MaxDigits {
			break
		}
		prefixes = append(prefixes, number[:i+1])
	}
	w := where{args: args}
	w.in("prefix", prefixes)
	return w.conditions[0], w.args
}
