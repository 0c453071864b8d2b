package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

const (
	productColumns = "id, name, currency"
	serviceColumns = "product_id, service, prefix, tariff_id, currency"
)

func scanProduct(r scanner) (p store.Product, err error) {
	err = r.Scan(&p.ID, &p.Name, &p.Currency)
	return p, err
}

func (s *Store) PutProduct(ctx context.Context, p store.Product) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("put product: %w", err)
	}
	return s.transact(ctx, fmt.Sprintf("put product %q", p.Name), func(q tx) error {
		q.watch(ctx, products, "id", p.ID)
		q.watch(ctx, "product_service", "product_id", p.ID)
		if err := auditProduct(ctx, q, p); err != nil {
			return err
		}
		_, err := insert(ctx, q, "product", productColumns, "ON CONFLICT (id) DO UPDATE SET name = excluded.name", p.ID, p.Name, p.Currency)
		if err != nil {
			return s.taken(err, "the name")
		}
		var ids []store.TariffID
		var services [][]any
		for _, v := range p.Services {
			ids, services = append(ids, v.TariffID), append(services, []any{p.ID, v.Service, v.Prefix, v.TariffID, p.Currency})
		}
		if err := s.tariffsFit(ctx, q, ids, p.Currency); err != nil {
			return err
		}
		changed(q, products, p.ID)
		return s.finish(ctx, q, func(w *pipeline) {
			w.exec("DELETE FROM product_service WHERE product_id = $1", p.ID)
			w.insert("product_service", serviceColumns, "", services)
		})
	})
}

// tariffsFit returns an error unless all the tariffs can charge in a currency. The table would refuse some of it too,
// but not say why.
func (s *Store) tariffsFit(ctx context.Context, q tx, ids []store.TariffID, currency string) error {
	var list []store.Tariff
	p := s.newPipeline()
	queryAmong(p, collect(&list, scanTariff), "SELECT "+tariffColumns+" FROM tariff WHERE id", ids)
	if err := q.run(ctx, p); err != nil {
		return err
	}
	byID := map[store.TariffID]store.Tariff{}
	for _, t := range list {
		byID[t.ID] = t
	}
	for _, id := range ids {
		t, found := byID[id]
		if err := usableTariff(id, t, found, currency); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) DeleteProduct(ctx context.Context, id store.ProductID) error {
	return s.transact(ctx, "remove product", func(q tx) error {
		q.watch(ctx, products, "id", id)
		q.watch(ctx, "product_service", "product_id", id)
		q.watch(ctx, accounts, "product_id", id)
		old, err := wholeProduct(ctx, q, id)
		if err != nil {
			return q.gone(err)
		}
		if err := unused(ctx, q, products, id, old.Name, "give those another product, or none, first"); err != nil {
			return err
		}
		for _, statement := range []string{"UPDATE account SET product_id = NULL WHERE product_id = $1", // of removed ones
			"DELETE FROM product_service WHERE product_id = $1", "DELETE FROM product WHERE id = $1"} {
			if _, err := q.ExecContext(ctx, statement, id); err != nil {
				return err
			}
		}
		return auditAndNote(ctx, q, old, nil, products, id)
	})
}

// wholeProduct reads a product with its services.
func wholeProduct(ctx context.Context, q tx, id store.ProductID) (p store.Product, err error) {
	if p, err = scanProduct(queryRow(ctx, q, "SELECT "+productColumns+" FROM product WHERE id = $1", id)); err != nil {
		return p, err
	}
	p.Services, err = rows(ctx, q, func(r scanner) (v store.ProductService, err error) {
		err = r.Scan(&v.Service, &v.Prefix, &v.TariffID)
		return v, err
	}, "SELECT service, prefix, tariff_id FROM product_service WHERE product_id = $1 ORDER BY service, prefix", id)
	return p, err
}

// auditProduct enters in the audit trail what a product becomes.
func auditProduct(ctx context.Context, q tx, p store.Product) error {
	if store.AuditorOf(ctx) == nil {
		return nil
	}
	old, err := wholeProduct(ctx, q, p.ID)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return auditChange(ctx, q, nil, p)
	case err != nil:
		return err
	}
	return auditChange(ctx, q, old, p)
}

func (s *Store) ListProducts(ctx context.Context, p store.Page) ([]store.Product, error) {
	var w where
	w.search(p.Search, store.Scope{}, "product", inName)
	found, err := list(ctx, s, "list products", scanProduct, productColumns, "product", w, p)
	if err != nil || len(found) == 0 {
		return found, err
	}
	return found, s.addServices(ctx, found)
}

// addServices reads the services of products that follow one another by id.
func (s *Store) addServices(ctx context.Context, list []store.Product) error {
	type service struct {
		product store.ProductID
		store.ProductService
	}
	services, err := all(ctx, s, "services of products", func(r scanner) (v service, err error) {
		err = r.Scan(&v.product, &v.Service, &v.Prefix, &v.TariffID)
		return v, err
	}, "SELECT product_id, service, prefix, tariff_id FROM product_service WHERE product_id BETWEEN $1 AND $2 ORDER BY product_id, service, prefix",
		list[0].ID, list[len(list)-1].ID)
	of := map[store.ProductID][]store.ProductService{}
	for _, v := range services {
		of[v.product] = append(of[v.product], v.ProductService)
	}
	for i := range list {
		list[i].Services = of[list[i].ID]
	}
	return err
}

// tariffOfProduct is the tariff that an account with a product pays by.
func tariffOfProduct(ctx context.Context, q querier, a store.Account, service store.Service, number string) (tariff store.TariffID, err error) {
	condition, args := startsOf(number, a.ProductID, service)
	err = queryRow(ctx, q, "SELECT tariff_id FROM product_service WHERE product_id = $1 AND service = $2 AND "+condition+
		" ORDER BY length(prefix) DESC LIMIT 1", args...).Scan(&tariff)
	if errors.Is(err, sql.ErrNoRows) {
		return a.TariffID, nil
	}
	return tariff, err
}
