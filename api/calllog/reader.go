package calllog

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

const (
	// callsPerQuery is how many calls are in memory with their legs.
	callsPerQuery = 250
	// switchboardPeriod is how far back a receptionist reads the calls that the switchboard has shown.
	switchboardPeriod = 24 * time.Hour
)

// reader reads the entries of one request, the newest first.
type reader struct {
	store  backend.Store
	scope  store.Scope
	period rest.Window
	names  directory
	filter filter
	// phoneBook is nil for a report, which has no names.
	phoneBook store.PhoneBooks
	country   telephone.Country
	// employee is set for a reader who does not manage the customer.
	employee bool
	// self is that reader's own user, if it acts as one.
	self v1.CallParty
}

func (h resource) newReader(ctx context.Context, scope store.Scope, period rest.Window) (*reader, error) {
	if scope.Customer() == "" {
		return nil, problem.New(http.StatusUnprocessableEntity, "each customer has its own call log; name a customer")
	}
	if err := period.Check(); err != nil {
		return nil, err
	}
	role := auth.CallerOf(ctx).Role
	if oldest := h.now().Add(-switchboardPeriod); role == store.TokenReceptionist && period.From.Before(oldest) {
		period.From = oldest
	}
	names, err := readDirectory(ctx, h.store, h.replica, scope)
	return &reader{store: h.store, scope: scope, period: period, names: names, employee: role.IsEmployee() || role == auth.RoleUser}, err
}

// read returns the matching entries among the next calls, and the cursor, which is empty at the end.
func (r *reader) read(ctx context.Context, page store.Page) (entries []entry, next string, err error) {
	f := store.WholeCallFilter{Customer: r.scope.CustomerID, From: r.period.From, To: r.period.To}
	hinted := r.filter
	if r.employee { // its cursor must not depend on the numbers of calls that it may not see
		hinted = filter{}
		if r.self.ID != "" {
			hinted.user = r.filter.user
		}
	}
	f.Texts, f.Keys = hinted.hints(r.names)
	calls, next, err := r.store.WholeCalls(ctx, f, page)
	for _, c := range calls {
		if !isCall(c.First) {
			continue
		}
		e := entryOf(c, r.scope, r.names)
		if r.employee {
			e.hideFrom(r.self)
		}
		entries = append(entries, e)
	}
	if err == nil {
		err = r.nameContacts(ctx, entries)
	}
	return slices.DeleteFunc(entries, func(e entry) bool { return !r.filter.matches(e.LoggedCall, r.names) }), next, err
}

// hideFrom removes what a user's phone was not shown: a withheld caller, and the numbers to which colleagues forward their calls.
func (e *entry) hideFrom(user v1.CallParty) {
	if e.unseen && e.From != user {
		e.From = v1.CallParty{Kind: kindWithheld}
	}
	private := func(p v1.CallParty) bool { return p.Kind == kindNumber && p != e.To }
	e.Via, e.AnsweredBy = slices.DeleteFunc(e.Via, private), slices.DeleteFunc(e.AnsweredBy, private)
}
