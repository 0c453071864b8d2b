package call

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Recovery reaches an endpoint after a failover, where a re-INVITE cannot.
type Recovery interface {
	// Recover blocks until the leg is connected again. It returns ErrSuperseded if another node has got the call meanwhile,
	// or the takeover is withdrawn.
	Recover(leg.State) error
}

// Phone is the registered phone of a call. Its other flows may reach it where the call's own does not (RFC 5626).
type Phone interface {
	// Flow returns its newest flow at a live node, leaving out those at one node. Any goroutine may call it.
	Flow(except store.Place) (_ PhoneFlow, found bool)
	// Use notes that the call continues on a flow.
	Use(signaling.Flow)
	// Reconnects reports whether the phone can be expected to register again as soon as its connection is closed.
	Reconnects() bool
	// Disconnect closes the call's connection, and reports whether it has one.
	Disconnect() bool
}

// PhoneFlow is a flow of a phone, and the node that has it.
type PhoneFlow struct {
	signaling.Flow
	Node store.Place
}

// ErrSuperseded is returned by a Recovery.
var ErrSuperseded = errors.New("the caller has reconnected at another node")

var errNoRoute = errors.New("no way to the endpoint has worked")

const (
	// routePollInterval is how often an attempt looks for a better route.
	routePollInterval = 100 * time.Millisecond
	// scoutDelay is how long a re-INVITE is unanswered until other nodes are asked whether they reach its next hop.
	scoutDelay = 400 * time.Millisecond
	// byeTimeout bounds the BYE to an endpoint that has not been reached.
	byeTimeout = 2 * time.Second
)

// attempt tries once to reach the endpoint.
func (t *takeover) attempt(deadline time.Time) ownership.Attempted {
	c, f := t.call, &t.call.Failover
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for t.pause(ctx) {
			facts := f.sharedFacts()
			facts.Predecessor = c.Node.Replication.predecessor(t.saved)
			if f.owner().Withdraws(facts) {
				f.Withdrawn.Set()
			}
		}
	})
	t.err = contain.Do("failover", c.Node.Logger, func() error { return t.reach(deadline) })
	cancel()
	watcher.Wait()
	if t.err != nil {
		t.attempted.Set()
	}
	return ownership.Attempted{Response: takersResponse(t.err), Withdrawn: f.Withdrawn.IsSet()}
}

// takersResponse classifies the result of an attempt.
func takersResponse(err error) ownership.Response {
	refusal, refused := errors.AsType[*signaling.StatusError](err)
	end, ended := errors.AsType[*signaling.EndedError](err)
	switch {
	case err == nil:
		return ownership.Accepted
	case errors.Is(err, ErrSuperseded):
		return ownership.WentElsewhere
	case refused:
		return ownership.ResponseOf(refusal.Status)
	case ended && end.End.Cause == signaling.CauseBye:
		return ownership.NoSuchCall
	}
	return ownership.NoResponse
}

// reach takes the best route, unless that has just failed. If the route starts at another node, that node gets the takeover.
func (t *takeover) reach(deadline time.Time) error {
	c, f := t.call, &t.call.Failover
	if f.Recovery != nil {
		t.attempted.Set() // nobody else waits for that long
		return f.Recovery.Recover(t.saved.State)
	}
	t.best = t.route()
	switch {
	case t.best != t.used && t.best.Node == c.Node.Place:
		t.used = t.best
	case t.best != t.used && f.give(t.best.Node.Node):
		f.Superseded.Set()
	default:
		t.used = PhoneFlow{Node: c.Node.Place}
	}
	if f.Superseded.IsSet() || f.Withdrawn.IsSet() || c.Stopping.IsSet() {
		return errNoRoute
	}
	return t.reinvite(t.used, deadline)
}

// route returns the likeliest way to the endpoint: another flow of its phone, or else a node whose address its NAT or firewall lets
// through. Without a flow, the way is that of the dialog.
func (t *takeover) route() PhoneFlow {
	c, s := t.call, t.saved
	old, except := c.Node.Replication.Run(s.Call.Node, s.Run), s.Call.Node
	if old.Restarted {
		except = store.Place{}
	}
	if c.Node.Legs.Ports.Service.Has(s.ServiceAddress) {
		return PhoneFlow{Node: c.Node.Place}
	}
	if s.Migration.WithAddress {
		if holder := c.Node.Replication.Holder(s.ServiceAddress); holder != "" {
			return PhoneFlow{Node: store.Place{Site: c.Node.Place.Site, Node: holder}}
		}
	}
	if phone := c.Failover.Phone; phone != nil {
		if flow, found := phone.Flow(except); found {
			return flow
		}
	}
	if old.Restarted && s.Dialog.Network == "UDP" && t.attempted.IsSet() && !s.Migration.IsPending() {
		return PhoneFlow{Node: s.Call.Node}
	}
	if node := t.scouted.Load(); node != nil {
		return PhoneFlow{Node: store.Place{Site: c.Node.Place.Site, Node: *node}}
	}
	return PhoneFlow{Node: c.Node.Place}
}

func (t *takeover) isOwnFlow(r PhoneFlow) bool { return r.Node == t.call.Node.Place && r.Network != "" }

// stateBy returns the leg's state, with its dialog on a route.
func (t *takeover) stateBy(r PhoneFlow) leg.State {
	st, service := t.saved.State, t.call.Node.Legs.Ports.Service
	d := &st.Dialog
	if t.isOwnFlow(r) {
		d.Network, d.Local, d.Peer, d.Registered = r.Network, r.Local, r.Remote, true
	} else if lost := t.saved.ServiceAddress; lost.IsValid() && !service.Has(lost) { // a trunk's firewall may know another one
		d.Local = netip.AddrPortFrom(service.Facing(d.Peer.Addr()), d.Local.Port())
	}
	return st
}

// reinvite sends one re-INVITE by a route. It gives up early if the best route changes.
func (t *takeover) reinvite(r PhoneFlow, deadline time.Time) error {
	c, host := t.call, t.call.Peer().Host
	if t.isOwnFlow(r) {
		host = r.Remote.Addr()
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	watcher.Go(func() {
		defer cancel()
		for t.pause(ctx) {
			if !c.Now().Before(deadline) || t.route() != t.best {
				return
			}
		}
	})
	watcher.Go(func() { t.scout(ctx) })
	if err := c.Leg.Takeover().Resume(ctx, t.stateBy(r), host); err != nil {
		return err
	}
	if t.isOwnFlow(r) {
		c.Failover.Phone.Use(r.Flow)
		c.Row.Source, c.Row.Transport = r.Remote.String(), strings.ToLower(r.Network)
	}
	return c.Leg.Takeover().Confirm()
}

// scout looks for a node that the firewall of a trunk allows, while an attempt gets no response.
func (t *takeover) scout(ctx context.Context) {
	find := t.call.Node.Replication.Scout
	hop, found := t.saved.Dialog.NextHop()
	if find == nil || !found {
		return
	}
	select {
	case <-t.call.Node.Clock.After(scoutDelay):
		if node := find(ctx, hop); node != "" {
			t.scouted.Store(&node)
		}
	case <-ctx.Done():
	}
}

// sendBye tries the routes that start at this node.
func (t *takeover) sendBye() {
	c := t.call
	if c.Failover.Recovery != nil { // no request reaches such an endpoint
		return
	}
	for r := t.route(); ; r = (PhoneFlow{Node: c.Node.Place}) {
		ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
		err := c.Leg.Takeover().Hangup(ctx, t.stateBy(r), signaling.NodeLost)
		cancel()
		if err == nil || !t.isOwnFlow(r) {
			return
		}
	}
}

// pause waits for routePollInterval. It returns false as soon as ctx ends, or the takeover is interrupted.
func (t *takeover) pause(ctx context.Context) bool {
	c := t.call
	timer := c.Node.Clock.NewTimer(routePollInterval)
	defer timer.Stop()
	select {
	case <-timer.Chan():
		return true
	case <-c.Failover.Superseded.Done():
	case <-c.Failover.Withdrawn.Done():
	case <-c.Stopping.Done():
	case <-ctx.Done():
	}
	return false
}
