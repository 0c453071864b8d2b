package gossip

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/conclave-voice/conclave/cluster/gossip/watch"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// Gossip is this node's member of the cluster's gossip pools. All methods are safe for concurrent use.
type Gossip struct {
	self    *self
	local   *pool
	wide    *pool
	book    *addressBook
	keys    *keys
	changed *watch.Set
	cancel  context.CancelFunc
	loops   sync.WaitGroup // rejoining and publishing
	notes   *notes
	latest  atomic.Pointer[snapshot]

	ending sync.Mutex // Leave and Close, one at a time
	closed bool
}

// Start opens both pools and begins to join the other nodes, without waiting for any. It fails if the configuration is invalid or
// an address cannot be bound.
func Start(c Config) (*Gossip, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	keys, err := newKeys(c.Keys)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	if c.Network == nil {
		c.Network = listen
	}
	ctx, cancel := context.WithCancel(context.Background())
	g := &Gossip{self: &self{member: c.member()}, book: newAddressBook(c.SeedFile), keys: keys,
		changed: &watch.Set{}, cancel: cancel, notes: startNotes(c.Logger.Named("gossip"))}
	if err := g.book.load(); err != nil {
		c.Logger.Warn("failed to read the file of known cluster addresses; starting with the seeds alone", "error", err)
	}
	if err := g.open(ctx, c); err != nil {
		g.Close()
		return nil, fmt.Errorf("gossip: %w", err)
	}
	for _, p := range []*pool{g.local, g.wide} {
		g.loops.Go(func() { p.publish(ctx) })
		g.loops.Go(func() { p.rejoin(ctx) })
	}
	return g, nil
}

// open binds both pools before it starts either, because each advertises the other's address.
func (g *Gossip) open(ctx context.Context, c Config) error {
	var transports [2]memberlist.NodeAwareTransport
	var addrs [2]netip.AddrPort
	logger := log.New(&memberlistLog{g.notes}, "", 0)
	for i, pc := range []PoolConfig{c.Local, c.Wide} {
		t, bound, err := c.Network(ctx, pc.Bind, logger)
		if err != nil {
			return errors.Join(fmt.Errorf("open the %s pool at %s: %w", kind(i), pc.Bind, err),
				shutdown(transports[:i]))
		}
		transports[i], addrs[i] = t, advertised(pc, bound)
	}
	g.self.change(func(m *Member) {
		m.Addresses.LocalGossip, m.Addresses.WideGossip = addrs[local], addrs[wide]
	})
	g.local = g.newPool(local, c.Local, addrs[local])
	g.wide = g.newPool(wide, c.Wide, addrs[wide])
	g.local.other, g.wide.other = g.wide, g.local
	for i, p := range []*pool{g.local, g.wide} {
		if err := p.open(transports[i], c.Cluster, g.keys.ring, logger); err != nil {
			return errors.Join(fmt.Errorf("start the %s pool: %w", p.kind, err), shutdown(transports[i:]))
		}
	}
	return nil
}

func (g *Gossip) newPool(k kind, c PoolConfig, addr netip.AddrPort) *pool {
	return &pool{kind: k, id: g.self.get().ID(), addr: addr, self: g.self, timing: c.timing(k),
		seeds: c.Seeds, book: g.book, notes: g.notes, members: newTable(g.changed),
		urgent: make(chan struct{}, 1), relaxed: make(chan struct{}, 1), kick: make(chan struct{}, 1)}
}

func shutdown(transports []memberlist.NodeAwareTransport) error {
	var errs []error
	for _, t := range transports {
		errs = append(errs, t.Shutdown())
	}
	return errors.Join(errs...)
}

// advertised is where others reach the socket.
func advertised(pc PoolConfig, bound netip.AddrPort) netip.AddrPort {
	addr, port := bound.Addr(), bound.Port()
	if pc.Advertise.IsValid() {
		addr = pc.Advertise.Addr()
		if pc.Advertise.Port() != 0 {
			port = pc.Advertise.Port()
		}
	}
	return netip.AddrPortFrom(addr.Unmap(), port)
}

// Members returns all known nodes, including this one, sorted by site and name. Dead nodes stay listed for a day.
//
// For nodes of this site the local pool is authoritative. The wide pool is used only if it knows a newer run, or if the local pool
// does not know the node.
//
// Each call to the node reads the list several times, so it is shared, and must not be modified.
func (g *Gossip) Members() []Member {
	s, changes := g.latest.Load(), g.changed.Count()
	if s == nil || s.changes != changes || time.Since(s.taken) > snapshotLifetime {
		s = &snapshot{g.merge(), changes, time.Now()}
		g.latest.Store(s)
	}
	return s.members
}

// snapshot is the result of Members after a number of changes.
type snapshot struct {
	members []Member
	changes uint64
	taken   time.Time
}

// snapshotLifetime lets dead members expire while nothing changes.
const snapshotLifetime = time.Second

// merge combines the members of both pools.
func (g *Gossip) merge() []Member {
	byID := map[string]Member{}
	for _, m := range g.wide.members.list() {
		byID[m.ID()] = m
	}
	for _, m := range g.local.members.list() {
		if other, both := byID[m.ID()]; !both || other.Incarnation <= m.Incarnation {
			byID[m.ID()] = m
		}
	}
	own := g.self.get()
	byID[own.ID()] = own
	members := make([]Member, 0, len(byID))
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		members = append(members, byID[id])
	}
	return members
}

// Watch signals, until the context ends, that Members or Began has changed. Signals coalesce, and the last change is never missed.
// The channel is not closed.
func (g *Gossip) Watch(ctx context.Context) <-chan struct{} { return g.changed.Watch(ctx) }

// SetLoad publishes the node's load, at most once per LoadInterval of the pool. The last value within an interval is sent.
func (g *Gossip) SetLoad(l Load) {
	if g.self.change(func(m *Member) { m.Load = l }) {
		g.announce(func(p *pool) chan struct{} { return p.relaxed })
	}
}

// SetDraining publishes at once whether the node is draining, and so takes no new conferences.
func (g *Gossip) SetDraining(draining bool) {
	if g.self.change(func(m *Member) { m.Draining = draining }) {
		g.announce(func(p *pool) chan struct{} { return p.urgent })
	}
}

// SetPrimary publishes at once the newest database primary that the node knows.
func (g *Gossip) SetPrimary(primary Primary) {
	if g.self.change(func(m *Member) { m.Primary = primary }) {
		g.announce(func(p *pool) chan struct{} { return p.urgent })
	}
}

// SetRaft publishes the node's Raft announcement to its site at once. It has at most 160 bytes, and is opaque to this package.
func (g *Gossip) SetRaft(b []byte) error {
	if err := validateRaft(b); err != nil {
		return err
	}
	b = slices.Clone(b)
	if g.self.change(func(m *Member) { m.Raft = b }) {
		pacing.Wake(g.local.urgent)
		g.changed.Signal()
	}
	return nil
}

func (g *Gossip) announce(which func(*pool) chan struct{}) {
	pacing.Wake(which(g.local))
	pacing.Wake(which(g.wide))
	g.changed.Signal()
}

// Forget drops a dead node and its last addresses. If it comes back, it joins like a new node.
func (g *Gossip) Forget(site, node string) {
	id := Member{Site: site, Node: node}.ID()
	for _, p := range []*pool{g.local, g.wide} {
		if m, forgotten := p.members.forget(id); forgotten {
			g.book.forget(local, m.Addresses.LocalGossip)
			g.book.forget(wide, m.Addresses.WideGossip)
		}
	}
	g.changed.Signal()
}

// AddKey makes this node decrypt messages with the key. To rotate, add the new key on every node, use it on every node, and remove
// the old one on every node. A node holds at most two keys, so one rotation must end before the next begins.
func (g *Gossip) AddKey(key []byte) error { return g.keys.add(key) }

// UseKey makes this node encrypt with a key that was added.
func (g *Gossip) UseKey(key []byte) error { return g.keys.use(key) }

// RemoveKey removes a key, which must not be the one in use.
func (g *Gossip) RemoveKey(key []byte) error { return g.keys.remove(key) }

// Leave announces a graceful leave to both pools, so that the other nodes do not treat it as a failure. It waits until the message
// is sent, at most until the context's deadline, or 2 s if there is none. Call Close next.
func (g *Gossip) Leave(ctx context.Context) error {
	timeout := 2 * time.Second
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	g.ending.Lock()
	defer g.ending.Unlock()
	if g.closed {
		return errors.New("leave the cluster: gossip is closed already")
	}
	g.self.change(func(m *Member) { m.Left = true })
	g.changed.Signal()
	var both sync.WaitGroup
	errs := make([]error, 2)
	for i, p := range []*pool{g.local, g.wide} {
		both.Go(func() { errs[i] = p.leave(timeout) })
	}
	both.Wait()
	return errors.Join(errs...)
}

// Close stops gossiping without announcing a leave, and saves the learned addresses. It does not wait for unresponsive nodes.
func (g *Gossip) Close() error {
	g.ending.Lock()
	defer g.ending.Unlock()
	if g.closed {
		return nil
	}
	g.closed = true
	g.cancel()
	g.loops.Wait()
	var errs []error
	for _, p := range []*pool{g.local, g.wide} {
		if p != nil {
			errs = append(errs, p.close())
		}
	}
	errs = append(errs, g.book.save())
	g.notes.stop()
	return errors.Join(errs...)
}
