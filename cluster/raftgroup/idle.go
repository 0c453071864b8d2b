package raftgroup

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// idleGate holds back the replication requests that would tell a follower nothing new.
//
// Followers learn of a commit only from the next replication request, so Raft sends one after each CommitTimeout, which must be short
// and cannot be changed at run time. In an idle group these requests are all the same, and twice as many as the heartbeats. The gate
// only delays them, as a network may, and never answers for a follower.
type idleGate struct {
	// limit is the longest delay. It is also how long nothing is delayed after a failed exchange: that follower may have restarted and
	// forgotten the commit, and the leader's lease may now depend on a single connection to another.
	limit time.Duration

	mu       sync.Mutex
	last     uint64                 // the index of the log's last entry, which may not be on disk yet
	informed map[raft.ServerID]bool // the followers that know that this entry is committed
	failed   time.Time              // of the last failed exchange with any follower
	opened   chan struct{}          // closed when informed is cleared
}

func newIdleGate(limit time.Duration) *idleGate {
	return &idleGate{limit: limit, informed: map[raft.ServerID]bool{}, opened: make(chan struct{})}
}

// wait returns when a request is to be sent. tenure ends when the leader changes.
func (g *idleGate) wait(ctx, tenure context.Context, to raft.ServerID, req *raft.AppendEntriesRequest) {
	g.mu.Lock()
	needless, opened := g.informed[to] && g.commitsAll(req) && time.Since(g.failed) > g.limit, g.opened
	g.mu.Unlock()
	if !needless {
		return
	}
	timer := time.NewTimer(g.limit)
	defer timer.Stop()
	select {
	case <-opened:
	case <-timer.C:
	case <-tenure.Done():
	case <-ctx.Done():
	}
}

// exchanged notes the result of a request or a heartbeat.
func (g *idleGate) exchanged(with raft.ServerID, req *raft.AppendEntriesRequest, accepted bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !accepted {
		g.failed = time.Now()
		g.open()
	} else if g.commitsAll(req) {
		g.informed[with] = true
	}
}

// appending notes that the log grows up to an index.
func (g *idleGate) appending(last uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.last = last
	g.open()
}

// commitsAll reports whether a request only says that the whole log is committed. The caller holds mu.
func (g *idleGate) commitsAll(req *raft.AppendEntriesRequest) bool {
	return len(req.Entries) == 0 && req.PrevLogEntry == g.last && req.LeaderCommitIndex == g.last
}

// open releases the waiting requests. The caller holds mu.
func (g *idleGate) open() {
	if len(g.informed) > 0 {
		clear(g.informed)
		close(g.opened)
		g.opened = make(chan struct{})
	}
}

// gatedLog opens the gate before it writes, so the delayed requests get out of the way while the leader waits for its disk.
type gatedLog struct {
	*raft.LogCache
	gate *idleGate
}

// StoreLogs implements [raft.LogStore]. A leader appends by no other method.
func (l gatedLog) StoreLogs(entries []*raft.Log) error {
	if len(entries) > 0 {
		l.gate.appending(entries[len(entries)-1].Index)
	}
	return l.LogCache.StoreLogs(entries)
}
