package api

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// branding has the handlers of the operator's and the customers' branding. The zero store.Customer stands for the operator.
type branding struct {
	store        store.Brands
	findCustomer func(ctx context.Context, idOrName string) (store.Customer, error)
	convertLogo  func(ctx context.Context) ([]byte, error)
}

func registerBranding(s *server) {
	h := branding{store: s.Store, findCustomer: finder(s.Store, lookUpCustomer), convertLogo: func(ctx context.Context) ([]byte, error) {
		return parse(ctx, s.Workers, brand.ConvertLogo, brand.LogoBox, uploaded(ctx))
	}}
	h.registerOperators(s)
	h.registerCustomers(s)
}

var logoDoc = fmt.Sprintf("The body is the file: PNG, JPEG or GIF of at most %d MiB and %d pixels a side. "+
	"It is scaled down to fit %d × %d pixels, and stored as PNG.", brand.MaxUpload>>20, brand.MaxSide, brand.LogoBox.X, brand.LogoBox.Y)

func (h branding) registerOperators(s *server) {
	var operator store.Customer
	register(s, endpoint{method: http.MethodGet, path: "/branding", id: "get-branding", tag: "Branding",
		summary: "Show the operator's branding", doc: "It appears on the portal, the meeting pages and e-mails.", access: auth.Reader},
		func(ctx context.Context, _ *empty) (*reply[v1.Branding], error) { return h.get(ctx, operator) })
	register(s, endpoint{method: http.MethodPatch, path: "/branding", id: "edit-branding", tag: "Branding",
		summary: "Change the operator's name or colour", access: auth.Operator},
		func(ctx context.Context, in *struct{ Body v1.BrandingEdit }) (*reply[v1.Branding], error) {
			return h.edit(ctx, operator, in.Body)
		})
	register(s, endpoint{method: http.MethodPost, path: "/branding/logo", id: "upload-logo", tag: "Branding",
		summary: "Upload the operator's logo", doc: logoDoc, access: auth.Operator, file: brand.MaxUpload,
		errors: []int{http.StatusRequestTimeout}},
		func(ctx context.Context, _ *empty) (*reply[v1.Branding], error) { return h.uploadLogo(ctx, operator) })
	register(s, endpoint{method: http.MethodDelete, path: "/branding/logo", id: "remove-logo", tag: "Branding",
		summary: "Remove the operator's logo", access: auth.Operator, errors: []int{http.StatusNotFound}},
		func(ctx context.Context, _ *empty) (*reply[v1.Branding], error) { return h.removeLogo(ctx, operator) })
}

func (h branding) registerCustomers(s *server) {
	const path = "/customers/{customer}/branding"
	notFound := []int{http.StatusNotFound}
	register(s, endpoint{method: http.MethodGet, path: path, id: "get-customer-branding", tag: "Branding",
		summary: "Show a customer's branding", doc: "It replaces the operator's on the meeting pages of the customer's rooms.",
		access: auth.Reader, errors: notFound}, h.ofCustomer(h.get))
	register(s, endpoint{method: http.MethodPatch, path: path, id: "edit-customer-branding", tag: "Branding",
		summary: "Change the name or colour on a customer's meeting pages", access: auth.Manager, errors: notFound},
		withFound(h.findCustomer, func(ctx context.Context, c store.Customer, in *struct {
			InCustomer
			Body v1.BrandingEdit
		}) (*reply[v1.Branding], error) {
			return h.edit(ctx, c, in.Body)
		}))
	register(s, endpoint{method: http.MethodPost, path: path + "/logo", id: "upload-customer-logo", tag: "Branding",
		summary: "Upload a customer's logo", doc: logoDoc, access: auth.Manager, file: brand.MaxUpload,
		errors: []int{http.StatusNotFound, http.StatusRequestTimeout}}, h.ofCustomer(h.uploadLogo))
	register(s, endpoint{method: http.MethodDelete, path: path + "/logo", id: "remove-customer-logo", tag: "Branding",
		summary: "Remove a customer's logo", access: auth.Manager, errors: notFound}, h.ofCustomer(h.removeLogo))
}

type brandingHandler[In any] func(context.Context, In) (*reply[v1.Branding], error)

// ofCustomer applies a handler to the customer in the path.
func (h branding) ofCustomer(handle brandingHandler[store.Customer]) brandingHandler[*InCustomer] {
	return withFound(h.findCustomer, func(ctx context.Context, c store.Customer, _ *InCustomer) (*reply[v1.Branding], error) {
		return handle(ctx, c)
	})
}

func brandingView(customerName string, b store.Brand) v1.Branding {
	return v1.Branding{CustomerID: string(b.CustomerID), CustomerName: customerName, Name: b.Name, Colour: b.Colour,
		Logo: brand.LogoPath(b.Logo)}
}

func (h branding) get(ctx context.Context, c store.Customer) (*reply[v1.Branding], error) {
	b, err := h.store.Brand(ctx, c.ID)
	return &reply[v1.Branding]{brandingView(c.Name, b)}, err
}

func (h branding) edit(ctx context.Context, c store.Customer, body v1.BrandingEdit) (*reply[v1.Branding], error) {
	var e store.BrandEdit
	if body.Name != nil {
		e.Name = new(strings.TrimSpace(*body.Name))
	}
	if body.Colour != nil {
		e.Colour = new(strings.TrimSpace(*body.Colour))
		if *e.Colour != "" {
			colour, err := brand.ParseColour(*e.Colour)
			if err != nil {
				return nil, err
			}
			*e.Colour = colour.String()
		}
	}
	return h.save(ctx, c, e)
}

func (h branding) uploadLogo(ctx context.Context, c store.Customer) (*reply[v1.Branding], error) {
	image, err := h.convertLogo(ctx)
	if err != nil {
		return nil, err
	}
	return h.save(ctx, c, store.BrandEdit{Logo: &image})
}

func (h branding) removeLogo(ctx context.Context, c store.Customer) (*reply[v1.Branding], error) {
	b, err := h.store.Brand(ctx, c.ID)
	if err != nil {
		return nil, err
	}
	if b.Logo == "" {
		return nil, problem.New(http.StatusNotFound, "there is no logo to remove")
	}
	return h.save(ctx, c, store.BrandEdit{Logo: new([]byte)})
}

func (h branding) save(ctx context.Context, c store.Customer, e store.BrandEdit) (*reply[v1.Branding], error) {
	setAuditObject(ctx, store.Object{Kind: "branding", ID: string(c.ID), Name: c.Name}, c.ID)
	b, err := h.store.EditBrand(ctx, c.ID, e)
	return &reply[v1.Branding]{brandingView(c.Name, b)}, err
}
