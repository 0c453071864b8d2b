package rpc

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"sync"

	"github.com/conclave-voice/conclave/cluster/certs"
)

const (
	// idHeader identifies a request that may be repeated.
	idHeader = "Conclave-Request"
	// generationHeader names the current generation of the server's history in a response. A repeat has the last one that the client knew
	// before the original. If the server still has that generation and not the request, the original has not arrived.
	generationHeader = "Conclave-Generation"
	// repeatPrefix precedes the path of a repeat, so that a version without a history finds no method.
	repeatPrefix = "/repeat"

	generationSize = 512     // requests
	maxKeptBody    = 4 << 10 // bytes
)

// unknownResult answers a request that may have run, but whose response is gone.
var unknownResult = response{status: http.StatusConflict}

// history has one node's recent requests, so that a repeated one runs only once.
type history struct {
	mu sync.Mutex
	// By the copy that came first. Repeats are rare, so they are still known when a late original arrives.
	originals, repeats generations
}

// generations is a bounded set of requests.
type generations struct{ current, previous generation }

type generation struct {
	name string
	runs map[uint64]*run
}

// run is the one execution of a request.
type run struct {
	done     chan struct{}
	response response // valid once done is closed
}

func (g *generations) find(id uint64) *run { return cmp.Or(g.current.runs[id], g.previous.runs[id]) }

func (g *generations) rotate() {
	g.previous, g.current = g.current, generation{rand.Text(), map[uint64]*run{}}
}

func newHistory() *history {
	h := &history{}
	h.originals.rotate()
	h.repeats.rotate()
	return h
}

func (s *Server) historyOf(peer certs.Identity) *history {
	h, known := s.histories.Load(peer)
	if !known {
		h, _ = s.histories.LoadOrStore(peer, newHistory())
	}
	return h.(*history)
}

func (h *history) generation() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.originals.current.name
}

// once calls serve for the first copy of a request, and gives the other the same response. since is the generation that a repeat names,
// and empty for an original.
func (h *history) once(ctx context.Context, id uint64, since string, serve func() response) response {
	r, addedTo := h.findOrAdd(id, since)
	switch {
	case r == nil:
		return unknownResult
	case addedTo == nil:
		select {
		case <-r.done:
			return r.response
		case <-ctx.Done():
			return unknownResult
		}
	}
	defer close(r.done)
	served := serve()
	if ctx.Err() == nil { // the end of this copy's connection is no result for the other
		r.response = served
	}
	if len(served.body) > maxKeptBody { // only a copy that waits already gets it
		h.mu.Lock()
		defer h.mu.Unlock()
		addedTo[id] = &run{r.done, unknownResult}
	}
	return served
}

// findOrAdd returns a request's run, and the map that has it if it is new. The run is nil if the history may have lost it.
func (h *history) findOrAdd(id uint64, since string) (r *run, addedTo map[uint64]*run) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if known := cmp.Or(h.originals.find(id), h.repeats.find(id)); known != nil {
		return known, nil
	}
	g := &h.originals
	if since != "" {
		if since != g.current.name && since != g.previous.name {
			return nil, nil
		}
		g = &h.repeats
	}
	if len(g.current.runs) >= generationSize {
		g.rotate()
	}
	r = &run{make(chan struct{}), unknownResult}
	g.current.runs[id] = r
	return r, g.current.runs
}
