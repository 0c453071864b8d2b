package pricing

import (
	"context"
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type productResource struct {
	store interface {
		lookup.Store
		store.Products
	}
	country telephone.Country
}

func registerProducts(s *rest.Server) {
	h := productResource{store: s.Store, country: s.Country}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/products", ID: "list-products", Tag: "Tariffs",
		Summary: "List products", Access: auth.Operator}, h.listProducts)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/products/{product}", ID: "put-product", Tag: "Tariffs",
		Summary: "Create or replace a product, which maps services to tariffs",
		Doc: "The product is created if it does not exist. Its accounts are rated by these tariffs, and by their own for other services. " +
			"Active stays keep their prices.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.putProduct)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/products/{product}", ID: "get-product", Tag: "Tariffs",
		Summary: "Show a product", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, lookup.WithFound(h.product, h.getProduct))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/products/{product}", ID: "edit-product", Tag: "Tariffs",
		Summary: "Rename a product", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editProduct)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/products/{product}", ID: "remove-product", Tag: "Tariffs",
		Summary: "Remove a product", Doc: "This fails while an account uses it.", Access: auth.Operator,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(h.product, h.removeProduct))
}

func productView(p store.Product) v1.Product {
	v := v1.Product{ID: string(p.ID), Name: p.Name, Currency: p.Currency, Services: []v1.ProductService{}}
	for _, service := range p.Services {
		v.Services = append(v.Services,
			v1.ProductService{Service: string(service.Service), Prefix: service.Prefix, Tariff: string(service.TariffID)})
	}
	return v
}

func productLabels(p *v1.Product) (labels []lookup.Label) {
	for i, service := range p.Services {
		labels = append(labels, lookup.Label{ID: service.Tariff, Name: &p.Services[i].TariffName})
	}
	return labels
}

func (h productResource) listProducts(ctx context.Context, in *struct{ rest.SearchPaging }) (*rest.Reply[v1.Page[v1.Product]], error) {
	rows, err := h.store.ListProducts(ctx, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(p store.Product) string { return string(p.ID) }, productView)
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, productLabels)
}

// InProduct is a product in a path.
type InProduct struct {
	Product string `path:"product" minLength:"1" maxLength:"255" doc:"Id or name" example:"Business"`
}

func (in InProduct) IDOrName() string { return in.Product }

// product finds one by id or name.
func (h productResource) product(ctx context.Context, idOrName string) (store.Product, error) {
	p, err := h.store.ProductNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = lookup.Missing(ctx, h.store, http.StatusNotFound, store.NamedProduct, idOrName)
	}
	return p, err
}

func (h productResource) getProduct(ctx context.Context, p store.Product, _ *InProduct) (*rest.Reply[v1.Product], error) {
	return lookup.Labelled(ctx, h.store, productView(p), productLabels)
}

func (h productResource) editProduct(ctx context.Context, in *struct {
	InProduct
	Body v1.Rename
}) (*rest.Reply[v1.Product], error) {
	p, err := h.product(ctx, in.Product)
	if err == nil {
		p.Name, err = store.CleanName(in.Body.Name)
	}
	if err == nil {
		err = h.store.PutProduct(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, productView(p), productLabels)
}

func (h productResource) removeProduct(ctx context.Context, p store.Product, _ *InProduct) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.DeleteProduct(ctx, p.ID)
}

func (h productResource) putProduct(ctx context.Context, in *struct {
	InProduct
	Body v1.PutProduct
}) (*rest.Reply[v1.Product], error) {
	p, err := h.store.ProductNamed(ctx, in.Product)
	found := !errors.Is(err, store.ErrNotFound)
	switch {
	case found && err != nil:
		return nil, err
	case !found && uuid.Validate(in.Product) == nil:
		return nil, problem.New(http.StatusNotFound, "no product has the id %s; to create one, give a name", in.Product)
	case !found:
		name, err := store.CleanName(in.Product)
		if err != nil {
			return nil, err
		}
		p = store.Product{ID: store.NewProductID(), Name: name, Currency: in.Body.Currency}
	case p.Currency != in.Body.Currency:
		return nil, problem.New(http.StatusUnprocessableEntity,
			"currency %s: product %s uses %s, which cannot be changed; create another product", in.Body.Currency, p.Name, p.Currency)
	}
	p.Services = nil
	for _, v := range in.Body.Services {
		t, err := lookup.Tariff(ctx, h.store, v.Tariff)
		if err != nil {
			return nil, err
		}
		prefix, err := h.country.Prefix(v.Prefix)
		if err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "prefix: %s", err)
		}
		p.Services = append(p.Services, store.ProductService{Service: store.Service(v.Service), Prefix: prefix, TariffID: t.ID})
	}
	if err := h.store.PutProduct(ctx, p); err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, productView(p), productLabels)
}
