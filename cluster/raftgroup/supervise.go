package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	lookEvery   = 100 * time.Millisecond
	changeTime  = time.Second // for Raft to accept a change
	maxVoterLag = 64          // entries that a new voter may be behind
)

// supervisor is the state of the supervising goroutine.
type supervisor struct {
	g         *Group
	census    *census
	announced *Member
	led       uint64                   // the term in which this leader has seen the whole log
	warned    map[raft.ServerID]string // about a live node in this other group
	asked     time.Time                // last search for a better connected leader
	yielded   time.Time                // last transfer to such a node
}

// supervise maintains the group until ctx is done: every node updates its own description, a seed founds the group, and the leader manages
// nodes and members.
func (g *Group) supervise(ctx context.Context) {
	s := &supervisor{g: g, census: newCensus(), warned: map[raft.ServerID]string{}}
	ticker := pacing.Aligned(pacing.Real).NewTicker(lookEvery)
	defer ticker.Stop()
	for {
		s.look(ctx, time.Now())
		select {
		case <-ticker.Chan():
		case <-g.raft.LeaderCh():
		case <-ctx.Done():
			return
		}
	}
}

func (s *supervisor) look(ctx context.Context, now time.Time) {
	g := s.g
	g.leadership.agree(g.raft)
	g.cancelAnew()
	if err := s.learnGroup(); err != nil {
		g.logger.Error("failed to write the Raft group's id to disk", "error", err)
	}
	self := s.announce()
	live := map[raft.ServerID]Member{}
	for _, m := range g.cfg.Live() {
		live[m.server()] = m
	}
	live[g.self] = self
	configuration := g.raft.GetConfiguration()
	servers := configuration.Configuration().Servers
	g.addresses.learn(servers)
	var nodes []registry.Node
	if g.View(func(r *registry.State) { nodes = r.Nodes() }) != nil {
		s.yieldIfOutdated()
		return
	}
	s.census.update(now, live, servers, nodes)
	if self.Fresh && s.census.liveFor(g.cfg.Timing.Found, now)[g.self] && mayFound(g.cfg.Seeds, self, live) &&
		s.seedsConfirm(ctx) {
		s.found(self)
		return
	}
	if g.raft.State() == raft.Leader {
		if err := s.lead(ctx, now, live, nodes); err != nil && ctx.Err() == nil {
			g.logger.Warn("Raft leader failed to update the group's membership", "error", err)
		}
	}
}

// yieldIfOutdated transfers leadership when this release cannot read the log, because another node may have been upgraded already.
func (s *supervisor) yieldIfOutdated() {
	if err := s.g.handOver(); err != nil {
		s.g.logger.Warn("this node cannot lead the Raft group, and the leadership transfer failed", "error", err)
	}
}

// learnGroup persists the group's id once the registry has it.
func (s *supervisor) learnGroup() error {
	var group string
	err := s.g.View(func(r *registry.State) { group = r.Group() })
	if err != nil || group == "" || group == s.g.disk.group {
		return err
	}
	return s.g.disk.join(group)
}

// announce returns this node's description, and publishes it if it has changed.
func (s *supervisor) announce() Member {
	g := s.g
	self := Member{
		Node: g.cfg.Node, Incarnation: g.cfg.Incarnation, Disk: g.disk.id, Addr: g.cfg.Advertise,
		Fresh: g.raft.LastIndex() == 0, Group: g.disk.group, Addresses: g.cfg.Addresses,
	}
	if s.announced == nil || !reflect.DeepEqual(*s.announced, self) {
		s.announced = &self
		g.cfg.Announce(self)
	}
	return self
}

// mayFound reports whether this node should start a new group: it is the first seed, every seed is live, and no live node has ever been in
// a group. So a seed that has lost its disk rejoins its former group.
func mayFound(seeds []string, self Member, live map[raft.ServerID]Member) bool {
	if len(seeds) == 0 || slices.Min(seeds) != self.Node {
		return false
	}
	there := map[string]int{}
	for _, m := range live {
		if !m.Fresh {
			return false
		}
		there[m.Node]++
	}
	return !slices.ContainsFunc(seeds, func(seed string) bool { return there[seed] != 1 })
}

// seedsConfirm queries the other seeds directly whether they have never been in a group, because gossip may be stale.
func (s *supervisor) seedsConfirm(ctx context.Context) bool {
	for _, seed := range s.g.cfg.Seeds {
		if seed == s.g.cfg.Node {
			continue
		}
		if last, err := s.lastIndexOf(ctx, seed); err != nil || last > 0 {
			return false
		}
	}
	return true
}

// found starts a group of this node alone. As its leader it adds the others.
func (s *supervisor) found(self Member) {
	first := raft.Server{Suffrage: raft.Voter, ID: self.server(), Address: self.address()}
	err := s.g.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{first}}).Error()
	s.g.logger.Info("bootstrapping the site's Raft group", "server", self.server(), "error", err)
}

// lead performs the leader's duties. It decides only once the registry has all entries that earlier leaders have committed.
func (s *supervisor) lead(ctx context.Context, now time.Time, live map[raft.ServerID]Member, nodes []registry.Node) error {
	g := s.g
	if term := g.raft.CurrentTerm(); s.led != term {
		if err := g.raft.Barrier(changeTime).Error(); err != nil {
			return fmt.Errorf("waiting for the commits of earlier leaders: %w", err)
		}
		s.led = term
		return nil // check again next round
	}
	if g.disk.group == "" {
		if _, err := g.propose(ctx, registry.Found{Group: randomID()}); err != nil {
			return fmt.Errorf("naming the group: %w", err)
		}
		return nil // check again next round
	}
	configuration := g.raft.GetConfiguration()
	servers := configuration.Configuration().Servers
	ours := s.withoutOutsiders(live, servers)
	for _, op := range s.census.rollCall(now, g.cfg.Timing.Gone, ours, servers, nodes, g.leadership.unanswered()) {
		g.logger.Info("node state changed in the site's registry", "change", hclog.Fmt("%T%+v", op, op))
		if _, err := g.propose(ctx, op); err != nil {
			g.logger.Warn("the site's registry refused a change", "error", err)
		}
	}
	v := s.view(ctx, now, live, servers, nodes)
	if c := decide(v); c.do != nothing {
		return s.applyChange(c, configuration.Index())
	}
	return s.yieldIfPartitioned(ctx, now, live, servers)
}

func (s *supervisor) view(ctx context.Context, now time.Time, live map[raft.ServerID]Member,
	servers []raft.Server, nodes []registry.Node) view {
	g := s.g
	v := view{self: g.self, group: g.disk.group, maxVoters: g.cfg.MaxVoters, servers: servers, live: live,
		left: map[string]uint64{}, removed: map[string]bool{}, stable: s.census.liveFor(g.cfg.Timing.Stable, now),
		dead: s.census.missingFor(g.cfg.Timing.Dead, now)}
	for _, n := range nodes {
		if n.Left {
			v.left[n.Node] = n.Incarnation
		}
	}
	_ = g.View(func(r *registry.State) { // it could be read a moment ago
		for _, s := range servers {
			v.removed[nodeOf(s.ID)] = r.Removed(nodeOf(s.ID))
		}
	})
	for _, spare := range servers {
		if v.isStableSpare(spare) && !s.caughtUp(ctx, spare.ID) {
			v.stable[spare.ID] = false
		}
	}
	return v
}

// caughtUp queries a server's log position. A server that has caught up once stays so, because the census drops it when it goes missing.
func (s *supervisor) caughtUp(ctx context.Context, id raft.ServerID) bool {
	if _, ok := s.census.reached[id]; ok {
		return true
	}
	last, err := s.lastIndexOf(ctx, nodeOf(id))
	if err != nil || last+maxVoterLag < s.g.raft.LastIndex() {
		return false
	}
	s.census.reached[id] = struct{}{}
	return true
}

// lastIndexOf is the index of the last entry in another node's log.
func (s *supervisor) lastIndexOf(ctx context.Context, node string) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	a := s.g.forward(ctx, node, request{is: kindReached})
	if a.is != statusDone {
		return 0, errors.New(string(a.body))
	}
	return decodeIndex(a.body)
}

// withoutOutsiders omits the members of other groups, which host nothing for this one.
func (s *supervisor) withoutOutsiders(live map[raft.ServerID]Member, servers []raft.Server) map[raft.ServerID]Member {
	ours := map[raft.ServerID]Member{}
	for id, m := range live {
		if hasServer(servers, id) || !(view{group: s.g.disk.group}).foreign(m) {
			ours[id] = m
			continue
		}
		if group, warned := s.warned[id]; warned && group == m.Group {
			continue
		}
		s.warned[id] = m.Group
		s.g.logger.Error("a node of this site is in another Raft group, or does not know its own, and is excluded; stop it, remove "+
			"its Raft directory, and start it without seeds",
			"node", m.Node, "its_group", m.Group, "our_group", s.g.disk.group)
	}
	return ours
}

// applyChange makes one membership change. The index keeps it from overtaking another.
func (s *supervisor) applyChange(c change, index uint64) error {
	r := s.g.raft
	if c.do == handOver {
		return s.g.handOver()
	}
	var future raft.Future
	switch c.do {
	case remove:
		future = r.RemoveServer(c.server, index, changeTime)
	case add:
		future = r.AddNonvoter(c.server, c.address, index, changeTime)
	case promote:
		future = r.AddVoter(c.server, c.address, index, changeTime)
	case demote:
		future = r.DemoteVoter(c.server, index, changeTime)
	}
	err := future.Error()
	s.g.logger.Info("changing the Raft group's membership", "change", c.do, "server", c.server, "because", c.why, "error", err)
	if err != nil && !errors.Is(err, raft.ErrNotLeader) {
		return fmt.Errorf("to %s %s: %w", c.do, c.server, err)
	}
	return nil
}
