package api

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/calllink"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/joinlink"
	"github.com/conclave-voice/conclave/store"
)

// usualCallLinkTime is long, because such a link is on a web site.
const usualCallLinkTime = 365 * 24 * time.Hour

// callLinks has the handlers of the links by which visitors call a customer.
type callLinks struct {
	offices      store.Offices
	directory    directory.Directory
	keys         joinlink.Keys
	portalURL    string
	now          func() time.Time
	findCustomer func(ctx context.Context, idOrName string) (store.Customer, error)
	findNumber   func(ctx context.Context, idOrNumber string) (store.AccessNumber, error)
}

func (s *server) callLinks() {
	h := callLinks{
		offices: s.Store, directory: directory.Directory{Catalogue: s.Store, Realm: s.Realm}, keys: s.LinkKeys, portalURL: s.PortalURL,
		now: s.now, findCustomer: s.customer, findNumber: s.number,
	}
	const path = "/customers/{customer}/call-links"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodPost, path: path, id: "make-call-link", tag: "Office",
		summary: "Create a link by which visitors call a number, a user or a group from a browser",
		doc:     "Anyone who has the link can call that target until the link expires or is revoked. The customer pays as for any inbound call.",
		access:  auth.Manager, errors: refusals}, h.create)
	register(s, endpoint{method: http.MethodDelete, path: path, id: "revoke-call-links", tag: "Office",
		summary: "Revoke all call links of a customer", doc: "Active calls are not affected.", access: auth.Manager, errors: refusals}, h.revoke)
}

// customer finds the one whose links a request is about.
func (h callLinks) customer(ctx context.Context, idOrName string) (store.CustomerID, error) {
	c, err := h.findCustomer(ctx, idOrName)
	if err != nil {
		return "", err
	}
	about(ctx, store.Object{Kind: "office", ID: string(c.ID), Name: c.Name}, c.ID)
	return c.ID, nil
}

func (h callLinks) create(ctx context.Context, in *struct {
	InCustomer
	Body v1.MakeCallLink
}) (*reply[v1.CallLink], error) {
	customer, err := h.customer(ctx, in.Customer)
	if err != nil {
		return nil, err
	}
	link, err := h.linkTo(ctx, customer, strings.TrimSpace(in.Body.To))
	if err != nil {
		return nil, err
	}
	link.Name = strings.TrimSpace(in.Body.Name)
	if link.Until, err = linkExpiry(in.Body.Until, h.now(), usualCallLinkTime); err != nil {
		return nil, err
	}
	if link.Version, err = calllink.Version(ctx, h.directory, customer); err != nil {
		return nil, err
	}
	view := v1.CallLink{To: link.To, Until: link.Until}
	if view.Path, err = calllink.Sign(h.keys, link); err != nil {
		return nil, err
	}
	if h.portalURL != "" {
		view.URL = h.portalURL + view.Path
	}
	return &reply[v1.CallLink]{view}, nil
}

// linkTo does not tell the targets of other customers from those that do not exist.
func (h callLinks) linkTo(ctx context.Context, customer store.CustomerID, to string) (calllink.Link, error) {
	if user, found := h.directory.Colleague(ctx, customer, to); found {
		return calllink.Link{Customer: customer, To: user.Username, User: true, Target: user.Key()}, nil
	}
	if g, err := h.directory.Group(ctx, customer, to); !errors.Is(err, store.ErrNotFound) {
		return calllink.Link{Customer: customer, To: g.Name, Group: true, Target: string(g.ID)}, err
	}
	n, err := h.findNumber(ctx, to)
	var owner store.CustomerID
	if err == nil {
		owner, err = calllink.Owner(ctx, h.directory, n)
	}
	if problem.Status(err) == http.StatusNotFound || errors.Is(err, store.ErrNotFound) || err == nil && owner != customer {
		err = problem.New(http.StatusUnprocessableEntity, "to %q: write one of the customer's own access numbers, users or groups", to)
	}
	return calllink.Link{Customer: customer, To: n.Number, Target: string(n.ID)}, err
}

func (h callLinks) revoke(ctx context.Context, in *InCustomer) (*struct{}, error) {
	customer, err := h.customer(ctx, in.Customer)
	if err != nil {
		return nil, err
	}
	_, err = h.offices.EditOffice(ctx, customer, func(o *store.Office) error {
		o.CallLinkVersion++
		return nil
	})
	return nil, err
}
