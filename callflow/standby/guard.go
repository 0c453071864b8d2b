package standby

import (
	"cmp"
	"context"
	"iter"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// pollAnswer is a node's answer to a guard. Its JSON is the format between nodes.
type pollAnswer struct {
	page
	// Nodes are the live ones of its site. They are missing if it knows no Raft leader, and so cannot speak for the site.
	Nodes []string `json:"Nodes,omitempty"`
	Copy  *Copy    `json:"Copy,omitempty"`
	Room  int      `json:"Room"` // see Config.room
	// Addresses are those of the guard's site that the standby site has.
	Addresses []netip.Addr `json:"Addresses,omitempty"`
}

type sentAnswer struct {
	pollAnswer
	sent time.Time
}

// Guard keeps a node in contact with its site's standby site. It is a call.Standby. Any goroutine may use it.
type Guard struct {
	config *Config

	mu          sync.Mutex
	contact     siteloss.Contact
	answers     map[string]sentAnswer // by node
	index       resultIndex
	polling     map[string]bool   // by gossip.Member.ID
	cursors     map[string]cursor // likewise
	addresses   []netip.Addr      // as in the last pollAnswer
	addressesAt time.Time
}

func newGuard(c *Config) *Guard {
	return &Guard{config: c, polling: map[string]bool{}, cursors: map[string]cursor{},
		contact: siteloss.Contact{Timing: siteloss.Timing(c.SiteTimeout)}, answers: map[string]sentAnswer{}}
}

func (g *Guard) run(ctx context.Context) {
	var polls sync.WaitGroup
	defer polls.Wait()
	for running := true; running; running = pacing.Sleep(ctx, pacing.Aligned(g.config.Clock), siteloss.PollInterval) {
		for _, site := range g.sitesToPoll() {
			for _, m := range g.config.nodesAt(site) {
				polls.Go(func() { g.poll(ctx, m) })
			}
		}
	}
}

// sitesToPoll may include the third sites. They are witnesses, and may have got calls from the standby site.
func (g *Guard) sitesToPoll() []string {
	thirdSites, now := g.config.thirdSites(), g.config.Clock.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.contact.Tick(now)
	list := []string{g.config.Site}
	if !g.contact.NeedsWitnesses(now) {
		return list
	}
	list = slices.AppendSeq(append(list, thirdSites...), g.contact.Witnesses())
	slices.Sort(list)
	return slices.Compact(list)
}

func (g *Guard) poll(ctx context.Context, m gossip.Member) {
	c := g.config
	g.mu.Lock()
	busy, after := g.polling[m.ID()], g.cursors[m.ID()]
	g.polling[m.ID()] = true
	g.mu.Unlock()
	if busy {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, siteloss.Timing(c.SiteTimeout).Poll())
	defer cancel()
	sent := c.Clock.Now()
	a, err := rpc.Ask[cursor, pollAnswer](ctx, c.Client, c.View.Identity(m.Site, m.Node), methodPoll, after)
	thirdSites := c.thirdSites()
	isWitness := slices.ContainsFunc(c.witnessesAt(m.Site), func(w gossip.Member) bool { return w.Node == m.Node })
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.polling, m.ID())
	if err != nil {
		return
	}
	g.cursors[m.ID()] = a.Cursor
	for _, r := range a.Results {
		g.index.add(r)
	}
	if m.Site != c.Site {
		if isWitness {
			g.contact.Witnessed(m.Site, sent, c.Clock.Now())
		}
		return
	}
	if len(a.Nodes) > 0 {
		g.addresses, g.addressesAt = a.Addresses, sent
	}
	g.answers[m.Node] = sentAnswer{a, sent}
	g.contact.Answered(m.Node, siteloss.Answer{Sent: sent, Nodes: a.Nodes, Open: a.Open}, thirdSites, c.Clock.Now())
}

// recent yields the nodes that have answered of late. The lock is held.
func (g *Guard) recent(now time.Time) iter.Seq2[string, sentAnswer] {
	return func(yield func(string, sentAnswer) bool) {
		for node, a := range g.answers {
			if now.Sub(a.sent) < g.contact.Timing.Poll() && !yield(node, a) {
				return
			}
		}
	}
}

// Site returns the standby site.
func (g *Guard) Site() string { return g.config.Site }

// Outcome returns a call's outcome.
func (g *Guard) Outcome(id store.CallID, term uint64) ownership.SiteOutcome {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.contact.Outcome(g.index.of(id, term), g.config.Clock.Now())
}

// Follows reports whether the standby site takes over the service addresses.
func (g *Guard) Follows() bool { return g.config.AddressesFollow }

// HasAddress reports whether the standby site serves a service address of this site, or may be about to say so. An address comes back
// when that site gives it up, or has been lost in turn.
func (g *Guard) HasAddress(a netip.Addr) bool {
	lost := g.config.Cut(g.config.Site)
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.config.Clock.Now()
	return g.Follows() && g.contact.Outcome(ownership.SiteOutcome{}, now).Pending ||
		slices.Contains(g.addresses, a) && !(lost && now.Sub(g.addressesAt) > call.RecoveryTimeout)
}

// Evacuates reports whether no other node of this site takes calls, and one of the standby site does.
func (g *Guard) Evacuates() bool { return !g.config.HasActiveTarget() && len(g.takers()) > 0 }

func (g *Guard) takers() (nodes []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for node, a := range g.recent(g.config.Clock.Now()) {
		if a.Room != 0 && len(a.Nodes) > 0 {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// Offer asks the standby site to take a call over. If the answer is lost, a poll brings the result.
func (g *Guard) Offer(ctx context.Context, id store.CallID, checkpoint []byte, within time.Duration) error {
	c := g.config
	nodes := custody.Order(g.takers(), cmp.Or(string(member.BridgeOf(checkpoint)), string(id)))
	if len(nodes) == 0 {
		return custody.ErrNotOffered
	}
	moved, err := rpc.Call[offerRequest, bool](ctx, c.Client, c.View.Identity(c.Site, nodes[0]), methodOffer, offerRequest{checkpoint, within})
	if err == nil && !moved {
		return custody.ErrNotReached
	}
	return err
}

// Status is a node's view of its standby site.
type Status struct {
	Copy
	// Room is how many more callers the standby site's settings allow, or Unlimited.
	Room int
	// Problem is why there is no usable copy, or "".
	Problem string
	// Addresses are the service addresses of this site that are there.
	Addresses []netip.Addr
}

// Status returns the current one.
func (g *Guard) Status() (s Status) {
	c := g.config
	if len(c.nodesAt(c.Site)) == 0 {
		return Status{Problem: "none of its nodes is running, or its name is wrong"}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	var answers, quorum, copied, unlimited bool
	for _, a := range g.recent(c.Clock.Now()) {
		answers, quorum, unlimited = true, quorum || len(a.Nodes) > 0, unlimited || a.Room == Unlimited
		s.Room += a.Room
		if a.Copy != nil && (!copied || a.Copy.Lag < s.Lag) {
			s.Copy, copied = *a.Copy, true
		}
	}
	s.Addresses = g.addresses
	if unlimited {
		s.Room = Unlimited
	}
	switch {
	case !answers:
		s.Problem = "it does not answer"
	case !quorum:
		s.Problem = "it has no quorum"
	case !copied:
		s.Problem = "it has no copy yet"
	}
	return s
}
