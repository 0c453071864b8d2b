package accounts

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// branding has the handlers of the operator's and the customers' branding. The zero store.Customer stands for the operator.
type branding struct {
	store        store.Brands
	findCustomer func(ctx context.Context, idOrName string) (store.Customer, error)
	convertLogo  func(ctx context.Context) ([]byte, error)
}

func registerBranding(s *rest.Server) {
	h := branding{store: s.Store, findCustomer: lookup.Finder(s.Store, lookup.Customer),
		convertLogo: func(ctx context.Context) ([]byte, error) {
			return rest.ParseFile(ctx, s.Workers, brand.ConvertLogo, brand.LogoBox, rest.Uploaded(ctx))
		}}
	h.registerOperators(s)
	h.registerCustomers(s)
}

var logoDoc = fmt.Sprintf("The body is the file: PNG, JPEG or GIF of at most %d MiB and %d pixels a side. "+
	"It is scaled down to fit %d × %d pixels, and stored as PNG.", brand.MaxUpload>>20, brand.MaxSide, brand.LogoBox.X, brand.LogoBox.Y)

func (h branding) registerOperators(s *rest.Server) {
	var operator store.Customer
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/branding", ID: "get-branding", Tag: "Branding",
		Summary: "Show the operator's branding", Doc: "It appears on the portal, the meeting pages and e-mails.", Access: auth.Reader},
		func(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Branding], error) {
			return h.get(ctx, operator)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/branding", ID: "edit-branding", Tag: "Branding",
		Summary: "Change the operator's name or colour", Access: auth.Operator},
		func(ctx context.Context, in *struct{ Body v1.BrandingEdit }) (*rest.Reply[v1.Branding], error) {
			return h.edit(ctx, operator, in.Body)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/branding/logo", ID: "upload-logo", Tag: "Branding",
		Summary: "Upload the operator's logo", Doc: logoDoc, Access: auth.Operator, File: brand.MaxUpload,
		Errors: []int{http.StatusRequestTimeout}},
		func(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Branding], error) {
			return h.uploadLogo(ctx, operator)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/branding/logo", ID: "remove-logo", Tag: "Branding",
		Summary: "Remove the operator's logo", Access: auth.Operator, Errors: []int{http.StatusNotFound}},
		func(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Branding], error) {
			return h.removeLogo(ctx, operator)
		})
}

func (h branding) registerCustomers(s *rest.Server) {
	const path = "/customers/{customer}/branding"
	notFound := []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "get-customer-branding", Tag: "Branding",
		Summary: "Show a customer's branding", Doc: "It replaces the operator's on the meeting pages of the customer's rooms.",
		Access: auth.Reader, Errors: notFound}, h.ofCustomer(h.get))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: path, ID: "edit-customer-branding", Tag: "Branding",
		Summary: "Change the name or colour on a customer's meeting pages", Access: auth.Manager, Errors: notFound},
		lookup.WithFound(h.findCustomer, func(ctx context.Context, c store.Customer, in *struct {
			lookup.InCustomer
			Body v1.BrandingEdit
		}) (*rest.Reply[v1.Branding], error) {
			return h.edit(ctx, c, in.Body)
		}))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: path + "/logo", ID: "upload-customer-logo", Tag: "Branding",
		Summary: "Upload a customer's logo", Doc: logoDoc, Access: auth.Manager, File: brand.MaxUpload,
		Errors: []int{http.StatusNotFound, http.StatusRequestTimeout}}, h.ofCustomer(h.uploadLogo))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: path + "/logo", ID: "remove-customer-logo", Tag: "Branding",
		Summary: "Remove a customer's logo", Access: auth.Manager, Errors: notFound}, h.ofCustomer(h.removeLogo))
}

type brandingHandler[In any] func(context.Context, In) (*rest.Reply[v1.Branding], error)

// ofCustomer applies a handler to the customer in the path.
func (h branding) ofCustomer(handle brandingHandler[store.Customer]) brandingHandler[*lookup.InCustomer] {
	return lookup.WithFound(h.findCustomer,
		func(ctx context.Context, c store.Customer, _ *lookup.InCustomer) (*rest.Reply[v1.Branding], error) {
			return handle(ctx, c)
		})
}

func BrandingView(customerName string, b store.Brand) v1.Branding {
	return v1.Branding{CustomerID: string(b.CustomerID), CustomerName: customerName, Name: b.Name, Colour: b.Colour,
		Logo: brand.LogoPath(b.Logo)}
}

func (h branding) get(ctx context.Context, c store.Customer) (*rest.Reply[v1.Branding], error) {
	b, err := h.store.Brand(ctx, c.ID)
	return &rest.Reply[v1.Branding]{Body: BrandingView(c.Name, b)}, err
}

func (h branding) edit(ctx context.Context, c store.Customer, body v1.BrandingEdit) (*rest.Reply[v1.Branding], error) {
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

func (h branding) uploadLogo(ctx context.Context, c store.Customer) (*rest.Reply[v1.Branding], error) {
	image, err := h.convertLogo(ctx)
	if err != nil {
		return nil, err
	}
	return h.save(ctx, c, store.BrandEdit{Logo: &image})
}

func (h branding) removeLogo(ctx context.Context, c store.Customer) (*rest.Reply[v1.Branding], error) {
	b, err := h.store.Brand(ctx, c.ID)
	if err != nil {
		return nil, err
	}
	if b.Logo == "" {
		return nil, problem.New(http.StatusNotFound, "there is no logo to remove")
	}
	return h.save(ctx, c, store.BrandEdit{Logo: new([]byte)})
}

func (h branding) save(ctx context.Context, c store.Customer, e store.BrandEdit) (*rest.Reply[v1.Branding], error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "branding", ID: string(c.ID), Name: c.Name}, c.ID)
	b, err := h.store.EditBrand(ctx, c.ID, e)
	return &rest.Reply[v1.Branding]{Body: BrandingView(c.Name, b)}, err
}
