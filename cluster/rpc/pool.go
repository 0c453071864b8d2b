package rpc

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
)

const (
	// reconnectedHeader tells a node that the sender has found its connections to that node's site dead.
	reconnectedHeader = "Conclave-Reconnected"
	// announceTime is how long requests carry that header.
	announceTime = 2 * time.Second
	// reconnectPause is the least time between two replacements of a pool. It outlasts the announcements, and limits the handshakes on a
	// lossy path.
	reconnectPause = 2 * announceTime
)

// pool has the connections to one site. A firewall loses the state of all of them at once, so they are replaced together: a call setup
// uses several in turn, and their timeouts would add up.
type pool struct {
	transport *http.Transport
	retired   context.Context // done once it is replaced
	retire    context.CancelFunc

	keepUntil, announceUntil time.Time
	trials                   sync.Map // by node: see trialSlot
}

// trialSlot returns a semaphore for trying a new connection to a node.
func (p *pool) trialSlot(node certs.Identity) chan struct{} {
	slot, _ := p.trials.LoadOrStore(node, make(chan struct{}, 1))
	return slot.(chan struct{})
}

func (p *pool) replaceable() bool { return p.retired.Err() == nil && time.Now().After(p.keepUntil) }

// closeIfRetired leaves connections with requests open, because they may have been only slow.
func (p *pool) closeIfRetired() {
	if p.retired.Err() != nil {
		p.transport.CloseIdleConnections()
	}
}

// pools has the current pool of each site.
type pools struct {
	newTransport func() *http.Transport

	mu       sync.Mutex
	bySite   map[string]*pool
	replaced func(site string) // may be nil
}

func (ps *pools) newPool() *pool {
	p := &pool{transport: ps.newTransport()}
	p.retired, p.retire = context.WithCancel(context.Background())
	return p
}

func (ps *pools) of(site string) *pool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.bySite[site] == nil {
		ps.bySite[site] = ps.newPool()
	}
	return ps.bySite[site]
}

// replace makes next a site's pool, or closes it if the current one is new itself.
func (ps *pools) replace(site string, next *pool) {
	old := ps.of(site)
	ps.mu.Lock()
	replaces, notify := old.replaceable(), ps.replaced
	if replaces {
		next.keepUntil = time.Now().Add(reconnectPause)
		ps.bySite[site] = next
		old.retire()
	}
	ps.mu.Unlock()
	if !replaces {
		next.transport.CloseIdleConnections()
		return
	}
	if notify != nil {
		notify(site)
	}
	old.closeIfRetired()
}

func (ps *pools) closeIdle() {
	ps.mu.Lock()
	all := slices.Collect(maps.Values(ps.bySite))
	ps.mu.Unlock()
	for _, p := range all {
		p.transport.CloseIdleConnections()
	}
}

// Reconnect replaces the connections to a site, unless that has just been done. It is for [Server.Reconnected].
func (c *Client) Reconnect(site string) { c.pools.replace(site, c.pools.newPool()) }

// OnReconnect sets a function that is called when the connections to a site have been replaced. It must not block.
func (c *Client) OnReconnect(f func(site string)) {
	c.pools.mu.Lock()
	defer c.pools.mu.Unlock()
	c.pools.replaced = f
}
