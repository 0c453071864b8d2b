package auth

import (
	"cmp"
	"context"
	"net/http"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// Person finds a portal user within the caller's scope.
func (s *Service) Person(ctx context.Context, idOrEmail string) (store.Person, error) {
	scope := CallerOf(ctx).Scope
	if uuid.Validate(idOrEmail) == nil {
		return s.cfg.Store.Person(ctx, scope, store.PersonID(idOrEmail))
	}
	email, _, err := store.CleanEmail(idOrEmail)
	if err != nil {
		return store.Person{}, err
	}
	return s.cfg.Store.PersonByEmail(ctx, scope, email)
}

// AddPerson creates a portal user with a role that the caller may grant.
func (s *Service) AddPerson(ctx context.Context, in v1.NewPerson) (p store.Person, err error) {
	caller := CallerOf(ctx)
	p = store.Person{ID: store.NewPersonID(), Role: store.TokenRole(in.Role), CustomerID: store.CustomerID(in.CustomerID),
		CreatedAt: s.now()}
	if p.CustomerID == "" && p.Role != store.TokenOperator {
		p.CustomerID = caller.Scope.Customer()
	}
	var name string
	if p.Email, name, err = store.CleanEmail(in.Email); err != nil {
		return p, err
	}
	if p.Name, err = store.CleanName(cmp.Or(in.Name, name, p.Email)); err != nil {
		return p, err
	}
	if err := caller.checkGrant(p); err != nil {
		return p, err
	}
	if p.Employment, err = s.employment(ctx, p, &in.Account, &in.SIPUser); err != nil {
		return p, err
	}
	if in.Password != "" {
		if p.Password, err = hashNewPassword(in.Password, p); err != nil {
			return p, err
		}
	}
	return p, problem.Reference(s.cfg.Store.CreatePerson(ctx, p), "customer "+in.CustomerID)
}

// checkGrant returns an error unless the caller may give a person its role and its customer.
func (c Caller) checkGrant(p store.Person) error {
	if c.Scope.CustomerID == "" {
		return nil
	}
	if p.Role == store.TokenOperator {
		return problem.New(http.StatusForbidden, "only an operator can grant the operator role; choose another")
	}
	if p.CustomerID == "" {
		return problem.New(http.StatusUnprocessableEntity, "customerId: give the person's customer")
	}
	if !c.Scope.Covers(p.CustomerID, "") {
		return problem.Reference(store.ErrNotFound, "customer "+string(p.CustomerID))
	}
	return nil
}

// EditPerson changes a portal user that Person has found. A person who moves away from a customer loses all credentials.
func (s *Service) EditPerson(ctx context.Context, old store.Person, in v1.EditPerson) (store.Person, error) {
	caller := CallerOf(ctx)
	employment, err := s.editedEmployment(ctx, old, in)
	if err != nil {
		return old, err
	}
	hash := old.Password
	if in.Password != nil {
		if hash, err = hashNewPassword(*in.Password, old); err != nil { // too slow for the transaction
			return old, err
		}
	}
	p, err := s.cfg.Store.EditPerson(ctx, caller.Scope, old.ID, func(p *store.Person) error {
		if p.CustomerID != old.CustomerID || p.Employment != old.Employment && p.Employment != employment {
			return refusal.Mark(problem.New(http.StatusConflict, "somebody else has just changed this person; try again"),
				"", "changed-meanwhile")
		}
		p.Employment = employment
		previous := p.CustomerID
		if err := editProfile(p, in); err != nil {
			return err
		}
		if err := caller.checkGrant(*p); err != nil {
			return err
		}
		if previous != "" && p.CustomerID != previous { // the previous customer's managers may have chosen these
			p.Password, p.Authenticator, p.RecoveryCodes, p.Identity = "", "", nil, store.Identity{}
		}
		if in.Password != nil {
			p.Password, p.Link = hash, ""
		}
		if in.Authenticator != nil && !*in.Authenticator {
			p.Authenticator, p.RecoveryCodes = "", nil
		}
		if in.Provider != nil && !*in.Provider {
			p.Identity = store.Identity{}
		}
		return nil
	}, "")
	if in.CustomerID != nil {
		err = problem.Reference(err, "customer "+*in.CustomerID)
	}
	return p, err
}

// editedEmployment returns a person's employment after an edit. It needs queries, which the edit's transaction cannot make.
func (s *Service) editedEmployment(ctx context.Context, old store.Person, in v1.EditPerson) (store.Employment, error) {
	p := old
	if err := editProfile(&p, in); err != nil {
		return store.Employment{}, err
	}
	if err := CallerOf(ctx).checkGrant(p); err != nil {
		return store.Employment{}, err
	}
	if p.CustomerID != old.CustomerID {
		p.Employment = store.Employment{}
	}
	return s.employment(ctx, p, in.Account, in.SIPUser)
}

// editProfile applies the fields of an edit that are not credentials.
func editProfile(p *store.Person, in v1.EditPerson) (err error) {
	if in.Email != nil {
		if p.Email, _, err = store.CleanEmail(*in.Email); err != nil {
			return err
		}
	}
	if in.Name != nil {
		if p.Name, err = store.CleanName(*in.Name); err != nil {
			return err
		}
	}
	if in.Role != nil {
		p.Role = store.TokenRole(*in.Role)
		if p.Role == store.TokenOperator {
			p.CustomerID = ""
		}
	}
	if in.CustomerID != nil {
		p.CustomerID = store.CustomerID(*in.CustomerID)
	}
	return nil
}
