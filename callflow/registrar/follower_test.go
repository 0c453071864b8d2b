package registrar

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

type testSite struct {
	nodes                [4]*Follower[int]
	cut                  [4][4]bool
	starts, users, moved int
}

func newTestSite() *testSite {
	s := &testSite{}
	for i := range s.nodes {
		s.start(i)
	}
	return s
}

func (s *testSite) start(node int) {
	s.starts++
	s.nodes[node] = &Follower[int]{Table: &Table{}, Incarnation: uint64(s.starts), Ask: func(other int, p Poll) (Page, error) {
		if s.cut[node][other] {
			return Page{}, errors.New("unreachable")
		}
		page := s.nodes[other].Table.Answer(p, s.nodes[other].Incarnation)
		s.moved += len(page.Bindings)
		return page, nil
	}}
}

func (s *testSite) register(t rapid.TB, node int) {
	s.users++
	user := store.SIPUser{Username: fmt.Sprint(s.users)}
	if err := register(s.nodes[node].Table, user, noon, signaling.Registered{URI: "desk", Lasts: time.Hour}); err != nil {
		t.Fatal(err)
	}
}

func (s *testSite) poll(node int) {
	s.nodes[node].Round(slices.Delete([]int{0, 1, 2, 3}, node, node+1), noon)
}

func (s *testSite) settle() {
	for i := range 6 * len(s.nodes) {
		s.poll(i % len(s.nodes))
	}
}

func TestABindingTravelsOnceToEachNode(t *testing.T) {
	s := newTestSite()
	s.settle()
	for i := range 3 * bindingsPerPage {
		s.register(t, i%2)
	}
	s.settle()
	if s.moved != 3*s.users || s.nodes[3].Table.Count(noon) != s.users {
		t.Errorf("%d bindings were sent %d times, and a node has %d", s.users, s.moved, s.nodes[3].Table.Count(noon))
	}
}

func TestNodesRelayWhatOthersHaveMissed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newTestSite()
		s.settle()
		node := func(t *rapid.T, first int) int { return rapid.IntRange(first, 3).Draw(t, "node") }
		t.Repeat(map[string]func(*rapid.T){
			"register": func(t *rapid.T) { s.register(t, node(t, 0)) },
			"poll":     func(t *rapid.T) { s.poll(node(t, 0)) },
			"restart":  func(t *rapid.T) { s.start(node(t, 0)) },
			"cut":      func(t *rapid.T) { s.cut[node(t, 1)][node(t, 1)] = rapid.Bool().Draw(t, "cut") }, // all reach node 0
		})
		s.settle()
		for i, n := range s.nodes {
			if got, want := n.Table.Count(noon), s.nodes[0].Table.Count(noon); got != want {
				t.Fatalf("node %d has %d bindings, and node 0 has %d", i, got, want)
			}
		}
	})
}
