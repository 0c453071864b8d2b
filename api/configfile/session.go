package configfile

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// session is one export, or one attempt to apply. One goroutine uses it, for the duration of one request.
type session struct {
	*service
	ctx    context.Context
	caller auth.Caller
	now    time.Time

	// The following fields are set by open.
	excerpt sqlstore.Excerpt
	stage   *sqlstore.Stage
	api     client
	effects backend.Effects
	// selected has the ids of the customers that the session is about, unless the excerpt has all.
	selected map[string]bool
	// state has the stage's objects as they were last listed, and those that have been added since.
	state *state
	// listeners are those of the mailboxes that effects will change, by user name.
	listeners map[string][]string
	defaults  map[*kind]values

	prune bool
	findings
}

func (h *service) newSession(ctx context.Context) *session {
	return &session{service: h, ctx: ctx, caller: auth.CallerOf(ctx), now: h.config.Clock.Now().UTC(),
		selected: map[string]bool{}, listeners: map[string][]string{}, defaults: map[*kind]values{}}
}

// open copies an excerpt of the configuration to a stage, and starts an API on it. The caller closes the stage.
func (s *session) open(e sqlstore.Excerpt) (err error) {
	s.stage, err = backend.Query(s.ctx, s.config.Database, func(ctx context.Context) (*sqlstore.Stage, error) {
		return s.stages.Stage(ctx, e)
	})
	if err != nil {
		return err
	}
	for _, id := range e.Customers {
		s.selected[string(id)] = true
	}
	s.excerpt, s.api = e, newClient(s.nested(onStage(s.config, s.stage)))
	return nil
}

// onStage replaces the dependencies by which the API reads and writes the configuration. The others stay the node's: the office state
// and conferences change only by backend.AfterSave, and no operation of a kind uses the ledger or sends e-mail.
func onStage(c backend.Config, stage *sqlstore.Stage) backend.Config {
	c.Store, c.Copy, c.Coherence = stage, stage, nil
	c.Database = backend.NewDatabase(stage.Ping, c.Clock)
	c.Phones = backend.PhoneServices{Push: sqlstore.NewPushGateways(stage.Store, store.MaxPushGateways), DeviceOrigin: c.Phones.DeviceOrigin}
	c.Trunks = trunk.NewRouteTable(stage, c.Clock)
	c.Inviter = stagedDialPlan{c.Inviter, outbound.NewPlanner(stage, c.Trunks, c.Realm, c.Country)}
	return c
}

// stagedDialPlan checks destinations against a stage.
type stagedDialPlan struct {
	backend.Inviter
	planner outbound.Planner
}

func (p stagedDialPlan) Explain(ctx context.Context, q outbound.Query) (dialplan.Target, error) {
	return p.planner.Forwarding(ctx, q.Account, q.Dialled)
}

// send makes a request on the stage.
func (s *session) send(r request) (body, error) {
	return s.api.send(references.Quiet(s.effects.Defer(s.ctx)), r)
}

func (s *session) may(operation string) bool {
	return rest.Allowed(s.api.operations[operation], s.caller.Role)
}

func (s *session) isOperator() bool { return s.caller.Role == store.TokenOperator }

// covers reports whether the stage has all objects of a customer. The cluster's own have no customer.
func (s *session) covers(customer string) bool {
	return customer == "" || s.excerpt.AllCustomers || s.selected[customer]
}

// findCustomers returns the ids of those customers that exist, and that the caller sees.
func (s *session) findCustomers(names []string) (ids []store.CustomerID, err error) {
	err = s.config.Database.Do(s.ctx, func(ctx context.Context) error {
		return s.config.Store.Draft(ctx, func(ctx context.Context, d store.Draft) error { // it reads all in one round trip
			ids = nil
			for _, name := range names {
				if c, err := lookup.Customer(ctx, d, name); err == nil && c.RemovedAt.IsZero() {
					ids = append(ids, c.ID)
				}
			}
			return nil
		})
	})
	return ids, err
}
