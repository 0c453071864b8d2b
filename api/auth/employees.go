package auth

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// ActAs replaces the caller for the rest of a request.
func ActAs(ctx context.Context, c Caller) { requestOf(ctx).caller = c }

// AtSwitchboard returns the caller with the scope in which it controls live calls. For a receptionist that is the whole customer.
func (c Caller) AtSwitchboard() Caller {
	if c.Role == store.TokenReceptionist {
		c.Scope = store.Scope{CustomerID: c.Scope.CustomerID}
	}
	return c
}

// AsSIPUser returns an employee with the role and the scope of its SIP user. The audit trail still names the person.
func (s *Service) AsSIPUser(ctx context.Context, c Caller) (Caller, error) {
	u, err := s.LinkedUser(ctx, c.Scope.CustomerID, c.userKey)
	if err != nil {
		return c, err
	}
	if u.Username == "" {
		return c, problem.New(http.StatusForbidden, "%s", rights.ErrNoPhone)
	}
	c.Role, c.SIPUser, c.Scope.AccountID = RoleUser, u.Username, u.AccountID
	return c, nil
}

// LinkedUser returns the SIP user of an employment's key. It is the zero value if the customer has no such user.
func (s *Service) LinkedUser(ctx context.Context, c store.CustomerID, key string) (store.SIPUser, error) {
	if key == "" {
		return store.SIPUser{}, nil
	}
	users := s.cfg.SIPUsers
	found, err := users.Directory.SearchSIPUsers(ctx, store.UserSearch{Customer: c, Realm: users.Realm, Key: key, Limit: 1})
	if err != nil || len(found) == 0 {
		return store.SIPUser{}, err
	}
	return found[0], nil
}

// employment returns that of a person after a request. account and username are nil if the request leaves them out.
func (s *Service) employment(ctx context.Context, p store.Person, account, username *string) (e store.Employment, err error) {
	given := func(value *string) bool { return value != nil && *value != "" }
	if given(account) && !p.Role.IsEmployee() {
		return e, problem.New(http.StatusUnprocessableEntity, "only a member or a receptionist has an account; leave it out")
	}
	if !p.Role.IsEmployee() && !given(username) && p.UserKey == "" {
		return e, nil
	}
	if err := s.CheckMayHavePhone(p.Role); err != nil && given(username) {
		return e, err
	} else if err != nil {
		return e, nil // the new role ends the link
	}
	if p.CustomerID == "" {
		return e, problem.New(http.StatusUnprocessableEntity, "customerId: give the person's customer")
	}
	e = p.Employment
	if username != nil {
		e.UserKey = ""
	}
	if given(username) {
		u, own, err := s.cfg.SIPUsers.findOf(ctx, p.CustomerID, *username)
		if err != nil {
			return e, err
		}
		if !own {
			return e, s.missing(ctx, store.Scope{CustomerID: p.CustomerID}, store.NamedUser, *username)
		}
		e = store.Employment{AccountID: cmp.Or(e.AccountID, u.AccountID), UserKey: u.Key()}
	}
	switch {
	case !p.Role.IsEmployee():
		e.AccountID = ""
	case given(account):
		e.AccountID, err = s.PayingAccount(ctx, p.CustomerID, *account)
	case e.AccountID == "":
		e.AccountID, err = s.PayingAccount(ctx, p.CustomerID, "")
	}
	return e, err
}

// CheckMayHavePhone returns an error unless a person with a role can be linked to a SIP user.
func (s *Service) CheckMayHavePhone(role store.TokenRole) error {
	switch {
	case role == store.TokenOperator:
		return problem.New(http.StatusUnprocessableEntity, "an operator has no SIP user; leave it out")
	case !role.IsEmployee() && s.cfg.Cluster.Supports(membership.ManagerPhones) != nil: // its error names a node, which is not for customers
		err := problem.New(http.StatusConflict, "a phone for a manager or a reader needs all nodes upgraded; try again after the upgrade")
		return refusal.Mark(err, "role", "manager-phone-upgrade")
	}
	return nil
}

// PayingAccount finds an account of a customer. An empty idOrName selects its only one.
func (s *Service) PayingAccount(ctx context.Context, c store.CustomerID, idOrName string) (store.AccountID, error) {
	if idOrName == "" {
		return s.onlyAccount(ctx, store.Scope{CustomerID: c})
	}
	return s.namedAccount(ctx, store.Scope{CustomerID: c}, idOrName)
}

func (s *Service) namedAccount(ctx context.Context, customer store.Scope, idOrName string) (store.AccountID, error) {
	a, err := s.cfg.Store.Account(ctx, customer, store.AccountID(idOrName))
	if errors.Is(err, store.ErrNotFound) {
		a, err = s.cfg.Store.AccountByName(ctx, customer, idOrName)
	}
	if errors.Is(err, store.ErrNotFound) || err == nil && !a.RemovedAt.IsZero() {
		return "", s.missing(ctx, customer, store.NamedAccount, idOrName)
	}
	return a.ID, err
}

// missing returns the error for a name that a customer does not have, with the nearest one if the caller may see that customer.
func (s *Service) missing(ctx context.Context, customer store.Scope, kind store.Named, typed string) error {
	var names []string
	if CallerOf(ctx).Scope.Covers(customer.CustomerID, "") {
		names, _ = s.cfg.Store.NamesOf(ctx, customer, kind) // the message is right without a hint too
	}
	return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
		"%s %q not found%s; check its id or name", kind, typed, nearest.Hint(typed, names)), store.FieldPath(string(kind)), "unknown")
}

func (s *Service) onlyAccount(ctx context.Context, customer store.Scope) (store.AccountID, error) {
	accounts, err := s.cfg.Store.ListAccounts(ctx, customer, store.Page{Limit: 2})
	if err != nil {
		return "", err
	}
	if len(accounts) != 1 {
		return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"account: name the account that pays for this person's meetings"), "account", "required")
	}
	return accounts[0].ID, nil
}
