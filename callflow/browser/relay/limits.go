package relay

import (
	"net/netip"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// The limits on connections that have reached a call. A browser tries TCP and TLS on each of its networks, for audio and for video.
//
// Credentials alone cannot tell guests apart: a call link gives out any number, and so does joining a meeting repeatedly. So a
// connection also counts for the ICE session that answers it, which takes a running call. A session's first few connections are enough
// for its call. Further ones are spares, and those of all calls together get only a part of the customer's share.
const (
	maxConnections, maxPerCustomer, maxPerCaller = 2560, 2048, 32

	neededPerSession                    = 4
	sparesPerSession, sparesPerCustomer = maxPerCaller - neededPerSession, maxPerCustomer / 4

	// maxPerNetwork stops a guest who makes hundreds of calls. It is high because a whole company may be behind one address.
	maxPerNetwork = maxPerCustomer * 7 / 8
)

// limits counts connections. It is safe for concurrent use.
type limits struct {
	customers, customerSpares *quota.Pool[store.CustomerID]
	callers                   *quota.Pool[turn.User]
	networks                  *quota.Pool[customerNetwork]
	sessions, sessionSpares   *quota.Pool[iceSession]
}

// customerNetwork includes the customer, because behind a load balancer all clients may have one address.
type customerNetwork struct {
	customer store.CustomerID
	network  netip.Prefix
}

func newLimits() limits {
	return limits{
		customers:      quota.NewPool[store.CustomerID](maxConnections, maxPerCustomer),
		customerSpares: quota.NewPool[store.CustomerID](maxConnections, sparesPerCustomer),
		callers:        quota.NewPool[turn.User](maxConnections, maxPerCaller),
		networks:       quota.NewPool[customerNetwork](maxConnections, maxPerNetwork),
		sessions:       quota.NewPool[iceSession](maxConnections, neededPerSession),
		sessionSpares:  quota.NewPool[iceSession](maxConnections, sparesPerSession),
	}
}

// admit counts a client's connection to a session until release is called.
func (l limits) admit(u turn.User, client netip.Addr, session iceSession) (release func(), _ error) {
	ofSession := func() (func(), error) {
		if fault.Planted(fault.TURNCallUncounted) {
			return func() {}, nil
		}
		if release, err := l.sessions.Take(session, 1); err == nil {
			return release, nil
		}
		return quota.TakeAll(l.sessionSpares.One(session), l.customerSpares.One(u.Customer))
	}
	network := customerNetwork{u.Customer, quota.Network(client)}
	return quota.TakeAll(l.callers.One(u), ofSession, l.networks.One(network), l.customers.One(u.Customer))
}
