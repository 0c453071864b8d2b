package personaldata

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/people"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// subjects finds out whose personal data a request means.
type subjects struct {
	store   backend.Store
	rows    backend.PersonalStore
	eraser  *personal.Eraser
	country telephone.Country
	realm   string
}

func newSubjects(s *rest.Server) subjects {
	return subjects{store: s.Store, rows: s.PersonalData.Store, eraser: s.PersonalData.Eraser, country: s.Country, realm: s.Realm}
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
	case in.Unlisted && (in.User == "" || reach.CustomerID == ""):
		return s, problem.New(http.StatusUnprocessableEntity, "unlisted: also name the user and its customer")
	case reach.CustomerID != "":
		customer, err = h.store.Customer(ctx, caller, reach.CustomerID)
	case caller.CustomerID != "":
		return s, problem.New(http.StatusUnprocessableEntity, "customerId: name one of your customers")
	}
	switch {
	case err != nil:
	case in.Number != "":
		s.Subject, err = h.eraser.Salt().Number(h.country, in.Number)
	case in.User != "":
		s, err = h.user(ctx, reach, customer.Domain, strings.TrimSpace(in.User), in.Unlisted)
	default:
		s.Kind, s.profile = personal.Customer, accounts.CustomerView(customer)
	}
	s.Customer, s.ByOperator = reach.CustomerID, caller.CustomerID == ""
	if err == nil && s.Kind != personal.Customer {
		s.Dialling, err = h.dialling(ctx, s.Subject)
	}
	return s, err
}

// user finds a person or a SIP user. An address means a person first, and a local name a user in the customer's domain.
func (h subjects) user(ctx context.Context, reach store.Scope, domain, name string, unlisted bool) (resolvedSubject, error) {
	qualified, missing := store.QualifiedName(name, domain), func(err error) bool { return problem.Status(err) == http.StatusNotFound }
	if strings.Contains(name, "@") {
		person, err := h.person(ctx, reach, name)
		if missing(err) {
			if s, err := h.sipUser(ctx, reach, qualified, false); !missing(err) {
				return s, err
			}
		}
		return person, err
	}
	if qualified != name {
		_, older, err := userHistory{h.store, h.realm, reach}.holder(ctx, name)
		if err != nil {
			return resolvedSubject{}, err
		}
		if s, err := h.sipUser(ctx, reach, qualified, false); older == "" && !missing(err) {
			return s, err
		}
	}
	s, err := h.sipUser(ctx, reach, name, unlisted)
	if err == nil && unlisted && qualified != name {
		s.Subject = s.AlsoNamed(qualified)
	}
	return s, err
}

// withFormerName adds a name that the user with a key has had. Records have its local part, which a colleague may have by now.
func (h subjects) withFormerName(ctx context.Context, s personal.Subject, key, former string) (personal.Subject, error) {
	local := store.LocalName(former)
	if local != former {
		s = s.AlsoNamed(former)
	}
	holder, err := lookup.UserFor(ctx, h.store, h.realm, s.Home, local)
	if err != nil && !errors.Is(err, store.ErrNotFound) || holder.Domain() != "" && holder.Key() != key {
		return s, err
	}
	taken, err := h.leadsElsewhere(ctx, s.Home, local, key)
	if s = withLocalName(s, former); taken {
		s = s.Reassigned(local)
	}
	return s, err
}

// withLocalName adds a username as the records of its customer have it.
func withLocalName(s personal.Subject, username string) personal.Subject {
	if local := store.LocalName(username); local != username {
		return s.AlsoLocallyNamed(local)
	}
	return s.AlsoNamed(username)
}

func (h subjects) sipUser(ctx context.Context, reach store.Scope, name string, unlisted bool) (s resolvedSubject, err error) {
	if name == "" || name == store.Anonymous {
		return s, refusal.Mark(problem.New(http.StatusUnprocessableEntity, "user: write the name of a SIP user"), "user", "required")
	}
	history := userHistory{h.store, h.realm, reach}
	u, home, err := history.holder(ctx, name)
	if err != nil {
		return s, err
	}
	past, err := history.of(ctx, name, home != "")
	switch {
	case err != nil:
		return s, err
	case home != "":
		s = resolvedSubject{withLocalName(h.eraser.Salt().User(home, u.Key(), u.Username), u.Username).AlsoShownAs(u.Name), userWithDevices(u)}
	case past.customer != "":
		s.Subject, past.usernames = h.eraser.Salt().User(past.customer, ""), append(past.usernames, name)
	case unlisted:
		return h.unlistedUser(ctx, reach.CustomerID, name)
	default:
		return s, refusal.Mark(problem.New(http.StatusNotFound, "no SIP user has this username, and the audit trail has none that had it; "+
			`check its spelling and case. For a user who was removed long ago, name its customer and set "unlisted"`), "user", "unknown")
	}
	for _, former := range past.usernames {
		if s.Subject, err = h.withFormerName(ctx, s.Subject, u.Key(), former); err != nil {
			return s, err
		}
	}
	for shown := range past.displayNames {
		s.Subject = s.AlsoShownAs(shown)
	}
	s.Subject, err = h.apartFromColleagues(ctx, s.Subject, slices.AppendSeq([]string{u.Name}, maps.Keys(past.displayNames)))
	return s, err
}

// apartFromColleagues adds the display names of colleagues that contain one of the subject's.
func (h subjects) apartFromColleagues(ctx context.Context, s personal.Subject, shown []string) (personal.Subject, error) {
	for _, name := range shown {
		if !strings.Contains(name, " ") { // a single word is not searched for
			continue
		}
		colleagues, err := h.store.SearchSIPUsers(ctx, store.UserSearch{Customer: s.Home, Realm: h.realm, Text: name})
		if err != nil {
			return s, err
		}
		for _, colleague := range colleagues {
			s = s.NotShownAs(colleague.Name)
		}
	}
	return s, nil
}

// unlistedUser takes the requester's word for a name, unless it is known to mean something else.
func (h subjects) unlistedUser(ctx context.Context, customer store.CustomerID, name string) (resolvedSubject, error) {
	s := h.eraser.Salt().User(customer, "", name)
	s.Customer = customer
	uses, err := h.rows.Uses(ctx, s, rest.MaxUses)
	for _, use := range uses {
		if use.Name == name && (use.Kind == "room" || use.Kind == "group") {
			err = problem.New(http.StatusUnprocessableEntity, "user: this is the name of a %s; if a user had it too, rename that first", use.Kind)
		}
	}
	if err != nil {
		return resolvedSubject{}, err
	}
	taken, err := h.leadsElsewhere(ctx, customer, name, "")
	if err == nil && taken {
		err = problem.New(http.StatusUnprocessableEntity,
			"user: dialling this reaches another user or a group; write a username, not an extension")
	}
	return resolvedSubject{Subject: s}, err
}

func (h subjects) person(ctx context.Context, reach store.Scope, typed string) (s resolvedSubject, err error) {
	email, _, err := store.CleanEmail(typed)
	if err != nil {
		return s, err
	}
	p, err := h.store.PersonByEmail(ctx, reach, email)
	if errors.Is(err, store.ErrNotFound) {
		var removal store.TrailEntry
		removal, err = h.removal(ctx, reach, email)
		p = store.Person{ID: store.PersonID(removal.Object.ID), Name: removal.Object.Name, CustomerID: removal.CustomerID}
	} else {
		s.profile = people.View(p)
	}
	if err == nil && p.ID == "" {
		err = refusal.Mark(problem.New(http.StatusNotFound,
			"no person has or had this e-mail address; write a SIP user's name without its realm"), "user", "unknown")
	}
	s.Subject = h.eraser.Salt().User(p.CustomerID, string(p.ID), email, conference.By{API: p.Name}.String()).AlsoShownAs(p.Name)
	return s, err
}

// removal returns the latest audit entry of the removal of a person, or the zero value.
func (h subjects) removal(ctx context.Context, reach store.Scope, email string) (store.TrailEntry, error) {
	for e, err := range trailBackwards(ctx, h.store, reach, store.TrailFilter{Operation: "remove-person"}, "") {
		if err != nil || slices.Contains(e.Fields, store.FieldChange{Name: "email", Old: email}) {
			return e, err
		}
	}
	return store.TrailEntry{}, nil
}

// exportedUser is a SIP user in an export.
type exportedUser struct {
	v1.SIPUser
	Devices []v1.Device `json:"devices,omitempty"`
}

func userWithDevices(u store.SIPUser) exportedUser {
	e := exportedUser{SIPUser: sipusers.View(u)}
	for _, d := range u.Devices.List() {
		e.Devices = append(e.Devices, sipusers.DeviceView(u, d))
	}
	return e
}
