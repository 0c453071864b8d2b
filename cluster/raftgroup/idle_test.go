package raftgroup_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/testenv/faketime"
)

// rest lets the group become idle.
func (s *site) rest() { time.Sleep(5 * s.timing.Election) }

// within fails unless a condition comes to hold within a limit.
func (s *site) within(limit time.Duration, what string, holds func() bool) {
	s.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(time.Millisecond) {
		if time.Since(began) > limit {
			s.t.Fatalf("not within %v: %s", limit, what)
		}
	}
}

func (n *node) applied() (index uint64) {
	_ = n.running().View(func(r *registry.State) { index = r.Index() })
	return index
}

func TestIdleGroupSendsLittleButHeartbeats(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		s.rest()
		const timeouts, followers = 20, 2
		before := s.network.passed.Load()
		time.Sleep(timeouts * s.timing.Election)
		// An election timeout has 6.7 heartbeats on average. Raft by itself adds 13.3 replication requests.
		if exchanges := float64(s.network.passed.Load()-before) / 2 / followers / timeouts; exchanges < 6 || exchanges > 8 {
			t.Errorf("%.1f exchanges with a follower in an election timeout, want 6 to 8", exchanges)
		}
	})
}

func TestIdleGroupCommitsAtOnceAndFollowersApplySoon(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		s.rest()
		for pause := time.Millisecond; pause < 4*s.timing.Election; pause += pause / 2 {
			time.Sleep(pause)
			began := time.Now()
			s.assign(leader, fmt.Sprint("room", pause), leader)
			if took := time.Since(began); took > 5*time.Millisecond {
				t.Errorf("after a pause of %v, a commit took %v", pause, took)
			}
			followers := s.others(leader)
			s.within(s.timing.Election/10+2*time.Millisecond, "the followers apply the entry", func() bool {
				return min(followers[0].applied(), followers[1].applied()) == leader.applied()
			})
		}
	})
}

// A restart loses the commit index. Here it adds no entry to the log, because the node keeps its incarnation.
func TestRestartedFollowerOfAnIdleGroupAppliesSoon(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		follower := s.others(leader)[0]
		run := follower.instance()
		for range 4 {
			s.rest()
			s.crash(follower.name)
			time.Sleep(s.timing.Election / 4) // it misses a heartbeat
			if err := s.tryStart(follower.name, func(c *raftgroup.Config) { c.Incarnation = run.Incarnation }); err != nil {
				t.Fatal(err)
			}
			s.within(s.timing.Election/2, "the follower applies the log", func() bool { return follower.applied() == leader.applied() })
		}
	})
}

func TestIdleGroupNoticesTheLossOfItsLeader(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		s.rest()
		s.isolate(leader.name)
		cut := time.Now()
		s.within(s.timing.Election*6/10, "the leader steps down", func() bool { return !leader.running().Status().Leading })
		for _, n := range s.others(leader) { // Raft checks the last contact every one to two timeouts
			s.within(3*s.timing.Election-time.Since(cut), n.name+" gives the leader up", func() bool {
				return n.running().Status().Leader != leader.name
			})
		}
	})
}
