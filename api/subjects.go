package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
	"github.com/conclave-voice/conclave/store/telephone"
)

// subjects finds out whose personal data a request means.
type subjects struct {
	store   Store
	eraser  *personal.Eraser
	country telephone.Country
	realm   string
}

func newSubjects(s *server) subjects {
	return subjects{store: s.Store, eraser: s.PersonalData.Eraser, country: s.Country, realm: s.Realm}
}

type resolvedSubject struct {
	personal.Subject
	profile any // the view of a user or a customer that exists, or nil
}

func (h subjects) resolve(ctx context.Context, in v1.Subject) (s resolvedSubject, err error) {
	caller := auth.CallerOf(ctx).Scope
	reach := store.Scope{CustomerID: cmp.Or(store.CustomerID(in.CustomerID), caller.Customer())}
	var customer store.Customer
	switch {
	case in == v1.Subject{}, in.Number != "" && in.User != "":
		return s, problem.New(http.StatusUnprocessableEntity, "name a number, a user or a customer, but not both a number and a user")
	case reach.CustomerID != "":
		customer, err = h.store.Customer(ctx, caller, reach.CustomerID)
	case caller.CustomerID != "":
		return s, problem.New(http.StatusUnprocessableEntity, "customerId: name one of your customers")
	}
	switch {
	case err != nil:
	case in.Number != "":
		s.Subject, err = h.eraser.Salt().Number(h.country, in.Number)
	case strings.Contains(in.User, "@"):
		s, err = h.person(ctx, reach, in.User)
	case in.User != "":
		s, err = h.sipUser(ctx, reach, strings.TrimSpace(in.User))
	default:
		s.Kind, s.profile = personal.Customer, customerView(customer)
	}
	s.Customer, s.SeesWithheld = reach.CustomerID, caller.CustomerID == ""
	return s, err
}

func (h subjects) sipUser(ctx context.Context, reach store.Scope, name string) (resolvedSubject, error) {
	if name == "" || name == store.Anonymous {
		return resolvedSubject{}, problem.New(http.StatusUnprocessableEntity, "user: write the name of a SIP user")
	}
	var account store.Account
	u, err := h.store.SIPUser(ctx, h.realm, name)
	if err == nil {
		account, err = h.store.Account(ctx, reach, u.AccountID)
	}
	if !errors.Is(err, store.ErrNotFound) {
		return resolvedSubject{h.eraser.Salt().User(account.CustomerID, u.Key(), name), userView(u)}, err
	}
	if reach.CustomerID != "" {
		return resolvedSubject{Subject: h.eraser.Salt().User(reach.CustomerID, "", name)}, nil
	}
	removal, err := h.removal(ctx, reach, store.TrailFilter{Operation: "remove-sip-user", Object: name}, "username", name)
	if err == nil && removal.CustomerID == "" {
		err = problem.New(http.StatusNotFound, "no SIP user has this name; for a removed or renamed one, also name its customer")
	}
	return resolvedSubject{Subject: h.eraser.Salt().User(removal.CustomerID, "", name)}, err
}

func (h subjects) person(ctx context.Context, reach store.Scope, typed string) (s resolvedSubject, err error) {
	email, _, err := store.CleanEmail(typed)
	if err != nil {
		return s, err
	}
	p, err := h.store.PersonByEmail(ctx, reach, email)
	if errors.Is(err, store.ErrNotFound) {
		var removal store.TrailEntry
		removal, err = h.removal(ctx, reach, store.TrailFilter{Operation: "remove-person"}, "email", email)
		p = store.Person{ID: store.PersonID(removal.Object.ID), Name: removal.Object.Name, CustomerID: removal.CustomerID}
	} else {
		s.profile = personView(p)
	}
	if err == nil && p.ID == "" {
		err = problem.New(http.StatusNotFound, "no person has or had this e-mail address; write a SIP user's name without its realm")
	}
	s.Subject = h.eraser.Salt().User(p.CustomerID, string(p.ID), email, conference.By{API: p.Name}.String())
	return s, err
}

// removal returns the latest audit entry in which a field has lost a value, or the zero value.
func (h subjects) removal(ctx context.Context, reach store.Scope, f store.TrailFilter, field, value string) (store.TrailEntry, error) {
	for page := (store.Page{Newest: true, Limit: maxPage}); ; {
		entries, err := h.store.ListTrail(ctx, reach, f, page)
		for _, e := range entries {
			if slices.Contains(e.Fields, store.FieldChange{Name: field, Old: value}) {
				return e, nil
			}
			page.After = e.Cursor()
		}
		if len(entries) < page.Limit {
			return store.TrailEntry{}, err
		}
	}
}
