package raftgroup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// In a rolling upgrade a node meets an entry of a later version. It halts rather than diverge, until it is upgraded or gets a snapshot
// that it can read.
func TestMachineHaltsAtAnUnreadableEntry(t *testing.T) {
	m := newMachine(hclog.NewNullLogger())
	up := func(index, incarnation uint64) *raft.Log {
		op := registry.NodeUp{Instance: registry.Instance{Node: "a", Incarnation: incarnation}}
		data, err := registry.Command{Op: op}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		return &raft.Log{Index: index, Data: data}
	}
	if o := m.Apply(up(1, 1)).(outcome); o.err != nil || !o.result.Changed {
		t.Fatalf("%+v", o)
	}
	later := up(2, 2)
	later.Data[0]++ // the version
	for _, entry := range []*raft.Log{later, up(3, 3)} {
		if o := m.Apply(entry).(outcome); !errors.Is(o.err, registry.ErrVersion) {
			t.Errorf("entry %d: %+v", entry.Index, o)
		}
	}
	if err := m.view(func(*registry.State) {}); !errors.Is(err, registry.ErrVersion) {
		t.Errorf("reading: %v", err)
	}
	if _, err := m.Snapshot(); !errors.Is(err, registry.ErrVersion) {
		t.Errorf("a snapshot: %v", err)
	}

	var b bytes.Buffer
	if _, err := registry.New().WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	if err := m.Restore(io.NopCloser(&b)); err != nil {
		t.Fatal(err)
	}
	if o := m.Apply(up(9, 9)).(outcome); o.err != nil || !o.result.Changed {
		t.Errorf("after a snapshot: %+v", o)
	}
}

func TestMachineReportsItsGroupAndEachRunThatEnds(t *testing.T) {
	m := newMachine(hclog.NewNullLogger())
	var got []string
	m.events = func(group string, first uint64, _ []byte) { got = append(got, fmt.Sprint(group, " from ", first)) }
	m.ended = func(node string, incarnation uint64) { got = append(got, fmt.Sprint(node, incarnation)) }
	run := func(incarnation uint64) registry.Instance {
		return registry.Instance{Node: "a", Incarnation: incarnation}
	}
	for i, op := range []registry.Op{
		registry.Found{Group: "group"}, registry.Found{Group: "late"},
		registry.NodeUp{Instance: run(1)}, registry.NodeUp{Instance: run(1)},
		registry.NodeUp{Instance: run(2)}, // a restart before the site has noticed
		registry.NodeGone{Instance: run(1)}, registry.NodeGone{Instance: run(2)}, registry.NodeGone{Instance: run(2)},
		registry.NodeUp{Instance: run(3)}, registry.NodeGone{Instance: run(3), Left: true},
	} {
		data, err := registry.Command{Op: op}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		m.Apply(&raft.Log{Index: uint64(i + 1), Data: data})
	}
	if fmt.Sprint(got) != "[group from 1 a1 a2]" {
		t.Error(got)
	}
}
