package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

// Part is what a call does in a queue.
type Part string

const (
	Waits    Part = "waits"
	Absent   Part = "absent" // it has hung up, and is to be called back
	Agent    Part = "agent"  // waits for a caller
	Attended Part = "talks"  // a caller with an agent
)

// Place is that of a call in a queue.
type Place struct {
	Queue    string       `json:"Queue"`
	Call     store.CallID `json:"Call"`
	Part     Part         `json:"Part"`
	Priority int          `json:"Priority,omitempty"`
	Since    time.Time    `json:"Since"`
}

// MaxPlaces is how many an account's queues have at one node.
const MaxPlaces = 4000

// Queue is what all nodes in reach know of one. Its lists are shared, and not to be written to.
type Queue struct {
	Name    string
	Callers []Place // the next one first
	Agents  []Place // who has waited longest first
	Talking int
}

func inTurn(a, b Place) int {
	return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.Priority, b.Priority), a.Since.Compare(b.Since), cmp.Compare(a.Call, b.Call))
}

// Position is how many callers are before one, and how many there are with it. The queue need not know of it yet.
func (q Queue) Position(p Place) (before, all int) {
	before, known := slices.BinarySearchFunc(q.Callers, p, inTurn)
	if known {
		return before, len(q.Callers)
	}
	return before, len(q.Callers) + 1
}

// Queues are those of an account that somebody is in, by name. If a name is given it is that one, or none.
func (b *Board) Queues(ctx context.Context, account store.AccountID, name string) (list []Queue, whole bool) {
	places, _ := b.here.Places(ctx, account, name) // it does not fail
	whole = true
	query := func(ctx context.Context, n Node) ([]Place, error) { return n.Places(ctx, account, name) }
	for more, err := range askOthers(ctx, b, listTime, query) {
		places, whole = append(places, more...), whole && err == nil
	}
	slices.SortFunc(places, inTurn)
	for _, p := range slices.CompactFunc(places, func(a, b Place) bool { return a.Call == b.Call }) {
		if len(list) == 0 || list[len(list)-1].Name != p.Queue {
			list = append(list, Queue{Name: p.Queue})
		}
		switch q := &list[len(list)-1]; p.Part {
		case Agent:
			q.Agents = append(q.Agents, p)
		case Attended:
			q.Talking++
		default:
			q.Callers = append(q.Callers, p)
		}
	}
	return list, whole
}

// GlanceTime is how old a Glance may be.
const GlanceTime = 200 * time.Millisecond

// glances are the last looks at queues, so that many agents and callers of one node cost other nodes no more than one.
type glances struct {
	mu   sync.Mutex
	last map[[2]string]glance
}

type glance struct {
	at    time.Time
	queue func() Queue
}

// Glance is one queue, as it was a moment ago.
func (b *Board) Glance(account store.AccountID, name string) Queue {
	b.glances.mu.Lock()
	now, of := b.clock.Now(), [2]string{string(account), name}
	g, has := b.glances.last[of]
	if !has || now.Sub(g.at) >= GlanceTime {
		if maps.DeleteFunc(b.glances.last, func(_ [2]string, g glance) bool { return now.Sub(g.at) >= GlanceTime }); b.glances.last == nil {
			b.glances.last = map[[2]string]glance{}
		}
		g = glance{now, sync.OnceValue(func() Queue {
			list, _ := b.Queues(context.Background(), account, name)
			return append(list, Queue{Name: name})[0]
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
	list, _ := b.Queues(ctx, k.Account, k.Text)
	for _, caller := range append(list, Queue{})[0].Callers {
		k.Call = caller.Call
		if o, err := b.Do(ctx, k); !errors.Is(err, callinfo.ErrNoCall) && !errors.Is(err, callinfo.ErrNotNow) {
			return o, err
		}
	}
	return Outcome{}, fmt.Errorf("%w: no caller is waiting in the queue %q", callinfo.ErrNotNow, k.Text)
}
