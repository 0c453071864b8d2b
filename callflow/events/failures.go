package events

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// A node that fails takes its unpublished events with it, so the site's leader then publishes a stream.lost. A node that stops in
// order publishes a stop marker last, and causes none. The ends of runs, the markers and the notices are all in the Raft log. So all
// nodes agree on whether a notice is due, and a new leader sends the one that its predecessor has not.

const (
	// typeStopMarker is the last event of a run that has published all its events. Its data is a NodeRun. No reader gets it.
	typeStopMarker store.EventType = "stream.node-stopped"
	// markerTimeout is short, because a missing marker only causes a needless notice.
	markerTimeout = 500 * time.Millisecond

	causeNodeFailure = "node-failure"
	failureCheck     = 100 * time.Millisecond
)

// NodeRun is one run of a node.
type NodeRun struct {
	Node        string `json:"Node"`
	Incarnation uint64 `json:"Incarnation"`
}

// runEnds follows the site's log to find out whether a notice is due.
type runEnds struct {
	mu      sync.Mutex
	stopped map[string]uint64 // the incarnation of each node's last stop marker
	due     bool              // a run has failed since the log's last notice
	sent    bool              // this node has queued a notice, which is not in the log yet
}

// RunEnded takes the end of a run in the order of the site. It is a raftgroup.RunEnded.
func (h *Hub) RunEnded(node string, incarnation uint64) {
	r := &h.ends
	r.mu.Lock()
	defer r.mu.Unlock()
	if marked, known := r.stopped[node]; !known || marked != incarnation {
		r.due = true
	}
	delete(r.stopped, node)
}

func (r *runEnds) observe(batch []*Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range batch {
		var run NodeRun
		if e.Type == TypeLost && e.Customer == "" {
			r.due, r.sent = false, false
		} else if e.Type == typeStopMarker && json.Unmarshal(e.Data, &run) == nil {
			r.stopped[run.Node] = run.Incarnation
		}
	}
}

func (r *runEnds) unreported() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.due && !r.sent
}

// reportFailures publishes the notices that are due while this node leads, until the hub stops.
func (h *Hub) reportFailures() {
	for ; h.open.Err() == nil; pacing.Sleep(h.open, pacing.Aligned(h.config.Clock), failureCheck) {
		if !h.ends.unreported() || !h.cluster.Leads() {
			continue
		}
		h.ends.mu.Lock()
		h.ends.sent = h.enqueue(TypeLost, About{}, Lost{Site: h.config.Site, Until: h.config.Clock.Now().UTC(), Cause: causeNodeFailure})
		h.ends.mu.Unlock()
	}
}

// markStop publishes this run's stop marker.
func (h *Hub) markStop(ctx context.Context, serial uint64) {
	if h.cluster == nil || h.cluster.Ready() != nil {
		return
	}
	marker := &Event{ID: store.NewEventID(), Type: typeStopMarker, At: h.config.Clock.Now().UTC()}
	marker.Data, _ = json.Marshal(h.cluster.Self()) // no field can fail
	data, _ := json.Marshal([]*Event{marker})
	ctx, cancel := context.WithTimeout(ctx, markerTimeout)
	defer cancel()
	if err := h.cluster.Publish(ctx, serial, 1, data); err != nil {
		h.config.Logger.Debug("publishing the stop marker failed; readers will get a stream.lost", "error", err)
	}
}
