package server

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/clustering"
)

// recoveryTime is how long a started node may refuse calls while it closes its last run's open state. After that, it takes calls while it
// continues.
const recoveryTime = 10 * time.Second

// readiness is the response of /readyz: whether the node takes calls, and any problems.
type readiness struct {
	Status  string `json:"status"` // "ready", "store away", or why callers cannot call
	SIP     string `json:"sip"`
	Media   string `json:"media"`
	Store   string `json:"store"`
	Journal string `json:"journal"`
}

// readiness returns the node's status, and whether it takes calls.
func (n *Node) readiness() (r readiness, ready bool) { return n.readinessWith(*n.draining.Load()) }

func (n *Node) readinessWith(d clustering.Drain) (r readiness, ready bool) {
	r, ready = readiness{Status: "ready", SIP: "ok", Media: "ok", Store: "ok", Journal: "ok"}, true
	not := func(status string) { r.Status, ready = status, false }
	if n.storage.Breaker.Open() {
		r.Status, r.Store = "store away", "away; the database is unavailable, and calls use the local replica"
		if err := n.storage.Replica.Usable(); err != nil {
			r.Store = "away, and " + err.Error()
			not("store away")
		}
	} else if !n.recovered() {
		not("recovering the previous run's open calls and stays")
	}
	if n.audio.Overloaded() {
		r.Media = "new callers are refused: media overload"
		not("overloaded")
	}
	if full := n.storage.Full(); full != nil {
		r.Journal = full.Error()
		not("journal full")
	}
	if d.On {
		r.SIP = "draining"
		if d.Removed {
			r.SIP = "removed from the cluster"
		}
		not(r.SIP)
	}
	if !n.joined.Load() {
		r.SIP = "joining"
		not("joining the cluster")
	}
	if !n.ready.Load() {
		r.SIP = "stopping"
		not("stopping")
	}
	return r, ready
}

// admit accepts or refuses new calls according to the node's state.
func (n *Node) admit() {
	n.sip.Drain(!n.accepts())
	n.sip.Avoid(n.storage.Full() != nil)
}

func (n *Node) accepts() bool { return n.joined.Load() && n.ready.Load() && !n.draining.Load().On }

// refuses returns why this node takes no callers, or "". Callers that other nodes send to its conferences need neither its journal, nor
// more audio than the conference allows.
func (n *Node) refuses() (why string) {
	switch {
	case n.audio.Overloaded():
		return "media overload"
	case n.storage.Full() != nil:
		return "journal full"
	}
	return ""
}

// join admits calls once the node has joined its cluster.
func (n *Node) join(ctx context.Context) error {
	n.cluster.Join(ctx)
	n.storage.Failover.Joined(n.cluster.Generations())
	n.joined.Store(true)
	n.admit()
	<-ctx.Done()
	return nil
}

// recovered reports whether closing the last run's open state has finished or timed out.
func (n *Node) recovered() bool {
	return pacing.IsClosed(n.charging.Recovery.Done()) || n.clock.Since(n.run.StartedAt) > recoveryTime
}

// serveReady is 200 once callers can call. With ?ignore=drain, an operator's drain does not count: Kubernetes
// neither upgrades nor evicts past pods that are not ready.
func (n *Node) serveReady(w http.ResponseWriter, request *http.Request) {
	drain := *n.draining.Load()
	switch request.URL.Query().Get("ignore") {
	case "":
	case "drain":
		drain.On = drain.On && drain.Removed
	default:
		http.Error(w, "ignore: the only value is drain", http.StatusBadRequest)
		return
	}
	r, ready := n.readinessWith(drain)
	writeReadiness(w, r, ready)
}

func writeReadiness(w http.ResponseWriter, r readiness, ready bool) {
	w.Header().Set("Content-Type", "application/json")
	if !ready {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	json.NewEncoder(w).Encode(r)
}

// watch applies the state of the media and the journal to new calls, once a second.
func (n *Node) watch(ctx context.Context) error {
	for pacing.Sleep(ctx, pacing.Aligned(n.clock), time.Second) {
		n.audio.Observe()
		if n.storage.Check(ctx) {
			n.admit()
		}
	}
	return nil
}
