package numbers

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/api/applications"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/office"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

type NumberResource struct {
	store interface {
		lookup.Store
		store.AccessNumbers
		backend.Drafts
		backend.GroupFinder
		userFinder
		Room(context.Context, store.Scope, store.RoomID) (store.Room, error)
		ListAccounts(context.Context, store.Scope, store.Page) ([]store.Account, error)
		Office(context.Context, store.CustomerID) (store.Office, error)
	}
	replica backend.Copy
	realm   string
	country telephone.Country
}

func NewNumberResource(s *rest.Server) NumberResource {
	return NumberResource{store: s.Store, replica: s.Copy, realm: s.Realm, country: s.Country}
}

func registerNumbers(s *rest.Server) {
	h := NewNumberResource(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/numbers", ID: "list-numbers", Tag: "Access numbers",
		Summary: "List access numbers", Doc: "The list of one customer has its own numbers and the shared ones.",
		Access: auth.Reader}, rest.WithScope(h.ListNumbers))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/numbers", ID: "add-number", Tag: "Access numbers",
		Summary: "Add an access number", Doc: blockDoc,
		Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}},
		references.Warn(s, drafts.Handler(drafts.New(s), AddNumber)))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/numbers/{number}", ID: "get-number", Tag: "Access numbers",
		Summary: "Show an access number", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getNumber)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/numbers/{number}", ID: "edit-number", Tag: "Access numbers",
		Summary: "Change an access number", Doc: "Active calls are not affected. " + blockDoc, Access: auth.Operator,
		Errors: []int{http.StatusNotFound, http.StatusConflict}},
		references.Warn(s, drafts.Handler(drafts.New(s), EditNumber)))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/numbers/{number}", ID: "remove-number", Tag: "Access numbers",
		Summary: "Remove an access number",
		Doc: "The last number of a code space cannot be removed while it has rooms, nor can that of an emergency location. " +
			"Accounts no longer show it as their caller ID. Active calls are not affected. " + blockDoc,
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeNumber)
}

func View(n store.AccessNumber) v1.AccessNumber {
	return v1.AccessNumber{ID: string(n.ID), Number: n.Number, Application: string(n.Application), CodeSpace: n.CodeSpace,
		RoomID: string(n.RoomID), CustomerID: string(n.CustomerID), Language: n.Language, Languages: n.Languages, EarlyMedia: n.EarlyMedia,
		Callback: n.Application == store.ApplicationCallback, Forwarding: forwardingView(n.Forwarding), ApplicationID: string(n.ApplicationID),
		ShowsWithheld: n.ShowsWithheld}
}

func numberLabels(n *v1.AccessNumber) []lookup.Label {
	labels := []lookup.Label{{ID: n.CustomerID, Name: &n.CustomerName}, {ID: n.RoomID, Name: &n.RoomName},
		{ID: n.ApplicationID, Name: &n.ApplicationName}}
	if n.Forwarding != nil {
		labels = append(labels, lookup.Label{ID: n.Forwarding.Account, Name: &n.AccountName})
	}
	if n.RoomID != "" && n.Destination != nil {
		labels = append(labels, lookup.Label{ID: n.RoomID, Name: &n.Destination.Name})
	}
	return labels
}

// InNumber is an access number in a path.
type InNumber struct {
	Number string `path:"number" minLength:"1" maxLength:"64" doc:"Id, or the number in any common notation" example:"+1 866 555 2637"`
}

func forwardingView(f store.Forwarding) *v1.Forwarding {
	if f.AccountID == "" {
		return nil
	}
	return &v1.Forwarding{Account: string(f.AccountID), Contact: f.Contact, Trusted: f.Trusted, Elsewhere: f.Elsewhere}
}

// setForwarding forwards a number's calls to a phone of an account. Without a contact, the customer's choice stays.
func setForwarding(ctx context.Context, d *drafts.Draft, n *store.AccessNumber, f v1.Forwarding) error {
	account, err := lookup.AccountIn(ctx, d, f.Account)
	if err != nil {
		return err
	}
	if n.RoomID != "" || n.EarlyMedia || n.CustomerID != "" && n.CustomerID != account.CustomerID {
		return problem.New(http.StatusUnprocessableEntity,
			"forwarding: a forwarded number has no room or early media, and belongs to its account's customer")
	}
	f.Contact = cmp.Or(f.Contact, n.Forwarding.Contact, "sip:"+store.NoDestination+"@"+d.Realm)
	if f.Contact, err = forwardingContact(d.Country, d.Realm, f.Contact); err != nil {
		return err
	}
	if f.Contact != n.Forwarding.Contact {
		if f.Contact, err = inRealm(ctx, d, account.CustomerID, f.Contact); err != nil {
			return err
		}
	}
	for i, trusted := range f.Trusted {
		f.Trusted[i] = strings.TrimSpace(trusted)
		if !routing.IsHost(f.Trusted[i]) {
			return problem.New(http.StatusUnprocessableEntity,
				"forwarding: trusted: %q is not a network, address or host name; write 192.0.2.0/24, pbx.example.com or *.example.com", trusted)
		}
	}
	n.Application, n.CustomerID = store.ApplicationForward, account.CustomerID
	n.Forwarding = store.Forwarding{AccountID: account.ID, Contact: f.Contact, Trusted: f.Trusted, Elsewhere: f.Elsewhere}
	return nil
}

// inRealm rewrites an address in the customer's SIP domain to the one form in which numbers refer to users and groups.
func inRealm(ctx context.Context, d *drafts.Draft, customer store.CustomerID, contact string) (string, error) {
	c, err := d.Customer(ctx, store.Scope{}, customer)
	to, invalid := signaling.ReadContact(contact)
	if invalid == nil && c.Domain != "" && to.User != "" && store.FoldDomain(to.Host) == c.Domain {
		contact = "sip:" + to.User + "@" + d.Realm
	}
	return contact, err
}

// forwardingContact checks a SIP URI, or makes a tel URI of a telephone number.
func forwardingContact(country telephone.Country, realm, contact string) (string, error) {
	if !country.Read(contact).Known() {
		if _, err := signaling.ReadContact(contact); err != nil {
			return "", problem.New(http.StatusUnprocessableEntity,
				"forwarding: contact %q: %s; write sip:%s@%s for a user or a group, a URI like sip:100@pbx.example.com, or a telephone number",
				contact, err, userPart(contact), realm)
		}
		return contact, nil
	}
	number, err := country.Typed(contact)
	switch {
	case err != nil:
		return "", problem.New(http.StatusUnprocessableEntity, "forwarding: contact: %s", err)
	case country.Emergency(contact) && dialplan.MeansExtension(country, contact):
		return "", problem.New(http.StatusUnprocessableEntity,
			"forwarding: contact %q: write a whole telephone number or, for an extension, the SIP address of its user: sip:%s@%s",
			contact, number, realm)
	case country.Emergency(contact):
		return "", problem.New(http.StatusUnprocessableEntity, "forwarding: contact: %s", dialplan.ErrEmergency)
	}
	return store.ForwardingTo("", number).Contact, nil
}

// userPart returns what a contact that is no SIP URI has before its host.
func userPart(contact string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(contact, "sip:"), "@")
	return url.PathEscape(problem.Excerpt(name))
}

func (h NumberResource) ListNumbers(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.AccessNumber]], error) {
	page := in.Page()
	page.Search = in.TextOrNumber(h.country)
	rows, err := h.store.ListAccessNumbers(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(page, rows, func(n store.AccessNumber) string { return string(n.ID) }, View)
	destinations := h.newLabeller()
	for i := range out.Body.Items {
		if err := destinations.label(ctx, &out.Body.Items[i]); err != nil {
			return nil, err
		}
	}
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, numberLabels)
}

func (h NumberResource) getNumber(ctx context.Context, in *InNumber) (*rest.Reply[v1.AccessNumber], error) {
	n, err := lookup.Number(ctx, h.store, h.country, in.Number)
	if err != nil {
		return nil, err
	}
	view := View(n)
	if err := h.newLabeller().label(ctx, &view); err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, view, numberLabels)
}

// EditNumber changes, in the draft, the fields that the request contains.
func EditNumber(ctx context.Context, d *drafts.Draft, in *struct {
	InNumber
	Body v1.AccessNumberEdit
}) (*rest.Reply[v1.AccessNumber], error) {
	return forEach(d.Country, in.Number, func(number string, block []string) (*rest.Reply[v1.AccessNumber], error) {
		if block != nil && in.Body.Number != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "number: a block cannot be renumbered; add another, and remove this one")
		}
		return editOne(ctx, d, number, in.Body)
	})
}

func editOne(ctx context.Context, d *drafts.Draft, idOrNumber string, b v1.AccessNumberEdit) (*rest.Reply[v1.AccessNumber], error) {
	n, err := lookup.Number(ctx, d, d.Country, idOrNumber)
	if err != nil {
		return nil, err
	}
	if b.Number != nil {
		number, err := d.Country.Typed(*b.Number)
		if err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
		}
		if err := CheckNumberIsFree(ctx, d, d.Country, number, n.ID); err != nil {
			return nil, err
		}
		n.Number = number
	}
	if err := changeApplication(&n, b); err != nil {
		return nil, err
	}
	fields.Apply(&n.CodeSpace, b.CodeSpace)
	fields.Apply(&n.Language, b.Language)
	fields.Apply(&n.Languages, b.Languages)
	n.Language, n.Languages = store.Language(n.Language), tidyLanguages(n.Languages)
	fields.Apply(&n.EarlyMedia, b.EarlyMedia)
	fields.Apply(&n.ShowsWithheld, b.ShowsWithheld)
	if b.RoomID != nil {
		if n.RoomID, err = lookup.RoomIn(ctx, d, *b.RoomID); err != nil {
			return nil, err
		}
	}
	if b.CustomerID != nil {
		former := n.CustomerID
		if n.CustomerID, err = lookup.CustomerIn(ctx, d, *b.CustomerID); err != nil {
			return nil, err
		}
		if n.CustomerID != former && b.Forwarding != nil && b.Forwarding.Contact == "" {
			n.Forwarding.Contact = "" // the calls of the next customer must not reach the former one
		}
	}
	if n.Application != store.ApplicationConference && (n.RoomID != "" || n.EarlyMedia) {
		return nil, problem.New(http.StatusUnprocessableEntity,
			"number %s is not a conference number, so it cannot have a room or early media", n.Number)
	}
	if b.Forwarding != nil {
		if n.Application != store.ApplicationForward {
			return nil, problem.New(http.StatusUnprocessableEntity,
				"forwarding: %s is not a forwarded number; also set application to forward", n.Number)
		}
		if err := setForwarding(ctx, d, &n, *b.Forwarding); err != nil {
			return nil, err
		}
	}
	if b.ApplicationID != nil || n.Application == store.ApplicationProgram {
		if err := applications.SetApplication(ctx, d, &n, *cmp.Or(b.ApplicationID, new(string(n.ApplicationID)))); err != nil {
			return nil, err
		}
	}
	if err := d.UpdateAccessNumber(ctx, n); err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, d, View(n), numberLabels)
}

// changeApplication gives a number the kind of destination that an edit asks for, and clears the old destination.
func changeApplication(n *store.AccessNumber, b v1.AccessNumberEdit) error {
	if b.Application == nil {
		return nil
	}
	kind := store.Application(*b.Application)
	switch {
	case kind != store.ApplicationProgram && b.ApplicationID != nil:
		return problem.New(http.StatusUnprocessableEntity, "applicationId: omit it, or set application to program")
	case kind == n.Application:
		return nil
	case kind == store.ApplicationProgram && b.ApplicationID == nil:
		return problem.New(http.StatusUnprocessableEntity, "application: program needs applicationId")
	case kind == store.ApplicationForward && b.Forwarding == nil:
		return problem.New(http.StatusUnprocessableEntity, "application: forward needs forwarding")
	}
	n.Application, n.RoomID, n.EarlyMedia, n.Forwarding, n.ApplicationID = kind, "", false, store.Forwarding{}, ""
	return nil
}

func (h NumberResource) removeNumber(ctx context.Context, in *InNumber) (*rest.Empty, error) {
	var found []store.AccessNumber
	err := h.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		found = nil
		_, err := forEach(h.country, in.Number, func(number string, _ []string) (*rest.Reply[v1.AccessNumber], error) {
			n, err := lookup.Number(ctx, d, h.country, number)
			found = append(found, n)
			return nil, err
		})
		return err
	})
	if err == nil {
		err = h.checkNoLocation(ctx, found)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.store.Draft(ctx, func(ctx context.Context, d store.Draft) (err error) {
		for _, n := range found {
			err = cmp.Or(err, d.DeleteAccessNumber(ctx, n.ID))
		}
		return err
	})
}

// checkNoLocation refuses the removal of numbers that emergency calls present.
func (h NumberResource) checkNoLocation(ctx context.Context, numbers []store.AccessNumber) error {
	locations := map[store.CustomerID]map[string][]string{}
	for _, n := range numbers {
		if n.CustomerID != "" && locations[n.CustomerID] == nil {
			settings, err := h.store.Office(ctx, n.CustomerID)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return err
			}
			locations[n.CustomerID] = office.LocationsByNumber(settings)
		}
		if names := locations[n.CustomerID][n.Number]; len(names) > 0 {
			return problem.New(http.StatusConflict, "%s is the caller ID of emergency calls from the location %q; give that another "+
				"number first, with conclave emergency set-location", n.Number, names[0])
		}
	}
	return nil
}

// AddNumber validates a new access number and adds it to the draft. The numbers of a block share a code space.
func AddNumber(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.NewAccessNumber }) (*rest.Reply[v1.AccessNumber], error) {
	return forEach(d.Country, in.Body.Number, func(number string, block []string) (*rest.Reply[v1.AccessNumber], error) {
		b := in.Body
		if block != nil {
			b.Number, b.CodeSpace = number, cmp.Or(b.CodeSpace, block[0])
		}
		return addOne(ctx, d, b)
	})
}

func addOne(ctx context.Context, d *drafts.Draft, b v1.NewAccessNumber) (*rest.Reply[v1.AccessNumber], error) {
	number, err := d.Country.Typed(b.Number)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	if err := CheckNumberIsFree(ctx, d, d.Country, number, ""); err != nil {
		return nil, err
	}
	n := store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationConference, CodeSpace: b.CodeSpace,
		Language: store.Language(b.Language), Languages: tidyLanguages(b.Languages), EarlyMedia: b.EarlyMedia, ShowsWithheld: b.ShowsWithheld}
	if n.RoomID, err = lookup.RoomIn(ctx, d, b.RoomID); err != nil {
		return nil, err
	}
	if n.CustomerID, err = lookup.CustomerIn(ctx, d, b.CustomerID); err != nil {
		return nil, err
	}
	n.CodeSpace = cmp.Or(n.CodeSpace, n.Number)
	switch {
	case b.Callback && (b.Forwarding != nil || b.RoomID != "" || b.EarlyMedia):
		return nil, problem.New(http.StatusUnprocessableEntity, "callback: cannot be combined with a room, forwarding or early media")
	case b.Callback:
		n.Application = store.ApplicationCallback
	}
	if b.Forwarding != nil {
		if err := setForwarding(ctx, d, &n, *b.Forwarding); err != nil {
			return nil, err
		}
	}
	if b.ApplicationID != "" {
		if err := applications.SetApplication(ctx, d, &n, b.ApplicationID); err != nil {
			return nil, err
		}
	}
	if err := d.CreateAccessNumber(ctx, n); err != nil {
		return nil, problem.Reference(err, "room or customer of the number")
	}
	return lookup.Labelled(ctx, d, View(n), numberLabels)
}

// CheckNumberIsFree refuses a number that is already listed in any format, because calls would reach only one entry. It ignores the entry
// but.
func CheckNumberIsFree(ctx context.Context, db lookup.Store, country telephone.Country, number string, but store.AccessNumberID) error {
	for form := range country.Read(number).Forms() {
		n, err := db.AccessNumberByNumber(ctx, form)
		if err == nil && n.ID != but {
			return problem.New(http.StatusConflict, "number %s already exists as the access number %s", number, n.Number)
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	return nil
}

// tidyLanguages normalizes languages as people type them.
func tidyLanguages(typed []string) []string {
	for i, tag := range typed {
		typed[i] = store.Language(tag)
	}
	return typed
}
