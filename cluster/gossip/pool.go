package gossip

import (
	"context"
	"fmt"
	"log"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// kind identifies one of the two pools.
type kind int

const (
	local kind = iota // inside the site
	wide              // across sites
)

func (k kind) String() string { return [...]string{"local", "wide"}[k] }

// reclaimAfter is how long a name must have been dead before it may return at another address. No wait is needed, because
// [pool.NotifyAlive] admits only newer runs, but to memberlist 0 means never.
const reclaimAfter = time.Millisecond

// smallPool is the number of members up to which Timing.LoadInterval applies as it is.
const smallPool = 10

// pool is one memberlist with its loops.
type pool struct {
	kind    kind
	id      string // this node's name in the pool
	addr    netip.AddrPort
	self    *self
	timing  Timing
	seeds   []string
	book    *addressBook
	notes   *notes
	members *table
	other   *pool
	list    *memberlist.Memberlist // set by open

	urgent, relaxed chan struct{} // this node's metadata has changed
	kick            chan struct{} // there may be new addresses to join
}

func (c PoolConfig) timing(k kind) Timing {
	switch {
	case c.Timing != Timing{}:
		return c.Timing
	case k == local:
		return LocalTiming()
	default:
		return WideTiming()
	}
}

// open starts memberlist. Packets with another label are discarded unread. That separates clusters, and also the pools of one cluster if a
// seed has the wrong pool's port.
func (p *pool) open(t memberlist.Transport, cluster string, keys *memberlist.Keyring, logger *log.Logger) error {
	c := memberlist.DefaultLANConfig()
	c.Name = p.id
	c.Label = cluster + "/" + p.kind.String()
	c.Keyring = keys
	c.Transport = t
	c.BindPort = int(p.addr.Port())
	c.AdvertiseAddr, c.AdvertisePort = p.addr.Addr().String(), int(p.addr.Port())
	c.ProbeInterval, c.ProbeTimeout = p.timing.ProbeInterval, p.timing.ProbeTimeout
	c.SuspicionMult, c.SuspicionMaxTimeoutMult = p.timing.Suspicion, p.timing.SuspicionMax
	c.GossipInterval, c.PushPullInterval = p.timing.GossipInterval, p.timing.SyncInterval
	c.TCPTimeout = p.timing.StreamTimeout
	c.DeadNodeReclaimTime = reclaimAfter
	c.EnableCompression = false // packets are small, and audio needs the CPU
	c.Delegate, c.Events, c.Alive, c.Merge, c.Conflict, c.Ping = p, p, p, p, p, p
	c.Logger = logger
	list, err := memberlist.Create(c)
	if err != nil {
		return err
	}
	// Create ends by making its tickers, and the local pool's are the node's fastest. Simulated nodes share their process and its grid.
	if _, system := t.(*sockets); system && p.kind == local && c.GossipInterval > 0 {
		pacing.AlignWith(c.GossipInterval)
	}
	p.list = list
	return nil
}

// publish broadcasts this node's changes: the load at most once per LoadInterval, the rest once per GossipInterval.
func (p *pool) publish(ctx context.Context) {
	var last time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.urgent:
		case <-p.relaxed:
			if !pause(ctx, p.loadInterval()-time.Since(last), p.urgent) {
				return
			}
		}
		last = time.Now()
		// The update is queued at once; waiting until it is sent would only delay the next.
		_ = p.list.UpdateNode(time.Millisecond)
		if !pause(ctx, p.timing.GossipInterval, nil) {
			return
		}
	}
}

// loadInterval grows with the pool. Every member relays each update several times, so frequent updates from many members would fill all
// gossip packets, and crowd out failure reports.
func (p *pool) loadInterval() time.Duration {
	return p.timing.LoadInterval * time.Duration(max(p.list.NumMembers(), smallPool)) / smallPool
}

// leave first announces the departure, because memberlist does not report whether a member left or failed. If that is not sent in time,
// the node counts as failed, which is harmless.
func (p *pool) leave(timeout time.Duration) error {
	_ = p.list.UpdateNode(timeout / 2)
	if err := p.list.Leave(timeout / 2); err != nil {
		return fmt.Errorf("leave the %s pool: %w", p.kind, err)
	}
	return nil
}

func (p *pool) close() error {
	if p.list == nil {
		return nil
	}
	if err := p.list.Shutdown(); err != nil {
		return fmt.Errorf("close the %s pool: %w", p.kind, err)
	}
	return nil
}
