package employees

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// change is a checked request to add or edit an employee. Its values are those after the request.
type change struct {
	customer store.Customer
	old      store.StaffEntry // the zero value for a new employee

	name, extension string
	email           string // empty: the employee has no person
	role            store.TokenRole
	account         store.AccountID

	// These are set if a SIP user is added.
	password  string
	usernames []string
}

func (h resource) save(ctx context.Context, customer store.Customer, old store.StaffEntry, b v1.EmployeeEdit,
) (*rest.Reply[v1.Employee], error) {
	c, err := newChange(customer, old, b)
	if err != nil {
		return nil, err
	}
	if err := h.check(ctx, c); err != nil {
		return nil, err
	}
	if b.Account != "" || c.account == "" && (c.password != "" || c.role.IsEmployee()) {
		if c.account, err = h.auth.PayingAccount(ctx, customer.ID, b.Account); err != nil {
			return nil, refusal.At(err, "account")
		}
	}
	saved := old
	err = h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) (err error) {
		if c.email != "" {
			d.WritePerson(func(people store.People) (err error) {
				saved.Person, err = c.writePerson(ctx, people, saved.User, d.Now())
				return err
			})
		}
		saved.User, err = c.writeUser(ctx, d)
		return err
	})
	if err != nil {
		return nil, err
	}
	views, err := h.views(ctx, saved)
	if c.password != "" && !saved.HasPerson() {
		views[0].PhoneSettings = new(sipusers.PhoneSettings(h.phoneServer, saved.User, c.password))
	}
	return &rest.Reply[v1.Employee]{Body: views[0]}, err
}

func newChange(customer store.Customer, old store.StaffEntry, b v1.EmployeeEdit) (c change, err error) {
	c = change{customer: customer, old: old, name: old.Name(), extension: old.User.Extension, email: old.Person.Email,
		role: cmp.Or(old.Person.Role, store.TokenMember), account: cmp.Or(old.Person.AccountID, old.User.AccountID)}
	if b.Name != nil {
		if c.name, err = store.CleanName(*b.Name); err != nil {
			return c, refusal.At(err, "name")
		}
	}
	if b.Email != nil {
		if c.email, _, err = store.CleanEmail(*b.Email); err != nil {
			return c, refusal.At(err, "email")
		}
	}
	if b.Role != nil {
		c.role = store.TokenRole(*b.Role)
	}
	if b.Extension != nil {
		c.extension = strings.TrimSpace(*b.Extension)
	}
	if c.extension != "" && !old.HasUser() {
		c.password, c.usernames = sipusers.GeneratePassword(), usernames(c.name, c.extension)
	}
	return c, nil
}

// check has the rules that the store does not know.
func (h resource) check(ctx context.Context, c change) error {
	if c.email == "" && c.role != store.TokenMember {
		err := problem.New(http.StatusUnprocessableEntity, "email: the role %s needs an address to sign in with", c.role)
		return refusal.Mark(err, "email", "role-needs-email")
	}
	newRole := c.role != c.old.Person.Role
	if newRole {
		if err := checkNotCaller(ctx, c.old); err != nil {
			return err
		}
	}
	if c.password != "" || newRole && c.old.HasUser() {
		if err := h.auth.CheckMayHavePhone(c.role); err != nil {
			return err
		}
	}
	if c.password != "" {
		return h.users.CheckMayAdd(ctx)
	}
	return nil
}

// writeUser returns the zero value if the employee has no SIP user.
func (c change) writeUser(ctx context.Context, d *drafts.Draft) (store.SIPUser, error) {
	old := c.old
	if c.password != "" {
		return c.addUser(ctx, d)
	} else if !old.HasUser() {
		return store.SIPUser{}, nil
	}
	var edit v1.SIPUserEdit
	if c.extension != old.User.Extension {
		edit.Extension = &c.extension
	}
	if c.name != old.Name() && !old.Shared {
		edit.Name = &c.name
	}
	if old.User.Email == old.Person.Email { // otherwise voice messages have an address of their own, or none
		edit.Email = &c.email
	}
	if err := editUser(ctx, d, old.User, edit); err != nil {
		return store.SIPUser{}, err
	}
	return d.SIPUser(ctx, d.Realm, old.User.Username)
}

func editUser(ctx context.Context, d *drafts.Draft, u store.SIPUser, edit v1.SIPUserEdit) error {
	_, err := sipusers.EditUser(ctx, d, &struct {
		lookup.InUser
		lookup.InRealm
		Body v1.SIPUserEdit
	}{InUser: lookup.InUser{Username: u.Username}, Body: edit})
	return err
}

// addUser takes the first username that no user or group has. The last is random, so its error is about another field.
func (c change) addUser(ctx context.Context, d *drafts.Draft) (u store.SIPUser, err error) {
	b := v1.NewSIPUser{Account: string(c.account), Name: new(fmt.Sprintf("%.*s", store.MaxDisplayName, c.name)),
		SIPUserOffice: v1.SIPUserOffice{Extension: &c.extension, Email: &c.email, VoiceMail: new("on")}}
	for _, name := range c.usernames {
		if b.Username, err = sipusers.ChosenUsername(c.customer, name); err != nil {
			continue
		}
		if u, err = sipusers.AddUser(ctx, d, b, c.password); err == nil {
			break
		}
	}
	return u, err
}

func (c change) writePerson(ctx context.Context, people store.People, u store.SIPUser, now time.Time) (store.Person, error) {
	old := c.old.Person
	apply := func(p *store.Person) {
		p.Name, p.Email, p.Role, p.Employment = c.name, c.email, c.role, store.Employment{UserKey: u.Key()}
		if c.role.IsEmployee() {
			p.AccountID = c.account
		}
	}
	if !c.old.HasPerson() {
		p := store.Person{ID: store.NewPersonID(), CustomerID: c.customer.ID, CreatedAt: now}
		apply(&p)
		return p, people.CreatePerson(ctx, p)
	}
	return people.EditPerson(ctx, store.Scope{CustomerID: c.customer.ID}, old.ID, func(p *store.Person) error {
		if p.Name != old.Name || p.Email != old.Email || p.Role != old.Role || p.Employment != old.Employment {
			return problem.New(http.StatusConflict, "somebody else has just changed this employee; try again")
		}
		apply(p)
		return nil
	}, "")
}
