package numbers

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// defaultCallLinkLifetime is long, because such a link is on a web site.
const defaultCallLinkLifetime = 365 * 24 * time.Hour

// DefaultCallsPerAddress allows for a few colleagues behind one NAT.
const DefaultCallsPerAddress = 3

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

func registerCallLinks(s *rest.Server) {
	h := callLinks{
		links: s.Store, directory: directory.Directory{Catalogue: s.Store, Realm: s.Realm}, keys: s.LinkKeys, portalURL: s.PortalURL,
		now: s.Now, findCustomer: lookup.Finder(s.Store, lookup.Customer),
		findNumber: func(ctx context.Context, number string) (store.AccessNumber, error) {
			return lookup.Number(ctx, s.Store, s.Country, number)
		},
	}
	const path = "/customers/{customer}/call-links"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: path, ID: "make-call-link", Tag: "Office",
		Summary: "Create a link by which visitors call a number, a user or a group from a browser",
		Doc:     "Anyone who has the link can call that target until the link expires or is revoked. The customer pays as for any inbound call.",
		Access:  auth.Manager, Errors: refusals}, lookup.WithFound(h.customer, h.create))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: path, ID: "revoke-call-links", Tag: "Office",
		Summary: "Revoke all call links of a customer", Doc: "Active calls are not affected.", Access: auth.Manager, Errors: refusals},
		lookup.WithFound(h.customer, h.revoke))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "list-call-links", Tag: "Office",
		Summary: "List a customer's valid call links", Doc: "Links of earlier releases are not listed.", Access: auth.Reader,
		Errors: []int{http.StatusNotFound}}, lookup.WithFound(h.customer, h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: path + "/{link}", ID: "revoke-call-link", Tag: "Office",
		Summary: "Revoke one call link", Doc: "Active calls are not affected.", Access: auth.Manager, Errors: refusals},
		lookup.WithFound(h.customer, h.revokeOne))
}

// customer finds the one whose links a request is about.
func (h callLinks) customer(ctx context.Context, idOrName string) (store.CustomerID, error) {
	c, err := h.findCustomer(ctx, idOrName)
	if err != nil {
		return "", err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "office", ID: string(c.ID), Name: c.Name}, c.ID)
	return c.ID, nil
}

func (h callLinks) create(ctx context.Context, customer store.CustomerID, in *struct {
	lookup.InCustomer
	Body v1.MakeCallLink
}) (*rest.Reply[v1.CallLink], error) {
	link, err := h.linkTo(ctx, customer, strings.TrimSpace(in.Body.To))
	if err != nil {
		return nil, err
	}
	link.Name = strings.TrimSpace(in.Body.Name)
	if link.Until, err = rest.LinkExpiry(in.Body.Until, h.now(), defaultCallLinkLifetime); err != nil {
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
	return &rest.Reply[v1.CallLink]{Body: view}, nil
}

// record stores a link, and returns its id.
func (h callLinks) record(ctx context.Context, link weblink.Call, b v1.MakeCallLink) (store.CallLinkID, error) {
	l := store.CallLink{ID: store.NewCallLinkID(), CustomerID: link.Customer, To: link.To, Name: link.Name, MaxCalls: b.MaxCalls,
		MaxPerAddress: DefaultCallsPerAddress, CreatedAt: h.now(), ExpiresAt: link.Until}
	fields.Apply(&l.MaxPerAddress, b.MaxPerAddress)
	return l.ID, h.links.CreateCallLink(ctx, l)
}

func CallLinkView(l store.CallLink) v1.ListedCallLink {
	return v1.ListedCallLink{ID: string(l.ID), To: l.To, Name: l.Name, MaxCalls: l.MaxCalls, MaxPerAddress: l.MaxPerAddress,
		CreatedAt: l.CreatedAt, Until: l.ExpiresAt}
}

func (h callLinks) list(ctx context.Context, customer store.CustomerID, in *struct {
	lookup.InCustomer
	rest.Paging
}) (*rest.Reply[v1.Page[v1.ListedCallLink]], error) {
	rows, err := h.links.ListCallLinks(ctx, customer, h.now(), in.Page())
	if err != nil {
		return nil, err
	}
	return rest.PageOf(in.Page(), rows, func(l store.CallLink) string { return string(l.ID) }, CallLinkView), nil
}

func (h callLinks) revokeOne(ctx context.Context, customer store.CustomerID, in *struct {
	lookup.InCustomer
	Link string `path:"link" maxLength:"64" doc:"Id"`
}) (*rest.Empty, error) {
	return &rest.Empty{}, h.links.DeleteCallLink(ctx, customer, store.CallLinkID(in.Link))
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
		err = refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"to %q: write one of the customer's own access numbers, users or groups", to), "to", "link-target")
	}
	return weblink.Call{Customer: customer, To: n.Number, Target: string(n.ID)}, err
}

func (h callLinks) revoke(ctx context.Context, customer store.CustomerID, _ *lookup.InCustomer) (*struct{}, error) {
	return nil, h.links.RevokeCallLinks(ctx, customer)
}
