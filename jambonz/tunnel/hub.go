package tunnel

import (
	"errors"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Limits of one node, and each customer's share of them.
const (
	maxPipes, pipesEach = 16_384, 4096
	maxBytes, bytesEach = 256 << 20, 16 << 20 // of queued messages
	maxRPCs, rpcsEach   = 128, 32             // in flight; the rest of the RPC limit stays for other work
)

const (
	// keepAlive is the time between empty frames from the client's end. They tell each end that the other one still exists.
	keepAlive = 15 * time.Second
	// silenceLimit breaks a connection without frames.
	silenceLimit = 3 * keepAlive
)

// ErrNoClient means that no client at a reachable node takes an application's calls.
var ErrNoClient = errors.New("no client is connected that takes the application's calls")

var errGone = errors.New("the other end of the connection has gone")

// frame is what the two ends of a connection exchange. Its JSON is the format between nodes.
type frame struct {
	Conn     string `json:"Conn"`
	ToClient bool   `json:"ToClient,omitempty"`
	Message  []byte `json:"Message,omitempty"` // nil in a keep-alive
	Close    bool   `json:"Close,omitempty"`
}

// opening asks a node to give a call to one of its clients. Its JSON is the format between nodes.
type opening struct {
	Conn        string              `json:"Conn"`
	Application store.ApplicationID `json:"Application"`
	Call        store.CallID        `json:"Call"`
}

// Hub has the clients and the connections of a node. Any goroutine may use it.
type Hub struct {
	place   store.Place
	clock   clockwork.Clock
	nodes   nodes // nil outside a cluster
	pipeUse *quota.Pool[store.CustomerID]
	byteUse *quota.Pool[store.CustomerID]
	rpcs    *quota.Turns[store.CustomerID]

	mu      sync.Mutex // also guards the marked fields of Client
	clients map[store.ApplicationID][]*Client
	pipes   map[string]*pipe
	conns   map[string]*Conn
}

// NewHub returns the hub of a node. In a cluster, call Join.
func NewHub(node store.Place, clock clockwork.Clock) *Hub {
	return &Hub{
		place: node, clock: clock,
		pipeUse: quota.NewPool[store.CustomerID](maxPipes, pipesEach), byteUse: quota.NewPool[store.CustomerID](maxBytes, bytesEach),
		rpcs:    quota.NewTurns[store.CustomerID](quota.Limits{Running: maxRPCs, RunningEach: rpcsEach, WaitingEach: 2 * pipesEach}),
		clients: map[store.ApplicationID][]*Client{}, pipes: map[string]*pipe{}, conns: map[string]*Conn{},
	}
}

// serves reports whether a client of this node takes an application's calls.
func (h *Hub) serves(app store.ApplicationID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.clients[app]) > 0
}

// open gives a call of the node from to the client that has had it before, or else to the one with the fewest calls.
func (h *Hub) open(from store.Place, o opening) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	var best *Client
	for _, c := range h.clients[o.Application] {
		if c.calls[o.Call] != nil {
			return c.addPipe(from, o)
		}
		if best == nil || len(c.calls) < len(best.calls) {
			best = c
		}
	}
	if best == nil {
		return ErrNoClient
	}
	return best.addPipe(from, o)
}

// deliver passes a frame to its end at this node. It does not block.
func (h *Hub) deliver(f frame) error {
	h.mu.Lock()
	p, c := h.pipes[f.Conn], h.conns[f.Conn]
	h.mu.Unlock()
	switch {
	case f.ToClient && p != nil:
		return p.receive(f)
	case !f.ToClient && c != nil:
		return c.receive(f)
	}
	return errGone
}
