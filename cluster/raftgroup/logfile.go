package raftgroup

import (
	"sync"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// logFile is Raft's store, with a lock by which Scrub keeps all transactions out.
type logFile struct {
	path  string
	bolt  *raftboltdb.BoltStore
	inUse sync.RWMutex
}

func (f *logFile) FirstIndex() (uint64, error) {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.FirstIndex()
}

func (f *logFile) LastIndex() (uint64, error) {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.LastIndex()
}

func (f *logFile) GetLog(index uint64, l *raft.Log) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.GetLog(index, l)
}

func (f *logFile) StoreLog(l *raft.Log) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.StoreLog(l)
}

func (f *logFile) StoreLogs(l []*raft.Log) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.StoreLogs(l)
}

func (f *logFile) DeleteRange(first, last uint64) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.DeleteRange(first, last)
}

func (f *logFile) Get(key []byte) ([]byte, error) {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.Get(key)
}

func (f *logFile) Set(key, value []byte) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.Set(key, value)
}

func (f *logFile) GetUint64(key []byte) (uint64, error) {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.GetUint64(key)
}

func (f *logFile) SetUint64(key []byte, value uint64) error {
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.bolt.SetUint64(key, value)
}
