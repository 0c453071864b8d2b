package raftgroup_test

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

// node is one node of a site, running or not.
type node struct {
	site *site
	name string
	host simnet.Host
	dir  string

	dials atomic.Int64 // outgoing Raft connections

	// While it runs; under site.mu.
	group  *raftgroup.Group
	member raftgroup.Member
	front  *front
}

// live returns the members that gossip would report to the node.
func (n *node) live() []raftgroup.Member {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	var live []raftgroup.Member
	for _, other := range n.site.nodes {
		if other.member.Node == "" {
			continue
		}
		if n.site.gossips(n, other) {
			live = append(live, other.member)
		}
	}
	return live
}

// gossips reports whether two nodes see each other as live: they are connected, or a running node reaches both. site.mu is held.
func (s *site) gossips(a, b *node) bool {
	linked := func(a, b *node) bool {
		return a == b || s.network.open(a.name, b.name) && s.network.open(b.name, a.name)
	}
	for _, by := range s.nodes {
		if by.group != nil && linked(a, by) && linked(by, b) {
			return true
		}
	}
	return linked(a, b)
}

// DialContext connects from the node's host, so that others can identify it.
func (n *node) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	n.dials.Add(1)
	return n.host.DialContext(ctx, network, address)
}

func (n *node) announce(m raftgroup.Member) {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	n.member = m
}

func (n *node) running() *raftgroup.Group {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	return n.group
}

func (n *node) instance() registry.Instance {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	return registry.Instance{Node: n.name, Incarnation: n.member.Incarnation}
}

// knowsItsGroup reports whether the group's id is on the node's disk. A node that crashes earlier, and is removed, is not readmitted.
func (n *node) knowsItsGroup() bool {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	return n.member.Group != ""
}

// forwarder calls the other node's group, over the links of the test's network.
type forwarder struct{ from *node }

func (f forwarder) Forward(ctx context.Context, to string, request []byte) ([]byte, error) {
	network := f.from.site.network
	stop := context.AfterFunc(ctx, func() {
		network.mu.Lock()
		defer network.mu.Unlock()
		network.whole.Broadcast()
	})
	defer stop()
	over := func() bool { return ctx.Err() != nil }
	if !network.pass(f.from.name, to, over) {
		return nil, errors.New("cut on the way there")
	}
	group := f.from.site.node(to).running()
	if group == nil {
		return nil, errDown
	}
	answer, err := group.Serve(ctx, request)
	if !network.pass(to, f.from.name, over) {
		return nil, errors.New("cut on the way back")
	}
	return answer, err
}

// hasSnapshot reports whether the node's disk has a finished snapshot.
func (n *node) hasSnapshot() bool {
	found, _ := filepath.Glob(filepath.Join(n.dir, "raft", "*", "snapshots", "*", "state.bin"))
	return slices.ContainsFunc(found, func(path string) bool { return !strings.Contains(path, ".tmp") })
}
