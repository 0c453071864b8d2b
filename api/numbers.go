package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func (s *server) numbers() {
	register(s, endpoint{method: http.MethodGet, path: "/numbers", id: "list-numbers", tag: "Access numbers",
		summary: "List access numbers", doc: "The list of one customer has its own numbers and the shared ones.",
		access: auth.Reader}, s.listNumbers)
	register(s, endpoint{method: http.MethodPost, path: "/numbers", id: "add-number", tag: "Access numbers",
		summary: "Add an access number", access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}},
		drafted(s, (*server).addNumber))
	register(s, endpoint{method: http.MethodGet, path: "/numbers/{number}", id: "get-number", tag: "Access numbers",
		summary: "Show an access number", access: auth.Reader, errors: []int{http.StatusNotFound}}, s.getNumber)
	register(s, endpoint{method: http.MethodPatch, path: "/numbers/{number}", id: "edit-number", tag: "Access numbers",
		summary: "Change an access number", doc: "Active calls are not affected.", access: auth.Operator,
		errors: []int{http.StatusNotFound, http.StatusConflict}},
		drafted(s, (*server).editNumber))
	register(s, endpoint{method: http.MethodDelete, path: "/numbers/{number}", id: "remove-number", tag: "Access numbers",
		summary: "Remove an access number",
		doc: "The last number of a code space cannot be removed while it has rooms. " +
			"Accounts no longer show it as their caller ID. Active calls are not affected.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, s.removeNumber)
}

func numberView(n store.AccessNumber) v1.AccessNumber {
	return v1.AccessNumber{ID: string(n.ID), Number: n.Number, Application: string(n.Application), CodeSpace: n.CodeSpace,
		RoomID: string(n.RoomID), CustomerID: string(n.CustomerID), Language: n.Language, Languages: n.Languages, EarlyMedia: n.EarlyMedia,
		Callback: n.Application == store.ApplicationCallback, Forwarding: forwardingView(n.Forwarding), ApplicationID: string(n.ApplicationID),
		ShowsWithheld: n.ShowsWithheld}
}

func numberLabels(n *v1.AccessNumber) []label {
	labels := []label{{n.CustomerID, &n.CustomerName}, {n.RoomID, &n.RoomName}, {n.ApplicationID, &n.ApplicationName}}
	if n.Forwarding != nil {
		labels = append(labels, label{n.Forwarding.Account, &n.AccountName})
	}
	return labels
}

// labelGroup names the group that a number is forwarded to, if any. It is called for each row of a list, so it takes the
// replica, which does not wait for a distant database.
func labelGroup(ctx context.Context, replica groupFinder, realm string, n *v1.AccessNumber) error {
	if n.Forwarding == nil || n.CustomerID == "" {
		return nil
	}
	contact, err := signaling.ReadContact(n.Forwarding.Contact)
	if err != nil || !strings.EqualFold(contact.Host, realm) {
		return nil // a telephone number, or another host
	}
	scope := store.Scope{CustomerID: store.CustomerID(n.CustomerID), AccountID: auth.CallerOf(ctx).Scope.AccountID}
	found, err := replica.FindGroups(ctx, scope, contact.User)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	n.GroupID, n.GroupName = string(found[0].ID), found[0].Name
	return nil
}

// InNumber is an access number in a path.
type InNumber struct {
	Number string `path:"number" minLength:"1" maxLength:"64" doc:"Id, or the number in any common notation" example:"+1 866 555 2637"`
}

// number finds one by its id, or by any form of the number, within what the caller may see.
func (s *server) number(ctx context.Context, idOrNumber string) (store.AccessNumber, error) {
	id := store.AccessNumberID(idOrNumber)
	if uuid.Validate(idOrNumber) != nil {
		text := idOrNumber
		if typed, err := s.Country.Typed(text); err == nil {
			text = typed
		}
		for form := range s.Country.Read(text).Forms() {
			n, err := s.Store.AccessNumberByNumber(ctx, form)
			if errors.Is(err, store.ErrNotFound) {
				continue
			}
			if err != nil {
				return n, err
			}
			id = n.ID
			break
		}
	}
	n, err := s.Store.AccessNumber(ctx, auth.CallerOf(ctx).Scope, id)
	if errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusNotFound, "access number %q not found; list the numbers to check it", idOrNumber)
	}
	return n, err
}

func forwardingView(f store.Forwarding) *v1.Forwarding {
	if f.AccountID == "" {
		return nil
	}
	return &v1.Forwarding{Account: string(f.AccountID), Contact: f.Contact, Trusted: f.Trusted, Elsewhere: f.Elsewhere}
}

// forward has calls to a number go to a telephone of an account.
func (s *server) forward(ctx context.Context, n *store.AccessNumber, f v1.Forwarding) error {
	account, err := s.accountIn(ctx, f.Account)
	if err != nil {
		return err
	}
	if n.RoomID != "" || n.EarlyMedia || n.CustomerID != "" && n.CustomerID != account.CustomerID {
		return problem.New(http.StatusUnprocessableEntity,
			"forwarding: a forwarded number has no room or early media, and belongs to its account's customer")
	}
	if f.Contact, err = s.forwardingContact(f.Contact); err != nil {
		return err
	}
	for i, trusted := range f.Trusted {
		if f.Trusted[i] = strings.TrimSpace(trusted); !routing.IsHost(f.Trusted[i]) {
			return problem.New(http.StatusUnprocessableEntity,
				"forwarding: trusted: %q is not a network, address or host name; write 192.0.2.0/24, pbx.example.com or *.example.com", trusted)
		}
	}
	n.Application, n.CustomerID = store.ApplicationForward, account.CustomerID
	n.Forwarding = store.Forwarding{AccountID: account.ID, Contact: f.Contact, Trusted: f.Trusted, Elsewhere: f.Elsewhere}
	return nil
}

// forwardingContact checks a SIP URI, or makes a tel URI of a telephone number.
func (s *server) forwardingContact(contact string) (string, error) {
	if !s.Country.Read(contact).Known() {
		if _, err := signaling.ReadContact(contact); err != nil {
			return "", problem.New(http.StatusUnprocessableEntity,
				"forwarding: contact %q: %s; write it like sip:100@pbx.example.com, or a telephone number", contact, err)
		}
		return contact, nil
	}
	number, err := s.Country.Typed(contact)
	switch {
	case err != nil:
		return "", problem.New(http.StatusUnprocessableEntity, "forwarding: contact: %s", err)
	case s.Country.Emergency(contact):
		return "", problem.New(http.StatusUnprocessableEntity, "forwarding: contact: %s", dialplan.ErrEmergency)
	}
	return store.ForwardingTo("", number).Contact, nil
}

func (s *server) listNumbers(ctx context.Context, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.AccessNumber]], error) {
	scope, err := in.scope(auth.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	page := in.page()
	page.Search = in.searchNumbers(s.Country)
	rows, err := s.Store.ListAccessNumbers(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := pageOf(page, rows, func(n store.AccessNumber) string { return string(n.ID) }, numberView)
	for i := range out.Body.Items {
		if err := labelGroup(ctx, s.Copy, s.Realm, &out.Body.Items[i]); err != nil {
			return nil, err
		}
	}
	return out, named(ctx, s, out.Body.Items, numberLabels)
}

func (s *server) getNumber(ctx context.Context, in *InNumber) (*reply[v1.AccessNumber], error) {
	n, err := s.number(ctx, in.Number)
	if err != nil {
		return nil, err
	}
	view := numberView(n)
	if err := labelGroup(ctx, s.Copy, s.Realm, &view); err != nil {
		return nil, err
	}
	return answerNamed(ctx, s, view, numberLabels)
}

func (s *server) editNumber(ctx context.Context, in *struct {
	InNumber
	Body v1.AccessNumberEdit
}) (*reply[v1.AccessNumber], error) {
	n, err := s.number(ctx, in.Number)
	if err != nil {
		return nil, err
	}
	b := in.Body
	if b.Number != nil {
		number, err := s.Country.Typed(*b.Number)
		if err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
		}
		if err := s.unlisted(ctx, number, n.ID); err != nil {
			return nil, err
		}
		n.Number = number
	}
	if err := changeApplication(s, &n, b); err != nil {
		return nil, err
	}
	set(&n.CodeSpace, b.CodeSpace)
	set(&n.Language, b.Language)
	set(&n.Languages, b.Languages)
	n.Language, n.Languages = store.Language(n.Language), tidyLanguages(n.Languages)
	set(&n.EarlyMedia, b.EarlyMedia)
	set(&n.ShowsWithheld, b.ShowsWithheld)
	if b.RoomID != nil {
		if n.RoomID, err = s.roomIn(ctx, *b.RoomID); err != nil {
			return nil, err
		}
	}
	if b.CustomerID != nil {
		if n.CustomerID, err = s.customerIn(ctx, *b.CustomerID); err != nil {
			return nil, err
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
		if err := s.forward(ctx, &n, *b.Forwarding); err != nil {
			return nil, err
		}
	}
	if b.ApplicationID != nil || n.Application == store.ApplicationProgram {
		if err := s.steer(ctx, &n, *cmp.Or(b.ApplicationID, new(string(n.ApplicationID)))); err != nil {
			return nil, err
		}
	}
	if err := s.Store.UpdateAccessNumber(ctx, n); err != nil {
		return nil, err
	}
	return answerNamed(ctx, s, numberView(n), numberLabels)
}

// changeApplication gives a number the kind of destination that an edit asks for, and clears the old destination.
func changeApplication(s *server, n *store.AccessNumber, b v1.AccessNumberEdit) error {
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

func (s *server) removeNumber(ctx context.Context, in *InNumber) (*empty, error) {
	n, err := s.number(ctx, in.Number)
	if err != nil {
		return nil, err
	}
	return &empty{}, s.Store.DeleteAccessNumber(ctx, n.ID)
}

func (s *server) addNumber(ctx context.Context, in *struct{ Body v1.NewAccessNumber }) (*reply[v1.AccessNumber], error) {
	b := in.Body
	number, err := s.Country.Typed(b.Number)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	if err := s.unlisted(ctx, number, ""); err != nil {
		return nil, err
	}
	n := store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationConference, CodeSpace: b.CodeSpace,
		Language: store.Language(b.Language), Languages: tidyLanguages(b.Languages), EarlyMedia: b.EarlyMedia, ShowsWithheld: b.ShowsWithheld}
	if n.RoomID, err = s.roomIn(ctx, b.RoomID); err != nil {
		return nil, err
	}
	if n.CustomerID, err = s.customerIn(ctx, b.CustomerID); err != nil {
		return nil, err
	}
	if n.CodeSpace == "" {
		n.CodeSpace = n.Number
	}
	switch {
	case b.Callback && (b.Forwarding != nil || b.RoomID != "" || b.EarlyMedia):
		return nil, problem.New(http.StatusUnprocessableEntity, "callback: cannot be combined with a room, forwarding or early media")
	case b.Callback:
		n.Application = store.ApplicationCallback
	}
	if b.Forwarding != nil {
		if err := s.forward(ctx, &n, *b.Forwarding); err != nil {
			return nil, err
		}
	}
	if b.ApplicationID != "" {
		if err := s.steer(ctx, &n, b.ApplicationID); err != nil {
			return nil, err
		}
	}
	if err := s.Store.CreateAccessNumber(ctx, n); err != nil {
		return nil, problem.Reference(err, "room or customer of the number")
	}
	return answerNamed(ctx, s, numberView(n), numberLabels)
}

// unlisted refuses a number that is listed already, in whatever form: calls go to one of them. but is the one
// that may have it.
func (s *server) unlisted(ctx context.Context, number string, but store.AccessNumberID) error {
	for form := range s.Country.Read(number).Forms() {
		n, err := s.Store.AccessNumberByNumber(ctx, form)
		if err == nil && n.ID != but {
			return problem.New(http.StatusConflict, "number %s already exists as the access number %s", number, n.Number)
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	return nil
}

// tidyLanguages are languages as people write them.
func tidyLanguages(typed []string) []string {
	for i, tag := range typed {
		typed[i] = store.Language(tag)
	}
	return typed
}
