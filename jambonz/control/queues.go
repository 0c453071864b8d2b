package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// MaxPlaces is how many an account's queues have at one node.
const MaxPlaces = 4000

// Queues are those of an account that somebody is in, by name. If a name is given it is that one, or none.
func (b *Board) Queues(ctx context.Context, account store.AccountID, name string) (list []queueing.Queue, whole bool) {
	if b.cluster != nil {
		return queueing.Read(b.Activity, activity.QueuesOf(account), name)
	}
	return b.queryQueues(ctx, account, name)
}

// queryQueues asks each node for its places.
func (b *Board) queryQueues(ctx context.Context, account store.AccountID, name string) (list []queueing.Queue, whole bool) {
	places, _ := b.here.Places(ctx, account, name) // it does not fail
	whole = true
	query := func(ctx context.Context, n Node) ([]queueing.Place, error) { return n.Places(ctx, account, name) }
	for more, err := range askOthers(ctx, b, listTime, query) {
		places, whole = append(places, more...), whole && err == nil
	}
	return queueing.Assemble(places), whole
}

// GlanceTime is how old a Glance may be.
const GlanceTime = 200 * time.Millisecond

// glances caches recent views of queues, so that a long one is not sorted for each of its agents and callers.
type glances struct {
	mu   sync.Mutex
	last map[[2]string]glance
}

type glance struct {
	at    time.Time
	queue func() queueing.Queue
}

// Glance is one queue, as it was a moment ago.
func (b *Board) Glance(account store.AccountID, name string) queueing.Queue {
	b.glances.mu.Lock()
	now, of := b.clock.Now(), [2]string{string(account), name}
	g, has := b.glances.last[of]
	if !has || now.Sub(g.at) >= GlanceTime {
		maps.DeleteFunc(b.glances.last, func(_ [2]string, g glance) bool { return now.Sub(g.at) >= GlanceTime })
		if b.glances.last == nil {
			b.glances.last = map[[2]string]glance{}
		}
		g = glance{now, sync.OnceValue(func() queueing.Queue {
			list, _ := b.Queues(context.Background(), account, name)
			return append(list, queueing.Queue{Name: name})[0]
		})}
		b.glances.last[of] = g
	}
	b.glances.mu.Unlock()
	return g.queue()
}

// Next gives a command to the first caller of a queue who still waits.
func (b *Board) Next(ctx context.Context, k Command) (Outcome, error) {
	k.Verb = Claim
	if k.Key != "" { // it may have come before, and its caller waits no more
		if o, err := b.Do(ctx, k); err == nil {
			return o, nil
		}
	}
	list, _ := b.queryQueues(ctx, k.Account, k.Text) // the request may answer a hook of a caller who is not on this node's board yet
	for _, caller := range append(list, queueing.Queue{})[0].Callers {
		k.Call = caller.Call
		if o, err := b.Do(ctx, k); !errors.Is(err, callinfo.ErrNoCall) && !errors.Is(err, callinfo.ErrNotNow) {
			return o, err
		}
	}
	return Outcome{}, fmt.Errorf("%w: no caller is waiting in the queue %q", callinfo.ErrNotNow, k.Text)
}
