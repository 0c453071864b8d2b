package sipusers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// UserResource serves the operations on SIP users. Package people has the users of the portal.
type UserResource struct {
	store interface {
		lookup.Store
		store.SIPUsers
	}
	replica          backend.Copy
	phones           backend.Phones
	customerSIPUsers int
	officeState      *officestate.State
	realm            string
	country          telephone.Country
}

func NewUserResource(s *rest.Server) UserResource {
	return UserResource{
		store: s.Store, replica: s.Copy, phones: s.Phones.Registrar, customerSIPUsers: s.CustomerSIPUsers, officeState: s.OfficeState,
		realm: s.Realm, country: s.Country,
	}
}

func registerUsers(s *rest.Server) {
	h := NewUserResource(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users", ID: "list-sip-users", Tag: "Callers",
		Summary: "List SIP users", Access: auth.Reader}, rest.WithScope(h.ListUsers))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}", ID: "get-sip-user", Tag: "Callers",
		Summary: "Show a SIP user", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getUser)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/sip-users/{username}", ID: "put-sip-user", Tag: "Callers",
		Summary: "Add a SIP user, or change its password or account", Access: auth.Operator, Errors: []int{http.StatusConflict}},
		drafts.Handler(drafts.New(s), PutUser))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/sip-users/{username}", ID: "edit-sip-user", Tag: "Callers",
		Summary: "Change a SIP user", Doc: "A customer may change all but username, account and password. Active calls are not affected.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		drafts.Handler(drafts.New(s), EditUser))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/sip-users/{username}", ID: "remove-sip-user", Tag: "Callers",
		Summary: "Remove a SIP user", Doc: "Its phones no longer ring, and its settings and messages are deleted. " +
			"Its numbers, groups and forwardings do not pass to a later user of that name. Active calls are not affected.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.removeUser)
}

func View(u store.SIPUser) v1.SIPUser {
	return v1.SIPUser{Username: u.Username, Realm: u.Realm, AccountID: string(u.AccountID),
		CallsOut: u.CallsOut, Name: u.Name, Number: u.Number, RecordCalls: string(u.RecordCalls),
		Extension: u.Extension, PickupGroup: u.PickupGroup, VoiceMail: string(u.VoiceMail), Email: u.Email, PBX: PBXView(u.PBX)}
}

// WithPhones is View for several users, with their phones and forwarding.
func (h UserResource) WithPhones(ctx context.Context, users ...store.SIPUser) func(store.SIPUser) v1.SIPUser {
	var phones map[string][]registrar.Binding
	if h.phones != nil {
		phones = h.phones.Phones(ctx, users)
	}
	forwardingOf := listedForwarding(ctx, h.officeState, h.replica, h.realm)
	return func(u store.SIPUser) v1.SIPUser {
		v := View(u)
		v.Forwarding = forwardingOf(u)
		for _, b := range phones[u.Username] {
			if u.Realm == h.realm {
				v.Phones = append(v.Phones, phoneView(u, b))
			}
		}
		return v
	}
}

func phoneView(u store.SIPUser, b registrar.Binding) v1.Phone {
	v := v1.Phone{Contact: signaling.WithoutPush(b.URI), Agent: b.Agent, Source: b.Flow.Remote.String(),
		Transport: strings.ToLower(b.Flow.Network), Node: rest.PlaceView(b.Node), Until: b.Until.Truncate(time.Second)}
	login, _ := registrar.LoginOf(u, b.Proof)
	for _, device := range u.Devices.List() {
		if login.ByDevice != "" && device.Credential.Tag == login.ByDevice {
			v.Device = device.Name
		}
	}
	if b.Push != nil {
		v.Push = b.Push.Provider
	}
	return v
}

func userLabels(u *v1.SIPUser) []lookup.Label {
	return []lookup.Label{{ID: u.AccountID, Name: &u.AccountName}}
}

func (h UserResource) ListUsers(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Searchable
	After string `query:"after" maxLength:"300" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.SIPUser]], error) {
	page := store.Page{After: in.After, Limit: in.Limit, Search: in.TextOrNumber(h.country)}
	rows, err := h.store.SIPUsersOf(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(page, rows, store.SIPUser.Address, h.WithPhones(ctx, rows...))
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, userLabels)
}

// visibleUser finds a user within the caller's scope. Another customer's user gives the same error as a missing one.
func visibleUser(ctx context.Context, db lookup.Store, defaultRealm string, realm, username string) (store.SIPUser, error) {
	scope := auth.CallerOf(ctx).Scope
	u, err := lookup.UserFor(ctx, db, cmp.Or(realm, defaultRealm), scope.CustomerID, username)
	if errors.Is(err, store.ErrNotFound) && realm != "" && realm != defaultRealm { // the realm may be a SIP domain
		u, err = db.SIPUser(ctx, defaultRealm, store.QualifiedName(username, realm))
	}
	if err == nil && scope.CustomerID != "" {
		_, err = db.Account(ctx, scope, u.AccountID)
	}
	if errors.Is(err, store.ErrNotFound) && scope.CustomerID == "" && realm+store.DomainOf(username) == "" {
		return u, problem.New(http.StatusNotFound, "SIP user %q: not found; in a SIP domain or another realm, write NAME@DOMAIN", username)
	} else if errors.Is(err, store.ErrNotFound) {
		return store.SIPUser{}, fmt.Errorf("SIP user %q: %w", username, store.ErrNotFound)
	}
	return u, err
}

// setCalling applies the settings that a customer may change too. The store checks who owns the number.
func setCalling(ctx context.Context, d *drafts.Draft, u *store.SIPUser, b v1.SIPUserEdit) (err error) {
	fields.Apply(&u.CallsOut, b.CallsOut)
	if b.Name != nil {
		u.Name = strings.TrimSpace(*b.Name)
		if u.Name != "" {
			if u.Name, err = store.CleanName(u.Name); err != nil {
				return err
			}
		}
	}
	if b.Number == nil || *b.Number == u.Number {
		return nil
	}
	u.Number = ""
	if *b.Number == "" {
		return nil
	}
	n, err := lookup.Number(ctx, d, d.Country, *b.Number)
	if problem.Status(err) == http.StatusNotFound {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"number %q: write one of the customer's own access numbers", *b.Number), "number", "own-number")
	}
	u.Number = n.Number
	return err
}

func (h UserResource) getUser(ctx context.Context, in *struct {
	lookup.InUser
	lookup.InRealm
}) (*rest.Reply[v1.SIPUser], error) {
	u, err := visibleUser(ctx, h.store, h.realm, in.Realm, in.Username)
	if err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, h.WithPhones(ctx, u)(u), userLabels)
}

// PutUser creates a SIP user in the draft, or updates the one with that name and realm.
func PutUser(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InUser
	Body v1.PutSIPUser
}) (*rest.Reply[v1.SIPUser], error) {
	b := in.Body
	_, _ = d.SIPUser(ctx, d.Realm, in.Username) // the draft then reads it in one round trip with the account
	a, err := lookup.AccountIn(ctx, d, b.Account)
	if err != nil {
		return nil, err
	}
	u, err := UserToPut(ctx, d, a, in.Username, b.Realm)
	if errors.Is(err, store.ErrNotFound) {
		u.ID, u.CallsOut, err = store.NewUserID(), true, nil
	} else if scope := auth.CallerOf(ctx).Scope; err == nil && scope.CustomerID != "" {
		if _, err = d.Account(ctx, scope, u.AccountID); errors.Is(err, store.ErrNotFound) {
			err = refusal.Mark(problem.New(http.StatusConflict, "the username %q is taken; choose another", in.Username), "username", "taken")
		}
	}
	if err != nil {
		return nil, err
	}
	old := u
	if err := setCalling(ctx, d, &u, v1.SIPUserEdit{CallsOut: b.CallsOut, Name: b.Name, Number: b.Number}); err != nil {
		return nil, err
	}
	u.AccountID = a.ID
	if err := setOffice(ctx, d, &u, b.SIPUserOffice); err != nil {
		return nil, err
	}
	if err := setCredential(d, &u, old.Username, b.Password, b.PasswordHash); err != nil {
		return nil, err
	}
	if err := d.PutSIPUser(ctx, u); err != nil {
		return nil, err
	}
	drafts.NoteRenamed(ctx, d, old, u)
	return lookup.Labelled(ctx, d, View(u), userLabels)
}

// EditUser changes, in the draft, the fields that the request contains.
func EditUser(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InUser
	lookup.InRealm
	Body v1.SIPUserEdit
}) (*rest.Reply[v1.SIPUser], error) {
	b := in.Body
	if !auth.CallerOf(ctx).Administers() && (b.Username != nil || b.Account != nil || b.Password != nil || b.PasswordHash != nil) {
		return nil, problem.New(http.StatusForbidden,
			"only an operator or a reseller may change the username, account or password of a SIP user")
	}
	old, err := visibleUser(ctx, d, d.Realm, in.Realm, in.Username)
	if err != nil {
		return nil, err
	}
	u := old
	if err := setCalling(ctx, d, &u, b); err != nil {
		return nil, err
	}
	if b.Account != nil {
		a, err := lookup.AccountIn(ctx, d, *b.Account)
		if err != nil {
			return nil, err
		}
		u.AccountID = a.ID
	}
	if err := setUsername(ctx, d, &u, b.Username); err != nil {
		return nil, err
	}
	if err := setOffice(ctx, d, &u, b.SIPUserOffice); err != nil {
		return nil, err
	}
	switch {
	case b.Password != nil || b.PasswordHash != nil:
		var password, hash string
		fields.Apply(&password, b.Password)
		fields.Apply(&hash, b.PasswordHash)
		if err := setCredential(d, &u, old.Username, password, hash); err != nil {
			return nil, err
		}
	case u.Username != old.Username:
		return nil, problem.New(http.StatusUnprocessableEntity,
			"password: required with a new username, because both are stored in one digest hash")
	}
	if u.Username == old.Username {
		err = d.PutSIPUser(ctx, u)
	} else {
		u.ID = store.UserID(old.Key()) // the state of a user without an id is stored under its first name
		err = d.RenameSIPUser(ctx, old.Username, u)
	}
	if err != nil {
		return nil, err
	}
	drafts.NoteRenamed(ctx, d, old, u)
	return lookup.Labelled(ctx, d, View(u), userLabels)
}

// RemoveUser removes, in the draft, a customer's user with exactly that name.
func RemoveUser(ctx context.Context, d *drafts.Draft, customer store.CustomerID, username string) error {
	u, err := d.SIPUser(ctx, d.Realm, username)
	if err == nil {
		_, err = d.Account(ctx, store.Scope{CustomerID: customer}, u.AccountID)
	}
	if err := cmp.Or(checkSelfService(ctx, d.CustomerSIPUsers), err); err != nil {
		return err
	}
	drafts.NoteRemoved(d, customer, u)
	return d.DeleteSIPUser(ctx, d.Realm, username)
}

func (h UserResource) removeUser(ctx context.Context, in *struct {
	lookup.InUser
	lookup.InRealm
}) (*rest.Empty, error) {
	if err := checkSelfService(ctx, h.customerSIPUsers); err != nil {
		return nil, err
	}
	u, customer, lookupErr := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	stored := u
	if auth.CallerOf(ctx).Scope.CustomerID != "" || in.Realm != "" || lookupErr != nil { // else the name is exact, which saves a round trip
		var err error
		if stored, err = visibleUser(ctx, h.store, h.realm, in.Realm, in.Username); err != nil {
			return nil, err
		}
		u, customer, lookupErr = lookup.ReplicatedUser(ctx, h.replica, stored.Realm, stored.Username)
	}
	realm := stored.Realm
	if lookupErr != nil && !errors.Is(lookupErr, store.ErrNotFound) {
		return nil, lookupErr
	}
	// A user that the replica lacks is too new to have any state. Users of other realms have none, but may have the same key.
	if err := h.store.DeleteSIPUser(ctx, realm, stored.Username); err != nil || lookupErr != nil || realm != h.realm {
		return &rest.Empty{}, err
	}
	return &rest.Empty{}, backend.AfterSave(ctx, func(context.Context) error {
		return drafts.Renaming{Customer: customer, Old: u.Username, RemovedKey: u.Key()}.Follow(h.officeState)
	})
}
