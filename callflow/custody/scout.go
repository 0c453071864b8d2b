package custody

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	methodReaches = "call.reaches"
	// scoutTimeout bounds a search, and headStart is how much slower than another node this one may be and still keep its calls.
	scoutTimeout, headStart = 1500 * time.Millisecond, 200 * time.Millisecond
	// scoutLifetime is how long a result holds, so that a trunk with many calls gets few probes.
	scoutLifetime = 5 * time.Second
	// maxSearches bounds the results and the searches under way. Further next hops are not searched for.
	maxSearches = 64
)

// Scout finds a node of the site that reaches a SIP server which this one does not: a trunk's firewall may allow only some nodes.
type Scout struct {
	// Probe returns nil if this node gets a response from the server.
	Probe func(context.Context, signaling.NextHop) error
	// Others returns the other nodes that can take calls over, and Ask has one of them probe.
	Others func() []string
	Ask    func(ctx context.Context, node string, hop signaling.NextHop) bool
	Clock  clockwork.Clock

	mu       sync.Mutex
	searches map[signaling.NextHop]*search
}

type search struct {
	began time.Time
	done  chan struct{}
	node  string // valid after done
}

// Serve lets the nodes of the bundle's site have this one probe.
func (s *Scout) Serve(server *rpc.Server, bundle *certs.Bundle) {
	rpc.Handle(server, methodReaches, func(ctx context.Context, peer certs.Identity, hop signaling.NextHop) (bool, error) {
		if err := bundle.SameSite()(peer); err != nil {
			return false, err
		}
		ctx, cancel := context.WithTimeout(ctx, scoutTimeout)
		defer cancel()
		return s.Probe(ctx, hop) == nil, nil
	})
}

// Reaches is for Scout.Ask. A node of the previous release counts as not reaching anything.
func (f Peers) Reaches(ctx context.Context, node string, hop signaling.NextHop) bool {
	to := certs.Identity{Site: f.View.Self().Site, Node: node}
	reaches, _ := rpc.Call[signaling.NextHop, bool](ctx, f.Client, to, methodReaches, hop)
	return reaches
}

// Find returns another node that reaches the server, or "" if this node does so itself, or none does.
func (s *Scout) Find(ctx context.Context, hop signaling.NextHop) string {
	found, isNew := s.join(hop)
	if found == nil {
		return ""
	}
	if isNew {
		found.node = s.search(ctx, hop)
		close(found.done)
	}
	select {
	case <-found.done:
		return found.node
	case <-ctx.Done():
		return ""
	}
}

func (s *Scout) join(hop signaling.NextHop) (_ *search, isNew bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.searches, func(_ signaling.NextHop, old *search) bool { return s.Clock.Since(old.began) > scoutLifetime })
	if known := s.searches[hop]; known != nil || len(s.searches) >= maxSearches {
		return known, false
	}
	if s.searches == nil {
		s.searches = map[signaling.NextHop]*search{}
	}
	s.searches[hop] = &search{began: s.Clock.Now(), done: make(chan struct{})}
	return s.searches[hop], true
}

func (s *Scout) search(ctx context.Context, hop signaling.NextHop) (best string) {
	ctx, cancel := clockwork.WithTimeout(ctx, s.Clock, scoutTimeout)
	others := s.Others()
	reached := make(chan string, len(others)+1)
	wait := fanout.Start(append([]string{""}, others...), func(node string) { // "" is this node
		if node == "" && s.Probe(ctx, hop) == nil || node != "" && s.Ask(ctx, node, hop) {
			reached <- node
		}
	})
	defer wait()
	defer cancel()
	var decided <-chan time.Time
	for {
		select {
		case node := <-reached:
			if node == "" {
				return ""
			}
			if best == "" {
				best, decided = node, s.Clock.After(headStart)
			}
		case <-decided:
			return best
		case <-ctx.Done():
			return best
		}
	}
}
