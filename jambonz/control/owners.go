package control

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

const (
	// headStart is how long a call's last owner has a command to itself. It may be frozen, and the call at another node by now.
	headStart = 500 * time.Millisecond
	// ownersKept is the number of calls whose owner is remembered at least.
	ownersKept = 8192
)

// owners remembers the node that has carried out the last command to a call, so that the next one need not go to all nodes.
type owners struct {
	mu            sync.Mutex
	recent, older map[store.CallID]Node
}

func (o *owners) of(call store.CallID) Node {
	o.mu.Lock()
	defer o.mu.Unlock()
	if n, found := o.recent[call]; found {
		return n
	}
	return o.older[call]
}

func (o *owners) set(call store.CallID, n Node) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.recent == nil || len(o.recent) >= ownersKept {
		o.recent, o.older = map[store.CallID]Node{}, o.recent
	}
	o.recent[call] = n
}

// ownerFirst returns the function with which askOthers sends a command. The other nodes get it only if the call's last owner no longer
// has the call, or is slow.
func (b *Board) ownerFirst(k Command) func(context.Context, Node) (Outcome, error) {
	owner, missed := b.owners.of(k.Call), make(chan struct{})
	if owner != nil && !slices.Contains(b.cluster.Others(), owner) {
		owner = nil
	}
	return func(ctx context.Context, n Node) (Outcome, error) {
		if owner != nil && n != owner {
			select {
			case <-missed:
			case <-b.clock.After(headStart):
			case <-ctx.Done():
				return Outcome{}, callinfo.ErrUnsure
			}
		}
		o, err := n.Control(ctx, k)
		switch {
		case err == nil && k.Call != "":
			b.owners.set(k.Call, n)
		case n == owner && (errors.Is(err, callinfo.ErrNoCall) || errors.Is(err, callinfo.ErrUnsure)):
			close(missed)
		}
		return o, err
	}
}
