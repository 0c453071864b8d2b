package raftgroup

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// leadership tracks Raft's leader and, on the leader, the servers that do not answer heartbeats.
type leadership struct {
	suspectFor time.Duration // how long a lost leader counts as unresponsive
	mu         sync.Mutex
	leader     raft.ServerID
	lost       time.Time       // when there was last a leader; set while there is none
	tenure     context.Context // ends when the leader changes
	end        context.CancelFunc
	failing    map[raft.ServerID]time.Time // since when
	lostLeader raft.ServerID               // the last leader that was lost
}

func newLeadership(election time.Duration) *leadership {
	l := &leadership{suspectFor: 2 * election, lost: time.Now(), failing: map[raft.ServerID]time.Time{}}
	l.tenure, l.end = context.WithCancel(context.Background())
	return l
}

// observer makes Raft call observe as a filter, which drops no observation and needs no goroutine. Nothing is sent to the channel.
func (l *leadership) observer() *raft.Observer {
	return raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		l.observe(o.Data)
		return false
	})
}

func (l *leadership) observe(event any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch e := event.(type) {
	case raft.LeaderObservation:
		l.replace(e.LeaderID)
	case raft.FailedHeartbeatObservation:
		if l.failing[e.PeerID].IsZero() {
			l.failing[e.PeerID] = time.Now()
		}
	case raft.ResumedHeartbeatObservation:
		delete(l.failing, e.PeerID)
	}
}

// agree adopts Raft's current state, to cover changes from before the observer started. It queries Raft under the lock, so that a later
// observation is not undone.
func (l *leadership) agree(r interface {
	State() raft.RaftState
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, leader := r.LeaderWithID()
	// A last heartbeat may cross the leadership transfer. Raft then names the old leader while this server stays a candidate.
	if r.State() == raft.Candidate {
		leader = ""
	}
	if l.leader != leader {
		l.replace(leader)
	}
}

func (l *leadership) replace(leader raft.ServerID) {
	if leader == "" && l.leader != "" {
		l.lost, l.lostLeader = time.Now(), l.leader
	}
	l.leader = leader
	clear(l.failing)
	l.end()
	l.tenure, l.end = context.WithCancel(context.Background())
}

// now returns the leader, and a context that ends when the leader changes. If there is none, leader is empty and lost is the time of the
// loss.
func (l *leadership) now() (leader raft.ServerID, tenure context.Context, lost time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leader, l.tenure, l.lost
}

// unanswered returns the servers that do not answer this leader's heartbeats. At first it includes the previous leader, whose silence
// caused the election, to save waiting for a heartbeat to time out.
func (l *leadership) unanswered() map[raft.ServerID]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	failing := map[raft.ServerID]bool{}
	for id := range l.failing {
		failing[id] = true
	}
	if l.lostLeader != "" && l.lostLeader != l.leader && time.Since(l.lost) < l.suspectFor {
		failing[l.lostLeader] = true
	}
	return failing
}

// unansweredFor returns the servers that have not answered this leader's heartbeats for d.
func (l *leadership) unansweredFor(d time.Duration) map[raft.ServerID]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return atLeast(l.failing, d, time.Now())
}

func (l *leadership) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.end()
}
