package standby

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// adoptAtOnce groups are begun at the same time, and each call counts toward that for paceTime at most.
	adoptAtOnce, paceTime = 32, 30 * time.Millisecond
	// addressTime bounds the wait for a service address.
	addressTime = 5 * time.Second
	// lookInterval is how often a waiting group looks at the site's Raft state.
	lookInterval = 50 * time.Millisecond
)

// Adopter takes over calls of other sites. It is a call.Adopter. Any goroutine may use it.
type Adopter struct {
	*Liveness
	config  *Config
	results resultLog
	slots   chan struct{}

	accepting recent[signaling.NextHop] // have accepted a takeover by this node
	hungUp    recent[store.CallID]
}

func newAdopter(c *Config) *Adopter {
	return &Adopter{Liveness: c.Liveness, config: c, slots: make(chan struct{}, adoptAtOnce)}
}

// Expects reports whether a site has just stopped polling this node.
func (a *Adopter) Expects() bool {
	return a.anySilent(siteloss.SuspicionTime, siteloss.Timing(a.config.SiteTimeout).Takeover()+siteloss.AliveTime)
}

// Attempt records the result of a takeover for the call's old site, and the move before it for the earlier ones.
func (a *Adopter) Attempt(id store.CallID, m call.Migration) (done func(moved bool)) {
	release := func() {}
	if m.Offered == 0 {
		release = a.results.hold(m.From)
	}
	return func(moved bool) {
		a.results.add(m.From, result{id, m.Term, moved})
		for _, site := range m.Earlier {
			a.results.add(site, result{id, m.Term - 1, true})
		}
		release()
	}
}

// serveAdopt does not wait. A node of a third site only learns of the takeover.
func (a *Adopter) serveAdopt(_ context.Context, peer certs.Identity, r adoptRequest) error {
	c := a.config
	a.takenOver(r.Site, peer.Site)
	if peer.Site != c.self().Site {
		return nil
	}
	for home, addresses := range r.Addresses {
		c.Node.Tasks.Go("site failover", func() { a.adoptAddresses(r.Site, home, addresses) })
	}
	for _, g := range r.Groups {
		c.Node.Tasks.Go("site failover", func() { a.adoptGroup(r.Site, g) })
	}
	return nil
}

func (a *Adopter) adoptAddresses(site, home string, addresses []serviceaddress.Address) {
	defer a.results.hold(site)()
	if a.Alive(site) {
		return
	}
	if err := a.config.Addresses.Adopt(context.Background(), site, home, addresses); err != nil {
		a.config.Logger.Error("a lost site's service address cannot be taken over", "of", home, "error", err)
		return
	}
	a.await(addressTime, func() bool { return a.config.Addresses.Holder(addresses[0].Addr) != "" })
}

func (a *Adopter) adoptGroup(site string, g group) {
	defer a.results.hold(site)()
	a.await(addressTime, func() bool {
		return !slices.ContainsFunc(g.Endpoints, func(e adoptee) bool { return e.Address.IsValid() && a.config.Addresses.Holder(e.Address) == "" })
	})
	p := planTakeover(g, a.config.ProbeDialog)
	if p.splits {
		a.leave(site, g.Endpoints)
		return
	}
	endpoints := a.adopt(p.first)
	if len(p.later) > 0 && a.awaitMove(endpoints, call.RecoveryTimeout) {
		endpoints = append(endpoints, a.adopt(p.later)...)
	} else {
		a.leave(site, p.later)
	}
	if len(g.Hairpins) > 0 && (len(g.Endpoints) == 0 || a.awaitMove(endpoints, call.RecoveryTimeout)) && !a.Alive(site) {
		a.adopt(g.Hairpins)
	} else {
		a.passHangupOn(g)
	}
}

// leave records that calls stay with their site.
func (a *Adopter) leave(site string, calls []adoptee) {
	for _, e := range calls {
		a.results.add(site, result{e.Call, e.Term, false})
	}
}

// adopt adds calls to this site, and then begins their takeovers. It returns those that it has added.
func (a *Adopter) adopt(calls []adoptee) (added []adoptee) {
	c := a.config
	a.slots <- struct{}{}
	defer func() { <-a.slots }()
	for _, e := range calls {
		if a.results.moved(e.Call, e.Term) || c.Node.Tasks.Closed() { // its site has restarted, and was lost again before it knew
			continue
		}
		if err := c.Custody.Adopt(context.Background(), e.Call, e.State); err != nil {
			c.Logger.Warn("another site's call cannot be taken over", "call", e.Call, "error", err)
			continue
		}
		added = append(added, e)
	}
	pace, cancel := context.WithTimeout(context.Background(), paceTime)
	defer cancel()
	for _, e := range added {
		c.Calls.TakeOver(pace, e.Call, e.State)
	}
	return added
}

// awaitMove reports whether the endpoint of one of the calls has accepted a node of this site.
func (a *Adopter) awaitMove(calls []adoptee, timeout time.Duration) (moved bool) {
	a.await(timeout, func() bool {
		trying := false
		for _, e := range calls {
			exists, confirmed := a.config.Custody.Adopted(e.Call)
			moved = moved || confirmed || a.results.moved(e.Call, e.Term)
			trying = trying || exists || a.config.Node.Calls.Get(e.Call) != nil
		}
		return moved || !trying
	})
	return moved
}

func (a *Adopter) await(timeout time.Duration, done func() bool) {
	c := a.config
	for end := c.Clock.Now().Add(timeout); !done() && c.Clock.Now().Before(end) && !c.Node.Tasks.Closed(); {
		c.Clock.Sleep(lookInterval)
	}
}

// offerRequest hands over a call of a site that is evacuated. Its JSON is the format between nodes.
type offerRequest struct {
	State  []byte        `json:"State"`
	Within time.Duration `json:"Within"`
}

func (a *Adopter) serveOffer(_ context.Context, peer certs.Identity, r offerRequest) (moved bool, err error) {
	cp, err := call.ReadCheckpoint(r.State)
	if err != nil || a.config.room() == 0 {
		return false, err
	}
	e := adoptee{Call: cp.Call.ID, Term: cp.Migration.Term + 1}
	if e.State, err = cp.Migrated(call.Migration{From: peer.Site, LastAlive: a.config.Clock.Now(), Offered: r.Within}); err != nil {
		return false, err
	}
	return a.awaitMove(a.adopt([]adoptee{e}), r.Within+time.Second), nil
}

func (a *Adopter) hosts(room store.RoomID) (assigned bool) {
	_ = a.config.Group.View(func(s *registry.State) { _, assigned = s.Assignment(string(room)) }) // the next search makes up for an error
	return assigned
}

// FindRoom returns a reachable site that has a conference of the room, or "".
func (a *Adopter) FindRoom(ctx context.Context, room store.RoomID) (site string) {
	c := a.config
	if a.hosts(room) {
		return c.self().Site
	}
	site, _ = fanout.First(ctx, c.Elsewhere(), func(ctx context.Context, node store.Place) (string, bool) {
		has, _ := rpc.Call[store.RoomID, bool](ctx, c.Client, c.Identity(node), methodHosts, room) // false after an error
		return node.Site, has
	})
	return site
}
