package trust

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/netip"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/tcp"
)

// GossipKeys is the key ring of gossip; a gossip.Gossip.
type GossipKeys interface {
	AddKey(key []byte) error
	UseKey(key []byte) error
	RemoveKey(key []byte) error
}

// Config has the dependencies of a Manager.
type Config struct {
	Bundle *certs.Bundle
	View   *membership.View
	Client *rpc.Client
	// Gossip must have been started with the bundle's present keys.
	Gossip GossipKeys
	// Missing lists RPC addresses at which gossip expects a node and finds none. Dialer connects to them.
	Missing func(context.Context) []netip.AddrPort
	Dialer  tcp.Dialer
	// Disconnect closes the long-lived connections (those of Raft) for which refused returns true.
	Disconnect func(refused func(tls.ConnectionState) bool)
	// ListsChanged is called after new revocation lists took effect. They may name this node.
	ListsChanged func()
	Clock        clockwork.Clock
	Logger       hclog.Logger
}

// Manager is a node's part in key rotation and revocation. It is safe for concurrent use.
type Manager struct {
	bundle      *certs.Bundle
	keyring     *keyring
	rotator     *rotator
	revocations *revocations
	catchUp     *catchUp
}

// New returns a Manager. Call Serve, then Run.
func New(c Config) *Manager {
	m := &Manager{bundle: c.Bundle}
	m.keyring = &keyring{bundle: c.Bundle, gossip: c.Gossip, installed: c.Bundle.GossipKeys(), clock: c.Clock, logger: c.Logger}
	m.rotator = &rotator{keyring: m.keyring, view: c.View, client: c.Client, clock: c.Clock, logger: c.Logger}
	m.revocations = &revocations{bundle: c.Bundle, view: c.View, client: c.Client, logger: c.Logger,
		disconnect: c.Disconnect, changed: c.ListsChanged, verified: map[string]uint64{}}
	m.catchUp = &catchUp{bundle: c.Bundle, keyring: m.keyring, revocations: m.revocations, missing: c.Missing, dialer: c.Dialer,
		clock: c.Clock, logger: c.Logger}
	return m
}

// Serve registers the RPC methods.
func (m *Manager) Serve(s *rpc.Server) {
	m.keyring.serve(s)
	m.revocations.serve(s)
}

// Run reloads the credential files and fetches missed keys and lists, until ctx is done.
func (m *Manager) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { return m.keyring.watchFiles(ctx) })
	g.Go(func() error { return m.catchUp.run(ctx) })
	return g.Wait()
}

// SyncLists exchanges revocation lists with one live node, and enforces them.
func (m *Manager) SyncLists(ctx context.Context) { m.revocations.sync(ctx) }

// RotateKeys gives all live nodes new keys and returns their number. It first completes an interrupted rotation.
func (m *Manager) RotateKeys(ctx context.Context) (int, error) {
	if len(m.bundle.Lists()) > 0 {
		m.revocations.broadcast(ctx) // so that no node gives the new keys to a revoked one
	}
	return m.rotator.rotate(ctx)
}

// Outcome is the result of a revocation.
type Outcome struct {
	Nodes    int       // that have the lists
	Failures []Failure // live nodes that do not
	Problem  string    // why the keys were not rotated; empty if they were
}

// Failure is a node that did not receive the lists.
type Failure struct {
	Node    certs.Identity
	Problem string
}

// Revoke distributes revocation lists, and rotates the keys if all live nodes have them. It returns
// membership.ErrNotNow if the lists revoke this node.
func (m *Manager) Revoke(ctx context.Context, lists certs.Lists) (done Outcome, err error) {
	if err := m.bundle.SelfRevoked(lists); err != nil {
		return done, fmt.Errorf("%w: the list revokes node %s, which received this request: send it to another node with --api",
			membership.ErrNotNow, m.bundle.Identity().Node)
	}
	m.revocations.merge(ctx, lists)
	done.Nodes, done.Failures = m.revocations.broadcast(ctx)
	if len(done.Failures) > 0 {
		done.Problem = "keys not rotated: a revoked node could get the new ones from the nodes that lack the list"
	} else if _, err := m.RotateKeys(ctx); err != nil {
		done.Problem = err.Error()
	}
	return done, nil
}
