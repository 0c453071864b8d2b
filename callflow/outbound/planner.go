package outbound

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// PlannedCatalogue is a configuration that is not in force yet.
type PlannedCatalogue interface {
	directory.Catalogue
	Applications
	AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error)
}

// Planner runs the dial plan on a PlannedCatalogue. It makes no calls, and does not ask whether an account could pay for one now.
type Planner struct {
	catalogue PlannedCatalogue
	dialer    *Dialer
}

// NewPlanner returns a planner. trunks must read the same catalogue.
func NewPlanner(c PlannedCatalogue, trunks Trunks, realm string, country telephone.Country) Planner {
	config := Config{Directory: directory.Directory{Catalogue: c, Realm: realm}, Trunks: trunks, Applications: c}
	return Planner{c, &Dialer{node: &call.Node{Config: call.Config{Country: country}}, config: config}}
}

// Forwarding returns the target to which a group of an account would forward calls.
func (p Planner) Forwarding(ctx context.Context, account store.AccountID, to string) (dialplan.Target, error) {
	payer, err := p.catalogue.Account(ctx, store.Scope{}, account)
	if err != nil {
		return dialplan.Target{}, fmt.Errorf("account %s: %w", account, err)
	}
	r := dialplan.Request{Origin: dialplan.FromRedirect, To: dialplan.Any(to), Call: rights.Call{Account: account}}
	r.Customer = payer.CustomerID
	target, err := p.dialer.resolveWith(ctx, r, plannedFacts{facts{ctx, p.dialer}, p.catalogue})
	return target, cmp.Or(err, p.dialer.checkMailbox(ctx, r.Customer, target))
}

// plannedFacts finds access numbers without the node's billing.
type plannedFacts struct {
	facts
	catalogue PlannedCatalogue
}

func (f plannedFacts) AccessNumber(n telephone.Number) (store.AccessNumber, error) {
	for form := range n.Forms() {
		if own, err := f.catalogue.AccessNumberByNumber(f.ctx, form); !errors.Is(err, store.ErrNotFound) {
			return own, err
		}
	}
	return store.AccessNumber{}, store.ErrNotFound
}
