package raftgroup_test

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv/faketime"
)

// Two nodes lose each other, of which one leads, and a third reaches both. It
// leads then, so that no node is without a leader.
func TestLeadershipMovesToAFullyConnectedNode(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := siteOfThree(t)
		leader := s.leader()
		lost, third := s.others(leader)[0], s.others(leader)[1]
		s.cutPair(leader.name, lost.name)
		s.eventually("the third leads", func() bool { return third.running().Status().Leading })
		if now := s.leader(); now != third {
			t.Errorf("%s leads, not %s", now.name, third.name)
		}
		a := s.assign(lost, "room", lost)
		s.has(leader, "room", a)
	})
}
