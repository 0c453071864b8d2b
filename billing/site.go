package billing

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// CallUsage is the part of an account's call limits that nodes use, as far as the local replica does not show it. Its field names are
// the format between nodes.
type CallUsage struct {
	Calls int          `json:"Calls"` // concurrent outbound calls
	Spend money.Amount `json:"Spend"` // reserved or spent since the replica's balances were copied
}

// SiteUsage returns the sum of an account's CallUsage at the other nodes of the site.
type SiteUsage func(ctx context.Context, account store.AccountID) CallUsage

// WithSite makes call limits hold for the whole site during a database outage. Without it, each node applies them alone.
func WithSite(others SiteUsage) Option { return func(s *Service) { s.site = others } }

// Usage returns an account's CallUsage at this node.
func (s *Service) Usage(account store.AccountID) CallUsage {
	usage := CallUsage{Calls: s.calls.of(account, s.clock.Now())}
	if s.credit != nil {
		usage.Spend = s.credit.spend.of(account)
	}
	return usage
}

type siteAnswer struct {
	CallUsage
	at time.Time
}

// siteUsage asks the other nodes at most once a second, because a refused reservation is retried at once with smaller amounts.
func (s *Stay) siteUsage(ctx context.Context) CallUsage {
	service := s.service
	if service.site == nil {
		return CallUsage{}
	}
	if s.siteAnswer == nil || service.clock.Since(s.siteAnswer.at) >= time.Second {
		usage := service.site(ctx, s.Account.ID)
		s.siteAnswer = &siteAnswer{usage, service.clock.Now()}
	}
	return s.siteAnswer.CallUsage
}

const (
	methodUsage  = "billing.usage"
	usageTimeout = 500 * time.Millisecond
)

// SitePeers exchanges CallUsage between the nodes of a site by RPC.
type SitePeers struct {
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
}

// Serve has usage answer the other nodes. Call it before the server runs.
func (p SitePeers) Serve(usage func(store.AccountID) CallUsage) {
	rpc.Handle(p.Server, methodUsage, func(_ context.Context, _ certs.Identity, account store.AccountID) (CallUsage, error) {
		return usage(account), nil
	})
}

// Usage is a SiteUsage. It leaves out nodes that do not respond: calls must not depend on
// them, and the offline credit still bounds the cost.
func (p SitePeers) Usage(ctx context.Context, account store.AccountID) (sum CallUsage) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	query := func(ctx context.Context, node certs.Identity) (CallUsage, error) {
		return rpc.Call[store.AccountID, CallUsage](ctx, p.Client, node, methodUsage, account)
	}
	for usage, err := range fanout.ByArrival(ctx, p.View.SitePeers(), query) {
		if err == nil {
			sum.Calls, sum.Spend = sum.Calls+usage.Calls, sum.Spend+usage.Spend
		}
	}
	return sum
}
