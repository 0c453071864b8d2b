package standby

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// watchFences follows a takeover. If the site has kept calls by its fences and then dies, it takes those over too.
func (r *receiver) watchFences(ctx context.Context, held *replica) {
	began, calls := r.Clock.Now(), held.checkpoints()
	watch := siteloss.FenceWatch[store.CallID]{Silent: r.Liveness.lastHeard(held.site)}
	for _, cp := range calls {
		if cp.Migration.Renews {
			watch.Add(cp.Call.ID, began)
		}
	}
	for watch.Watching(r.Clock.Now()) && pacing.Sleep(ctx, r.Clock, siteloss.WatchInterval) {
		if watch.Hear(r.Liveness.lastHeard(held.site)) { // a witness may now keep it from fencing
			e := r.inquire(ctx, held.site, held.state())
			watch.Hear(e.Alive)
			if e.Isolated || watch.Paused(r.Clock.Now(), siteloss.Timing(held.state().Timeout)) {
				continue
			}
		}
		calls = slices.DeleteFunc(calls, func(cp *call.Checkpoint) bool {
			_, moved := r.Custody.Adopted(cp.Call.ID)
			if moved {
				watch.Remove(cp.Call.ID)
			}
			return moved
		})
		now := r.Clock.Now()
		loss, lost := watch.Lost(r.probeFences(ctx, &watch, calls, now), now)
		if !lost {
			continue
		}
		if e := r.inquire(ctx, held.site, held.state()); !e.Isolated && !e.Alive.After(loss.LastAlive) && ctx.Err() == nil {
			r.takeFenced(ctx, held, calls, migrationAfter(held.site, loss))
			return
		}
	}
}

// probeFences leaves out the calls that this site is still trying to take.
func (r *receiver) probeFences(
	ctx context.Context, watch *siteloss.FenceWatch[store.CallID], calls []*call.Checkpoint, now time.Time,
) map[store.CallID]ownership.Response {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	responses := map[store.CallID]ownership.Response{}
	var mu sync.Mutex
	var probes sync.WaitGroup
	for _, cp := range calls {
		probe, watched := watch.Probe(cp.Call.ID, now)
		if !watched {
			continue
		}
		if trying, _ := r.Custody.Adopted(cp.Call.ID); trying {
			continue
		}
		dialog := cp.Dialog
		dialog.LocalCSeq += uint32(probe.Offset)
		if probe.AtFence {
			dialog.LocalCSeq += signaling.FenceLeap - signaling.ProbeLeap
		}
		probes.Go(func() {
			status, _ := r.ProbeDialog(ctx, dialog) // 0 after an error
			mu.Lock()
			defer mu.Unlock()
			responses[cp.Call.ID] = ownership.ResponseOf(status)
		})
	}
	probes.Wait()
	return responses
}

func (r *receiver) takeFenced(ctx context.Context, held *replica, calls []*call.Checkpoint, m call.Migration) {
	r.Logger.Warn("taking over a site that has stopped renewing its fences", "lost", m.From, "calls", len(calls))
	takers := r.FailoverTargets()
	if len(takers) == 0 {
		return // the first takeover has logged it
	}
	shares := divide(calls, nil, takers, m, r.Logger)
	fanout.Each(slices.Collect(maps.Keys(shares)), func(node string) {
		for request := range shares[node].requests(m.From) {
			r.deliver(ctx, request, append([]string{node}, takers...))
		}
	})
	r.Node.Tasks.Go("site failover", func() { r.inheritSubscriptions(held, takers, m) })
}
