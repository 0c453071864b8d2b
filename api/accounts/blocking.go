package accounts

import (
	"context"
	"net/http"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// BlockWait is the usual Config.BlockWait. A node needs about two seconds to see a block.
	BlockWait = 6 * time.Second
	// endingInterval is how often a block looks for calls that have not ended.
	endingInterval = 200 * time.Millisecond
)

// blocks has the handlers that stop an account or a customer at once.
type blocks struct {
	store interface {
		lookup.Store
		backend.Drafts
	}
	switchboard backend.Switchboard
	blockWait   time.Duration
	clock       clockwork.Clock
	drafts      drafts.Drafter
}

func registerBlocks(s *rest.Server) {
	h := blocks{store: s.Store, switchboard: s.Switchboard, blockWait: s.BlockWait, clock: s.Clock, drafts: drafts.New(s)}
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	const ending = "The response is sent when the calls have ended at all sites, or after six seconds."
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/block", ID: "block-account", Tag: "Accounts",
		Summary: "Block an account and end its calls", Doc: ending + " To lift the block, set the account's blocked to false.",
		Access: auth.Operator, Errors: refusals}, h.blockAccount)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/customers/{customer}/block", ID: "block-customer", Tag: "Customers",
		Summary: "Block all accounts of a customer and end their calls", Doc: ending + " The customer gets no new account meanwhile.",
		Access: auth.Operator, Errors: refusals}, h.blockCustomer)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/customers/{customer}/unblock", ID: "unblock-customer", Tag: "Customers",
		Summary: "Lift a customer's block", Doc: "Accounts that are blocked on their own stay so.", Access: auth.Operator, Errors: refusals},
		h.unblockCustomer)
}

// blockerOf returns the authority of the caller's blocks.
func blockerOf(ctx context.Context) store.Blocker {
	if auth.CallerOf(ctx).Role == store.TokenReseller {
		return store.BlockedByReseller
	}
	return store.BlockedByOperator
}

// mayLift refuses a reseller who would lift the operator's block.
func mayLift(ctx context.Context, block store.Blocker) error {
	if own := blockerOf(ctx); own.Stronger(block) != own && !fault.Planted(fault.BlockLifted) {
		return problem.New(http.StatusForbidden, "the operator has set this block, so only an operator can lift it")
	}
	return nil
}

func (h blocks) blockAccount(ctx context.Context, in *lookup.InAccount) (*rest.Reply[v1.Blocked], error) {
	var a store.Account
	err := h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) (err error) {
		if a, err = lookup.Account(ctx, d, in.Account); err == nil {
			block := store.AccountEdit{Blocked: new(true), BlockedBy: blockerOf(ctx), EndsCalls: true}
			a, err = d.EditAccount(ctx, auth.CallerOf(ctx).Scope, a.ID, block)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	blocked := map[store.AccountID]bool{a.ID: true}
	return h.awaitEnd(ctx, a.CustomerID, func(c *callinfo.Call) bool { return callinfo.Involves(c, blocked) }), nil
}

func (h blocks) blockCustomer(ctx context.Context, in *lookup.InCustomer) (*rest.Reply[v1.Blocked], error) {
	c, err := h.setBlock(ctx, in.Customer, blockerOf(ctx))
	if err != nil {
		return nil, err
	}
	return h.awaitEnd(ctx, c.ID, func(*callinfo.Call) bool { return true }), nil
}

func (h blocks) unblockCustomer(ctx context.Context, in *lookup.InCustomer) (*rest.Reply[v1.Customer], error) {
	c, err := h.setBlock(ctx, in.Customer, "")
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Customer]{Body: CustomerView(c)}, nil
}

// setBlock lifts a customer's block if by is empty.
func (h blocks) setBlock(ctx context.Context, idOrName string, by store.Blocker) (store.Customer, error) {
	c, err := lookup.Customer(ctx, h.store, idOrName)
	if err != nil {
		return c, err
	}
	id := c.ID
	err = h.store.Draft(ctx, func(ctx context.Context, d store.Draft) (err error) {
		if c, err = d.Customer(ctx, store.Scope{}, id); err == nil && by == "" {
			err = mayLift(ctx, c.BlockedBy)
		}
		if err == nil {
			c, err = d.BlockCustomer(ctx, id, by)
		}
		return err
	})
	return c, err
}

// awaitEnd waits for the end of those of a customer's calls that are blocked.
func (h blocks) awaitEnd(ctx context.Context, customer store.CustomerID, blocked func(*callinfo.Call) bool) *rest.Reply[v1.Blocked] {
	if backend.IsStaged(ctx) { // no call ends before the commit
		return &rest.Reply[v1.Blocked]{}
	}
	clock := h.clock
	for end := clock.Now().Add(h.blockWait); ; {
		calls, whole := h.switchboard.Board().Live(ctx, callinfo.Filter{Scope: store.Scope{CustomerID: customer}})
		left := v1.Blocked{Partial: !whole}
		for i := range calls {
			switch c := &calls[i]; {
			case !blocked(c):
			case callinfo.OutlastsBlocks(c):
				left.EmergencyCalls++
			default:
				left.LiveCalls++
			}
		}
		if left.LiveCalls == 0 || !clock.Now().Before(end) || ctx.Err() != nil {
			return &rest.Reply[v1.Blocked]{Body: left}
		}
		pacing.Sleep(ctx, clock, endingInterval)
	}
}
