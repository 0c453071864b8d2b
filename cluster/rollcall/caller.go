package rollcall

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// searchWidth is how many nodes of a site are asked if none has answered in the last round.
const searchWidth = 3

// Config is what a Caller depends on.
type Config struct {
	Gossip   *gossip.Gossip
	View     *membership.View
	Client   *rpc.Client
	Server   *rpc.Server
	Interval time.Duration // the wide pool's ProbeInterval
	Clock    clockwork.Clock
}

// Caller is a node's part in the roll call.
type Caller struct {
	config Config
	// strangers are the senders that the view lacks. One that finds no room asks again in its next round.
	strangers chan gossip.Member
	answers   map[string]answer // of the last round, by Member.ID; owned by Run
}

// answer is the live nodes of a site, according to one of them. It outlasts one failed request.
type answer struct {
	members []gossip.Member
	digest  uint64
	failed  bool // the last request
}

// New registers the RPC method. Call Run.
func New(config Config) *Caller {
	c := &Caller{config: config, strangers: make(chan gossip.Member, membership.FanOut)}
	rpc.Handle(config.Server, methodMembers, c.serve)
	return c
}

// Run calls the roll until ctx is done.
func (c *Caller) Run(ctx context.Context) error {
	for range pacing.Every(ctx, pacing.Aligned(c.config.Clock), c.config.Interval) {
		c.answers = c.askAll(ctx, c.targets())
		c.config.Gossip.Vouch(c.running())
	}
	return nil
}

// targets returns the nodes to ask: those that gossip has lost though their site lists them, and at least one of each site.
func (c *Caller) targets() (list []gossip.Member) {
	view, listed := c.config.View, c.listed()
	sites := map[string][]gossip.Member{}
	for _, m := range view.Reported() {
		_, isListed := listed[m.ID()]
		switch {
		case m.Site == view.Self().Site || m.Left:
		case m.Vouched || isListed && !m.Alive:
			list = append(list, m)
		default:
			sites[m.Site] = append(sites[m.Site], m)
		}
	}
	for _, nodes := range sites {
		list = append(list, c.informants(nodes)...)
	}
	return list
}

// informants keeps a node that has answered, or else picks some at random, live ones first.
func (c *Caller) informants(nodes []gossip.Member) []gossip.Member {
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	var live, dead []gossip.Member
	for _, m := range nodes {
		a, asked := c.answers[m.ID()]
		switch {
		case asked && !a.failed:
			return []gossip.Member{m}
		case m.Alive:
			live = append(live, m)
		default:
			dead = append(dead, m)
		}
	}
	return slices.Concat(live, dead)[:min(searchWidth, len(nodes))]
}

func (c *Caller) askAll(ctx context.Context, nodes []gossip.Member) map[string]answer {
	ctx, cancel := context.WithTimeout(ctx, c.config.Interval)
	defer cancel()
	return maps.Collect(fanout.ByArrival(ctx, nodes, func(ctx context.Context, m gossip.Member) (string, answer) {
		last := c.answers[m.ID()]
		a, err := c.ask(ctx, m, last)
		if err != nil && !last.failed {
			a = last
		}
		a.failed = err != nil
		return m.ID(), a
	}))
}

// listed merges the answers. The newest run of a node counts, and its own word above that of its neighbours.
func (c *Caller) listed() map[string]gossip.Member {
	all := map[string]gossip.Member{}
	for informant, a := range c.answers {
		for _, m := range a.members {
			newest := all[m.ID()].Incarnation
			if m.Incarnation > newest || m.Incarnation == newest && m.ID() == informant {
				all[m.ID()] = m
			}
		}
	}
	return all
}

// running returns the listed nodes except those that do not answer, and takes in the strangers.
func (c *Caller) running() map[string]gossip.Member {
	all := c.listed()
	maps.DeleteFunc(all, func(id string, _ gossip.Member) bool { return c.answers[id].failed && c.answers[id].members == nil })
	for range len(c.strangers) {
		m := <-c.strangers
		all[m.ID()] = m
	}
	return all
}
