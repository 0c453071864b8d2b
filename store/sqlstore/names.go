package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// listNamed lists what w selects and has a name, or one of its spellings if nothing has it. These
// are looked up by the index of the column. There is no column for one form of all spellings,
// because nodes of an earlier release would not fill it.
func listNamed[T any](ctx context.Context, s *Store, what string, scan func(scanner) (T, error), columns, table string, w where, column, name string, p store.Page) ([]T, error) {
	exact := where{slices.Clone(w.conditions), slices.Clone(w.args)}
	exact.and(column+" = ?", name)
	found, err := list(ctx, s, what, scan, columns, table, exact, p)
	if err != nil || len(found) > 0 {
		return found, err
	}
	if p.After != "" { // the earlier pages may have had some
		n, err := find(ctx, s, what, scanValue[int64],
			"SELECT COUNT(*) FROM (SELECT 1 FROM "+table+exact.text()+" LIMIT 1) AS one", exact.args...)
		if err != nil || n > 0 {
			return nil, err
		}
	}
	// Within, there is no order for which SQLite would rather take the index of ids.
	w.in(column, store.Spellings(name))
	alike := where{[]string{"id IN (SELECT id FROM " + table + w.text() + ")"}, w.args}
	return list(ctx, s, what, scan, columns, table, alike, p)
}

// findNamed finds one by id or name, in a table where no two have the same name.
func findNamed[T any](ctx context.Context, s *Store, scan func(scanner) (T, error), columns, table, idOrName string, id func(T) string) (one T, err error) {
	what := fmt.Sprintf("%s %q", table, idOrName)
	one, err = find(ctx, s, what, scan, "SELECT "+columns+" FROM "+table+" WHERE id = $1", idOrName)
	if !errors.Is(err, store.ErrNotFound) {
		return one, err
	}
	alike, err := listNamed(ctx, s, what, scan, columns, table, where{}, "name", idOrName, store.Page{})
	switch {
	case err != nil:
		return one, err
	case len(alike) == 0:
		return one, fmt.Errorf("%s: %w", what, store.ErrNotFound)
	case len(alike) == 1:
		return alike[0], nil
	}
	var ids []string
	for _, a := range alike {
		ids = append(ids, id(a))
	}
	return one, fmt.Errorf("%w name %q: %d names match; give the id, one of %s",
		store.ErrInvalid, idOrName, len(alike), strings.Join(ids, ", "))
}

func (s *Store) TariffNamed(ctx context.Context, idOrName string) (t store.Tariff, err error) {
	what := fmt.Sprintf("tariff %q", idOrName)
	if s.memo == nil { // a draft asks all that follows in one round trip
		return draftResult(ctx, s, what, func(d *draft) (store.Tariff, error) { return d.TariffNamed(ctx, idOrName) })
	}
	t, err = findNamed(ctx, s, scanTariff, tariffColumns, "tariff", idOrName, func(t store.Tariff) string { return string(t.ID) })
	if !errors.Is(err, store.ErrNotFound) {
		return t, err
	}
	var w where
	w.is("removed_at > 0").in("removed_name", store.Spellings(idOrName))
	return find(ctx, s, what, scanTariff, "SELECT "+tariffColumns+" FROM tariff"+w.text()+" ORDER BY removed_at DESC LIMIT 1", w.args...)
}

func (s *Store) ProductNamed(ctx context.Context, idOrName string) (store.Product, error) {
	p, err := findNamed(ctx, s, scanProduct, productColumns, "product", idOrName, func(p store.Product) string { return string(p.ID) })
	if err != nil {
		return p, err
	}
	found := []store.Product{p}
	err = s.addServices(ctx, found)
	return found[0], err
}
