package raftgroup

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// terms is Raft's store of the log and the votes. Raft crashes the process, with all its calls, if a new term cannot be written. So the
// term is kept in memory, and until it is on disk this server writes no entry and no vote, and thus agrees to nothing. If it restarts
// without that term, it is like a server that was partitioned meanwhile.
type terms struct {
	onDisk
	logger hclog.Logger

	mu    sync.Mutex
	ahead uint64 // a term not yet persisted; 0: none
}

type onDisk interface {
	raft.LogStore
	raft.StableStore
}

// keyTerm is Raft's key for the current term, in which a server restarts.
var keyTerm = []byte("CurrentTerm")

func (t *terms) SetUint64(key []byte, value uint64) error {
	if !bytes.Equal(key, keyTerm) {
		return t.after(func() error { return t.onDisk.SetUint64(key, value) })
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.onDisk.SetUint64(key, value)
	if err == nil {
		t.ahead = 0
		return nil
	}
	if t.ahead == 0 {
		t.logger.Error("failed to write the Raft term to disk: this node does not vote until that succeeds", "term", value, "error", err)
	}
	t.ahead = value
	return nil
}

func (t *terms) Set(key, value []byte) error {
	return t.after(func() error { return t.onDisk.Set(key, value) })
}

func (t *terms) StoreLog(l *raft.Log) error { return t.StoreLogs([]*raft.Log{l}) }

func (t *terms) StoreLogs(l []*raft.Log) error {
	return t.after(func() error { return t.onDisk.StoreLogs(l) })
}

func (t *terms) DeleteRange(first, last uint64) error {
	return t.after(func() error { return t.onDisk.DeleteRange(first, last) })
}

// after writes once the term is on the disk.
func (t *terms) after(write func() error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ahead != 0 {
		if err := t.onDisk.SetUint64(keyTerm, t.ahead); err != nil {
			return fmt.Errorf("persist term %d first: %w", t.ahead, err)
		}
		t.logger.Info("Raft term written to disk: this node votes again", "term", t.ahead)
		t.ahead = 0
	}
	return write()
}
