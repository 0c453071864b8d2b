package outbound

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// maxReports bounds the provisional responses of one call that are passed on. A peer can send any number.
const maxReports = 16

// Progress is a provisional response to a call that one node makes for another. Its JSON is the format between nodes.
type Progress struct {
	Call   store.CallID `json:"Call"`
	Status int          `json:"Status"`
}

// waitingAt returns the Waiting of a call whose caller waits at a node, unless ringTime is 0.
func (d *Dialer) waitingAt(node store.Place, id store.CallID, ringTime time.Duration) Waiting {
	if ringTime == 0 {
		return Waiting{}
	}
	return Waiting{RingTime: ringTime, Progress: func(status int) {
		if p := (Progress{id, status}); node == d.node.Place {
			d.Progress(p)
		} else {
			d.node.Tasks.Notify(func(ctx context.Context) { _ = d.config.Sites.Progress(ctx, node, p) }) // the caller hears ringback anyway
		}
	}}
}

// Progress takes the progress of a call of a fork, or of a rerouted call.
func (d *Dialer) Progress(p Progress) {
	d.rerouted.mu.Lock()
	waiting := d.rerouted.calls[p.Call].waiting
	d.rerouted.mu.Unlock()
	d.forks.mu.Lock()
	if f := d.forks.byCall[p.Call]; f != nil {
		waiting = f.in.Waiting
		f.sleepers.rings(p.Call)
	}
	d.forks.mu.Unlock()
	waiting.report(p.Status)
}

// progress passes a provisional response on, unless it repeats the last.
func (a *attempt) progress(status int) {
	if status != a.status && a.reports < maxReports {
		a.status = status
		a.reports++
		a.in.Waiting.report(status)
	}
}
