package phone

import (
	"errors"
	"sync"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// Phones get one pair in rangeShare for video, and maxStreams at most. The others are left to audio.
const rangeShare, maxStreams = 4, 1000

// ErrNoShare is returned by Open when a customer has as many streams as are still free.
var ErrNoShare = errors.New("the customer's share of this node's video ports is in use; give --rtp more ports, or add a node")

// Pool opens the streams of a node. It is safe for concurrent use.
type Pool struct {
	router *sfu.Router
	ports  *sockets.Ports
	logger hclog.Logger

	mu   sync.Mutex
	free int
	used map[string]int // by customer
}

// NewPool returns a pool that takes ports only as they are needed.
func NewPool(router *sfu.Router, ports *sockets.Ports, logger hclog.Logger) *Pool {
	return &Pool{router: router, ports: ports, logger: logger, free: min(ports.Pairs()/rangeShare, maxStreams), used: map[string]int{}}
}

func (p *Pool) take(customer string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.used[customer] >= p.free {
		return false
	}
	p.used[customer]++
	p.free--
	return true
}

func (p *Pool) release(customer string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free++
	p.used[customer]--
	if p.used[customer] == 0 {
		delete(p.used, customer)
	}
}
