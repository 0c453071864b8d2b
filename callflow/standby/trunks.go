package standby

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxTrunks are probed for each site. A new one replaces the one that has been idle longest.
	maxTrunks = 64
	// trunkInterval is the time between two probes of a trunk, and trunkLifetime is for how long after its last new call.
	trunkInterval, trunkLifetime = time.Minute, 24 * time.Hour
)

// trunks finds out which of a site's trunks would refuse this one. A trunk is the next hop of a call without a SIP user, so it need
// not be configured as a carrier. The zero value is empty. Any goroutine may use it.
type trunks struct {
	mu    sync.Mutex
	known map[signaling.NextHop]*trunk
}

type trunk struct {
	used, probed time.Time
	lastCall     store.CallID
	refuses      bool
}

// note takes the first checkpoint of a call.
func (t *trunks) note(id store.CallID, checkpoint []byte, now time.Time) {
	var saved struct { // as in call.Snapshot
		Dialog signaling.DialogState
		User   string
	}
	if json.Unmarshal(checkpoint, &saved) != nil || saved.User != "" {
		return
	}
	hop, found := saved.Dialog.NextHop()
	if !found {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.known == nil {
		t.known = map[signaling.NextHop]*trunk{}
	}
	t.known[hop] = cmp.Or(t.known[hop], &trunk{})
	t.known[hop].used, t.known[hop].lastCall = now, id
	if len(t.known) > maxTrunks {
		byUse := func(a, b signaling.NextHop) int { return t.known[a].used.Compare(t.known[b].used) }
		delete(t.known, slices.MinFunc(slices.Collect(maps.Keys(t.known)), byUse))
	}
}

// run takes silence for a refusal only while the peer has a call. Otherwise it may be a phone that has been switched off.
func (t *trunks) run(ctx context.Context, c *Config, isActive func(store.CallID) bool) {
	for pacing.Sleep(ctx, pacing.Aligned(c.Clock), time.Second) {
		var probes sync.WaitGroup
		for hop, lastCall := range t.due(c.Clock.Now()) {
			probes.Go(func() {
				if accepts, answers := probe(ctx, c, hop); answers || isActive(lastCall) {
					t.judge(hop, accepts)
				}
			})
		}
		probes.Wait()
	}
}

func (t *trunks) judge(hop signaling.NextHop, accepts bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if state := t.known[hop]; state != nil {
		state.refuses = !accepts
	}
}

// probe asks the other nodes too, because a takeover goes to one that the trunk's firewall allows.
func probe(ctx context.Context, c *Config, hop signaling.NextHop) (accepts, answers bool) {
	within, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	err := c.Probe(within, hop)
	if refused, is := errors.AsType[*signaling.StatusError](err); is {
		return refused.Status != 403, true
	}
	accepts = err == nil || c.Node.Replication.Scout(ctx, hop) != ""
	return accepts, accepts
}

// due returns the trunks to probe, each with its last call.
func (t *trunks) due(now time.Time) map[signaling.NextHop]store.CallID {
	t.mu.Lock()
	defer t.mu.Unlock()
	due := map[signaling.NextHop]store.CallID{}
	for hop, state := range t.known {
		if now.Sub(state.used) > trunkLifetime {
			delete(t.known, hop)
		} else if now.Sub(state.probed) >= trunkInterval {
			state.probed, due[hop] = now, state.lastCall
		}
	}
	return due
}

func (t *trunks) refusing() (targets []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for hop, state := range t.known {
		if state.refuses {
			targets = append(targets, hop.Target)
		}
	}
	slices.Sort(targets)
	return targets
}
