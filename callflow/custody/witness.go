package custody

import (
	"context"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
)

const (
	methodSilence = "node.silence"
	// witnessTimeout bounds the query, and witnessLifetime is how long its result is reused for that node's other calls.
	witnessTimeout, witnessLifetime = 500 * time.Millisecond, 5 * time.Second
)

// NodeRun names a run of a node of the site.
type NodeRun struct {
	Node        string `json:"Node"`
	Incarnation int64  `json:"Incarnation"`
}

// Witnesses finds out from the other nodes of the site when a run was last alive. A node that has started since has not heard it, and
// yet charges its lost calls until then.
type Witnesses struct {
	// Heard returns when this node has last heard a run, or the zero time.
	Heard func(NodeRun) time.Time
	// Others returns the live nodes. Ask returns for how long one of them has not heard a run, or 0 if it does not know.
	Others func() []certs.Identity
	Ask    func(context.Context, certs.Identity, NodeRun) time.Duration
	Clock  clockwork.Clock

	mu      sync.Mutex
	answers map[NodeRun]time.Time
	expires time.Time
}

// Serve lets the nodes of the bundle's site ask this one. The answer is a duration, because their clocks may differ.
func (w *Witnesses) Serve(server *rpc.Server, bundle *certs.Bundle) {
	rpc.Handle(server, methodSilence, func(_ context.Context, peer certs.Identity, run NodeRun) (time.Duration, error) {
		err, heard := bundle.SameSite()(peer), w.Heard(run)
		if err != nil || heard.IsZero() {
			return 0, err
		}
		return w.Clock.Since(heard), nil
	})
}

// Silence is for Witnesses.Ask. A node of the previous release does not know.
func (f Peers) Silence(ctx context.Context, node certs.Identity, run NodeRun) time.Duration {
	silence, _ := rpc.Call[NodeRun, time.Duration](ctx, f.Client, node, methodSilence, run)
	return silence
}

// LastHeard returns when any other node has last heard a run, by this node's clock, or the zero time.
func (w *Witnesses) LastHeard(run NodeRun) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if now := w.Clock.Now(); now.After(w.expires) {
		w.answers, w.expires = map[NodeRun]time.Time{}, now.Add(witnessLifetime)
	}
	if _, asked := w.answers[run]; !asked {
		w.answers[run] = w.askAll(run)
	}
	return w.answers[run]
}

func (w *Witnesses) askAll(run NodeRun) (last time.Time) {
	ctx, cancel := clockwork.WithTimeout(context.Background(), w.Clock, witnessTimeout)
	defer cancel()
	asked := w.Clock.Now()
	silences := fanout.All(w.Others(), func(node certs.Identity) time.Duration { return w.Ask(ctx, node, run) })
	for _, silence := range silences {
		if heard := asked.Add(-silence); silence > 0 && heard.After(last) {
			last = heard
		}
	}
	return last
}
