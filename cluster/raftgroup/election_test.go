package raftgroup_test

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/testenv/faketime"
)

// The leader of three nodes crashes. The others continue with higher epochs, and reassign its rooms.
func TestSiteSurvivesLeaderFailure(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		other := s.others(leader)[0]
		first := s.assign(other, "room", leader)
		if first.Focus.Node != leader.name {
			t.Fatalf("%+v", first)
		}
		kept := s.assign(leader, "kept", other)

		s.crash(leader.name)
		next := s.leader()
		s.eventually("the room of the dead node is free", func() bool {
			_, ok, err := next.running().Assignment(t.Context(), "room")
			return err == nil && !ok
		})
		second := s.assign(other, "room", other)
		if second.Focus.Node != other.name || second.Epoch <= kept.Epoch {
			t.Errorf("%+v after %+v", second, kept)
		}
		s.has(next, "kept", kept)

		s.start(leader.name)
		s.voters("n1", "n2", "n3")
		s.same()
	})
}

// An isolated leader assigns nothing, and returns an error. The rest of the site continues.
func TestIsolatedLeaderCannotAssign(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		s.isolate(leader.name)
		_, err := leader.running().Assign(t.Context(), registry.Assign{
			Room: "room", Candidate: leader.instance(), Kind: registry.KindMain})
		if !errors.Is(err, raftgroup.ErrNoQuorum) {
			t.Fatalf("the isolated leader says %v", err)
		}
		if err := leader.running().Sync(t.Context()); !errors.Is(err, raftgroup.ErrNoQuorum) ||
			errors.Is(err, raftgroup.ErrUnknownOutcome) {
			t.Errorf("reading at the isolated leader: %v", err)
		}
		other := s.others(leader)[0]
		a := s.assign(other, "room", other)
		s.rejoin(leader.name)
		s.eventually("the former leader learns of the assignment", func() bool {
			now, ok, err := leader.running().Assignment(t.Context(), "room")
			return err == nil && ok && now == a
		})
		s.same()
	})
}

// A node that knows that there is no quorum fails requests at once, because other rules place calls meanwhile. A thousand waits would
// exceed the test's timeout.
func TestKnownLackOfQuorumFailsFast(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := newSite(t, "n1", "n2", "n3")
		s.voters("n1", "n2", "n3")
		s.crash("n1")
		s.crash("n2")
		alone := s.node("n3")
		s.eventually("it knows", func() bool { return alone.running().Status().Leader == "" })
		ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
		defer cancel()
		for i := range 1000 {
			_, err := alone.running().Assign(ctx, registry.Assign{
				Room: "room", Candidate: alone.instance(), Kind: registry.KindMain})
			if !errors.Is(err, raftgroup.ErrNoQuorum) {
				t.Fatalf("call %d: %v", i, err)
			}
			if errors.Is(err, raftgroup.ErrUnknownOutcome) {
				t.Fatalf("call %d was sent to nobody, and says: %v", i, err)
			}
		}
	})
}

// Pre-vote is on. Without it an isolated node's term rises with each campaign, and forces an election when the node returns, although the
// leader is healthy.
func TestIsolatedNodeAsksBeforeItVotes(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		isolated := s.others(s.leader())[0]
		s.isolate(isolated.name)
		s.eventually("the isolated node has no leader", func() bool {
			return isolated.running().Status().Leader == ""
		})
		before := isolated.running().Status().Term
		campaigns(s, isolated, 3)
		if term := isolated.running().Status().Term; term != before {
			t.Errorf("the isolated node went from term %d to %d: it asked for votes without asking first", before, term)
		}
		s.rejoin(isolated.name)
		s.eventually("the node is back", func() bool { return isolated.running().Status().Leader != "" })
	})
}

// campaigns waits until an isolated node has campaigned count times. Each time it dials the two others.
func campaigns(s *site, n *node, count int64) {
	s.t.Helper()
	enough := n.dials.Load() + 2*count
	s.eventually("the node campaigns", func() bool { return n.dials.Load() >= enough })
}
