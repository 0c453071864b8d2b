package api

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/store"
)

// defaultCallLinkLifetime is long, because such a link is on a web site.
const defaultCallLinkLifetime = 365 * 24 * time.Hour

// defaultCallsPerAddress allows for a few colleagues behind one NAT.
const defaultCallsPerAddress = 3

// callLinks has the handlers of the links by which visitors call a customer.
type callLinks struct {
	links        store.CallLinks
	directory    directory.Directory
	keys         weblink.Keys
	portalURL    string
	now          func() time.Time
	findCustomer func(ctx context.Context, idOrName string) (store.Customer, error)
	findNumber   func(ctx context.Context, idOrNumber string) (store.AccessNumber, error)
}

func registerCallLinks(s *server) {
	h := callLinks{
		links: s.Store, directory: directory.Directory{Catalogue: s.Store, Realm: s.Realm}, keys: s.LinkKeys, portalURL: s.PortalURL,
		now: s.now, findCustomer: finder(s.Store, lookUpCustomer),
		findNumber: func(ctx context.Context, number string) (store.AccessNumber, error) {
			return lookUpNumber(ctx, s.Store, s.Country, number)
		},
	}
	const path = "/customers/{customer}/call-links"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodPost, path: path, id: "make-call-link", tag: "Office",
		summary: "Create a link by which visitors call a number, a user or a group from a browser",
		doc:     "Anyone who has the link can call that target until the link expires or is revoked. The customer pays as for any inbound call.",
		access:  auth.Manager, errors: refusals}, withFound(h.customer, h.create))
	register(s, endpoint{method: http.MethodDelete, path: path, id: "revoke-call-links", tag: "Office",
		summary: "Revoke all call links of a customer", doc: "Active calls are not affected.", access: auth.Manager, errors: refusals},
		withFound(h.customer, h.revoke))
	register(s, endpoint{method: http.MethodGet, path: path, id: "list-call-links", tag: "Office",
		summary: "List a customer's valid call links", doc: "Links of earlier releases are not listed.", access: auth.Reader,
		errors: []int{http.StatusNotFound}}, withFound(h.customer, h.list))
	register(s, endpoint{method: http.MethodDelete, path: path + "/{link}", id: "revoke-call-link", tag: "Office",
		summary: "Revoke one call link", doc: "Active calls are not affected.", access: auth.Manager, errors: refusals},
		withFound(h.customer, h.revokeOne))
}

// customer finds the one whose links a request is about.
func (h callLinks) customer(ctx context.Context, idOrName string) (store.CustomerID, error) {
	c, err := h.findCustomer(ctx, idOrName)
	if err != nil {
		return "", err
	}
	setAuditObject(ctx, store.Object{Kind: "office", ID: string(c.ID), Name: c.Name}, c.ID)
	return c.ID, nil
}

func (h callLinks) create(ctx context.Context, customer store.CustomerID, in *struct {
	InCustomer
	Body v1.MakeCallLink
}) (*reply[v1.CallLink], error) {
	link, err := h.linkTo(ctx, customer, strings.TrimSpace(in.Body.To))
	if err != nil {
		return nil, err
	}
	link.Name = strings.TrimSpace(in.Body.Name)
	if link.Until, err = linkExpiry(in.Body.Until, h.now(), defaultCallLinkLifetime); err != nil {
		return nil, err
	}
	if link.Version, err = weblink.CallVersion(ctx, h.directory, customer); err != nil {
		return nil, err
	}
	if link.ID, err = h.record(ctx, link, in.Body); err != nil {
		return nil, err
	}
	view := v1.CallLink{ID: string(link.ID), To: link.To, Until: link.Until}
	if view.Path, err = weblink.SignCall(h.keys, link); err != nil {
		return nil, err
	}
	if h.portalURL != "" {
		view.URL = h.portalURL + view.Path
	}
	return &reply[v1.CallLink]{view}, nil
}

// record stores a link, and returns its id.
func (h callLinks) record(ctx context.Context, link weblink.Call, b v1.MakeCallLink) (store.CallLinkID, error) {
	l := store.CallLink{ID: store.NewCallLinkID(), CustomerID: link.Customer, To: link.To, Name: link.Name, MaxCalls: b.MaxCalls,
		MaxPerAddress: defaultCallsPerAddress, CreatedAt: h.now(), ExpiresAt: link.Until}
	set(&l.MaxPerAddress, b.MaxPerAddress)
	return l.ID, h.links.CreateCallLink(ctx, l)
}

func callLinkView(l store.CallLink) v1.ListedCallLink {
	return v1.ListedCallLink{ID: string(l.ID), To: l.To, Name: l.Name, MaxCalls: l.MaxCalls, MaxPerAddress: l.MaxPerAddress,
		CreatedAt: l.CreatedAt, Until: l.ExpiresAt}
}

func (h callLinks) list(ctx context.Context, customer store.CustomerID, in *struct {
	InCustomer
	Paging
}) (*reply[v1.Page[v1.ListedCallLink]], error) {
	rows, err := h.links.ListCallLinks(ctx, customer, h.now(), in.page())
	if err != nil {
		return nil, err
	}
	return pageOf(in.page(), rows, func(l store.CallLink) string { return string(l.ID) }, callLinkView), nil
}

func (h callLinks) revokeOne(ctx context.Context, customer store.CustomerID, in *struct {
	InCustomer
	Link string `path:"link" maxLength:"64" doc:"Id"`
}) (*empty, error) {
	return &empty{}, h.links.DeleteCallLink(ctx, customer, store.CallLinkID(in.Link))
}

// linkTo does not tell the targets of other customers from those that do not exist.
func (h callLinks) linkTo(ctx context.Context, customer store.CustomerID, to string) (weblink.Call, error) {
	if user, found := h.directory.Colleague(ctx, customer, to); found {
		return weblink.Call{Customer: customer, To: user.Username, User: true, Target: user.Key()}, nil
	}
	if g, err := h.directory.Group(ctx, customer, to); !errors.Is(err, store.ErrNotFound) {
		return weblink.Call{Customer: customer, To: g.Name, Group: true, Target: string(g.ID)}, err
	}
	n, err := h.findNumber(ctx, to)
	var owner store.CustomerID
	if err == nil {
		owner, err = weblink.NumberOwner(ctx, h.directory, dialplan.HandlerOf(n))
	}
	if problem.Status(err) == http.StatusNotFound || errors.Is(err, store.ErrNotFound) || err == nil && owner != customer {
		err = problem.New(http.StatusUnprocessableEntity, "to %q: write one of the customer's own access numbers, users or groups", to)
	}
	return weblink.Call{Customer: customer, To: n.Number, Target: string(n.ID)}, err
}

func (h callLinks) revoke(ctx context.Context, customer store.CustomerID, _ *InCustomer) (*struct{}, error) {
	return nil, h.links.RevokeCallLinks(ctx, customer)
}
