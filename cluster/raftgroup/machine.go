package raftgroup

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// machine applies the log to this node's registry. It implements raft.FSM.
type machine struct {
	logger hclog.Logger
	events Events // nil: not delivered
	ended  RunEnded
	bytes  atomic.Uint64 // of the applied entries

	mu     sync.RWMutex
	state  *registry.State
	broken error         // set once an entry could not be applied; nothing is applied after it
	change chan struct{} // closed at the next change
}

// Events is called once for each registry.Publish, in log order, with the number of its first event. When the group is founded,
// and after a snapshot is restored, it is called without data and with the number of the next event. It must neither block nor call
// the group.
type Events func(group string, first uint64, data []byte)

// RunEnded is called in log order, like Events, when a run of a node ends without having left the group: it has failed, or was stopped.
type RunEnded func(node string, incarnation uint64)

// outcome is the result of Apply, which Raft returns to the proposer.
type outcome struct {
	result registry.Result
	err    error
}

func newMachine(logger hclog.Logger) *machine {
	return &machine{logger: logger, state: registry.New(), change: make(chan struct{})}
}

// Apply applies one log entry.
//
// An unreadable entry was written by a later version. Skipping it would make this node's registry diverge, so the state machine stops
// until the node is upgraded.
func (m *machine) Apply(entry *raft.Log) any {
	m.bytes.Add(uint64(len(entry.Data)))
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.broken != nil {
		return outcome{err: m.broken}
	}
	command, err := registry.DecodeCommand(entry.Data)
	if err != nil {
		m.broken = fmt.Errorf("log entry %d cannot be applied; upgrade this node: %w", entry.Index, err)
		m.logger.Error("failed to apply the Raft log; the site's registry has stopped on this node", "error", m.broken)
		return outcome{err: m.broken}
	}
	before, group, run := m.state.Published(), m.state.Group(), m.liveRunOf(command.Op)
	result := m.state.Apply(entry.Index, command)
	if m.events != nil && m.state.Group() != group {
		m.events(m.state.Group(), before+1, nil)
	}
	if now, _ := m.state.Node(run.Node); m.ended != nil && run.Node != "" && (now.Instance != run || now.Gone && !now.Left) {
		m.ended(run.Node, run.Incarnation)
	}
	if p, is := command.Op.(registry.Publish); is && m.events != nil && m.state.Published() > before {
		m.events(m.state.Group(), before+1, p.Data)
	}
	m.changed()
	return outcome{result: result}
}

// liveRunOf returns the live run that an op may end, or the zero value.
func (m *machine) liveRunOf(op registry.Op) registry.Instance {
	var name string
	switch op := op.(type) {
	case registry.NodeUp:
		name = op.Node
	case registry.NodeGone:
		name = op.Node
	}
	if n, _ := m.state.Node(name); !n.Gone {
		return n.Instance
	}
	return registry.Instance{}
}

// Snapshot captures the registry; it is written concurrently with Apply.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.broken != nil {
		return nil, m.broken
	}
	return snapshot{m.state.Clone()}, nil
}

// Restore replaces the registry with a snapshot.
func (m *machine) Restore(r io.ReadCloser) error {
	defer r.Close()
	state, err := registry.Restore(r)
	if err != nil {
		return fmt.Errorf("restoring the registry: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state, m.broken = state, nil
	if m.events != nil && state.Group() != "" {
		m.events(state.Group(), state.Published()+1, nil)
	}
	m.changed()
	return nil
}

func (m *machine) changed() {
	close(m.change)
	m.change = make(chan struct{})
}

// view reads the registry.
func (m *machine) view(read func(*registry.State)) error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.broken != nil {
		return m.broken
	}
	read(m.state)
	return nil
}

// next returns a channel that is closed at the next change.
func (m *machine) next() <-chan struct{} {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.change
}

// reach waits until the entry at index has been applied.
func (m *machine) reach(ctx context.Context, index uint64) error {
	for {
		var at uint64
		next := m.next()
		if err := m.view(func(s *registry.State) { at = s.Index() }); err != nil {
			return err
		}
		if at >= index {
			return nil
		}
		select {
		case <-next:
		case <-ctx.Done():
			return fmt.Errorf("waiting for log entry %d, at %d: %w", index, at, context.Cause(ctx))
		}
	}
}

type snapshot struct{ state *registry.State }

// Persist writes the snapshot.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := s.state.WriteTo(sink); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

// Release does nothing.
func (s snapshot) Release() {}
