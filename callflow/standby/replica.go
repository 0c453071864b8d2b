package standby

import (
	"encoding/json"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// copyRequest is the format between nodes.
type copyRequest struct {
	packet
	// Repeated is set if the batch may be old.
	Repeated bool `json:"Repeated,omitempty"`
}

// replica is the copy of one site. Any goroutine may use it.
type replica struct {
	site     string
	bindings registrar.Table
	trunks   trunks

	subscriptions *officestate.State

	mu       sync.Mutex
	stream   decoder
	profile  profile
	calls    map[store.CallID]json.RawMessage // at most registry.MaxDialogs
	earlier  map[store.CallID]json.RawMessage // of earlier streams, until this one is complete
	received time.Time
	complete time.Time // when it last had all changes; zero: never
}

// apply returns the changed bindings.
func (r *replica) apply(request copyRequest, now time.Time) ([]registrar.Binding, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b, err := r.stream.decode(request.packet)
	if err != nil {
		return nil, err
	}
	if request.Number == 1 {
		r.earlier, r.calls = r.merged(), map[store.CallID]json.RawMessage{}
	}
	for _, id := range b.Ended {
		delete(r.calls, id)
		delete(r.earlier, id)
	}
	for id, checkpoint := range b.Calls {
		if r.calls[id] == nil {
			r.trunks.note(id, checkpoint, now)
		}
		if r.calls[id] != nil || len(r.calls) < registry.MaxDialogs {
			r.calls[id] = checkpoint
		}
	}
	r.profile, r.received = b.Site, now
	if !b.Partial && !request.Repeated {
		r.earlier, r.complete = nil, now
	}
	r.bindings.Learn(b.Bindings, now)
	if len(b.Subscriptions) > 0 {
		r.subscriptions.Learn(b.Subscriptions)
	}
	return b.Bindings, nil
}

func (r *replica) has(id store.CallID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.calls[id] != nil
}

// merged needs the lock.
func (r *replica) merged() map[store.CallID]json.RawMessage {
	all := maps.Clone(r.calls)
	for id, checkpoint := range r.earlier {
		if all[id] == nil && len(all) < registry.MaxDialogs {
			all[id] = checkpoint
		}
	}
	return all
}

func (r *replica) checkpoints() (list []*call.Checkpoint) {
	r.mu.Lock()
	all := r.merged()
	r.mu.Unlock()
	for _, text := range all {
		if cp, err := call.ReadCheckpoint(text); err == nil { // the sender has read it too
			list = append(list, cp)
		}
	}
	return list
}

// replicaState is a replica without its contents.
type replicaState struct {
	profile
	calls              int
	received, complete time.Time
}

func (r *replica) state() replicaState {
	r.mu.Lock()
	defer r.mu.Unlock()
	return replicaState{r.profile, max(len(r.calls), len(r.earlier)), r.received, r.complete}
}
