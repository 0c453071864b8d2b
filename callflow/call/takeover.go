package call

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/leg"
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
	// RecoveryTimeout is how long a takeover tries to reach its endpoint. It outlasts a stall of the old node of 30 s, and the
	// 32 s for which an endpoint answers 491 while a request of its own waits at that node.
	RecoveryTimeout = 40 * time.Second
	// reinviteTimeout bounds one attempt, and attemptPause is the least time from one to the next.
	reinviteTimeout, attemptPause = 10 * time.Second, time.Second
	// routePollInterval is how often an attempt looks for a better route.
	routePollInterval = 100 * time.Millisecond
	// scoutDelay is how long a re-INVITE is unanswered until other nodes are asked whether they reach its next hop.
	scoutDelay = 400 * time.Millisecond
	// reportTime is how long the node that has handed a call over may wait for the first attempt.
	reportTime = time.Second
	// reclaimTime is how long an old node that is alive has to take back a call that its endpoint does not know here.
	reclaimTime = 6 * time.Second
	// byeTimeout bounds the BYE to an endpoint that has not been reached.
	byeTimeout = 2 * time.Second
)

// LastAlive returns the last sign of life of the node that a restored call comes from, or of its endpoint if that node was missing it.
func (f *Failover) LastAlive() time.Time { return f.lastAlive }

// Resume continues a restored call, or ends it if it was ringing. It returns when the caller has answered the re-INVITE, or is slow to.
func (f *Failover) Resume(ctx context.Context, cp *Checkpoint) {
	c := f.call
	c.MarkPublished()
	c.Export(c.Node.Tracing.Tracer.Call(c.Row))
	if !c.Node.Calls.adopt(c) {
		return // this node stops, and the next one takes the call
	}
	if cp.Ringing != nil {
		c.Leg.Begin(func() { f.ringing.terminate(&cp.Snapshot) }, c.Close)
		return
	}
	c.restoreActivity(cp)
	t := &takeover{call: c, saved: &cp.Snapshot, began: c.Now()}
	c.Leg.Begin(t.run, c.Close)
	ctx, cancel := context.WithTimeout(ctx, reportTime)
	defer cancel()
	select {
	case <-t.attempted.Done():
	case <-ctx.Done():
	}
}

// takeover is the attempt to continue another node's call. It runs on the call's turn.
type takeover struct {
	call      *Call
	saved     *Snapshot
	began     time.Time
	attempted Latch
	rejected  bool                   // see rejectUnanswered
	scouted   atomic.Pointer[string] // another node that reaches the next hop
}

func (t *takeover) run() {
	c, f, from := t.call, &t.call.Failover, t.saved.Call.Node.Node
	outcome := withdrawn
	done := c.Node.Outcomes.begin(from)
	defer func() { t.attempted.Set(); done(outcome) }()
	if t.saved.Migration.pending() {
		outcome = t.migrate()
		return
	}
	if m := t.saved.Migration; m.Term > 0 { // the node that could have told its old site may be lost
		c.Node.Replication.Adopter.Attempt(c.Row.ID, m)(true)
	}
	switch migrated, err := t.reachUnlessMigrated(); {
	case migrated:
		f.discard()
		f.vanish("the standby site has taken it over")
	case errors.Is(err, ErrSuperseded) || f.Superseded.IsSet() || err != nil && c.Stopping.IsSet() || !f.custody().Confirm(c.Row.ID):
		f.vanish("its takeover has been left to another node")
	case err != nil:
		outcome = lost
		c.Log().Warn("failover failed: the caller cannot be reached", "of", from, "error", err)
		t.unreached(err)
	default:
		outcome = moved
		c.Log().Info("failover: call taken over", "of", from, "took", c.Now().Sub(t.began))
		t.reached()
	}
}

func (t *takeover) reached() {
	c, s := t.call, t.saved
	if s.Stay != nil {
		c.Failover.resumeStays(s, t.began)
	}
	c.Step("take-over", OK, "from node "+s.Call.Node.Node)
	c.Flush()
	c.Leg.Attach()
	c.Failover.Save()
	if s.Leaving != "" {
		c.Row.Cause = s.Leaving
		c.Charge.Settle(c.Failover.lastAlive, s.Leaving)
		c.hangUp()
		return
	}
	if !c.Emit(Resumed{}) && c.Active() {
		c.app.Start()
	}
}

// unreached ends the call as of Failover.LastAlive.
func (t *takeover) unreached(err error) {
	c, s := t.call, t.saved
	c.Row.Cause, c.state = store.CauseNodeFailure, ended
	if hungUp(err) {
		c.Row.Cause = store.CauseHangup
		c.Step("take-over", Failed, "the caller has hung up")
	} else {
		c.Step("take-over", Failed, "the caller cannot be reached")
		defer t.sendBye()
	}
	// If that node failed before this one started, only its own journal knows how long the stay lasted, and its next run settles it.
	// The checkpoint of an absent endpoint knows better.
	saved := c.Node.Replication.savedAt(s)
	if s.Stay == nil || saved.IsZero() && s.Absent == 0 {
		return
	}
	e := ending.Evidence{At: c.Failover.lastAlive, Unanswered: t.mayBeUnanswered(), NoMedia: isWaived(c)}
	for _, stay := range s.stays() {
		c.Charge.settled(c.Node.Billing.SettleLost(stay, saved, e))
	}
}

// stays needs a Stay.
func (s *Snapshot) stays() []billing.StayState {
	all := append([]billing.StayState{*s.Stay}, s.Extras...)
	if s.Conferencing != nil {
		all = append(all, *s.Conferencing)
	}
	return all
}

// hungUp reports whether the error of a re-INVITE means that the endpoint has ended the call.
func hungUp(err error) bool {
	if refused, is := errors.AsType[*signaling.StatusError](err); is {
		return refused.Status == 481
	}
	ended, is := errors.AsType[*signaling.EndedError](err)
	return is && ended.End.Cause == signaling.CauseBye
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

func (t *takeover) reach() error {
	c, f := t.call, &t.call.Failover
	if f.Recovery != nil {
		t.attempted.Set() // nobody else waits for that long
		return f.Recovery.Recover(t.saved.State)
	}
	err, end := errNoRoute, t.began.Add(cmp.Or(c.Node.Replication.Timeout, RecoveryTimeout))
	var failed PhoneFlow // the route of the last attempt
	for refusals := 0; c.Now().Before(end) && !t.interrupted() && refusals < maxRefusals; {
		best, began := t.route(), c.Now()
		r := best
		if best == failed || best.Node != c.Node.Place && !t.forward(best.Node) {
			r = PhoneFlow{Node: c.Node.Place}
		}
		if t.interrupted() {
			break
		}
		if err = t.attempt(r, best, Earliest(began.Add(reinviteTimeout), end)); err == nil {
			return nil
		}
		t.attempted.Set()
		t.rejectUnanswered(err)
		if hungUp(err) {
			t.awaitReclaim()
			break
		}
		failed = r
		if t.saved.Migration.pending() && outranked(err) {
			refusals++
		}
		t.wait(began.Add(attemptPause), func() bool { return t.route() != best })
	}
	return err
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
	if old.Restarted && s.Dialog.Network == "UDP" && t.attempted.IsSet() && !s.Migration.pending() {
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

// forward hands the takeover to a node with a better route.
func (t *takeover) forward(to store.Place) bool {
	ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
	defer cancel()
	f := &t.call.Failover
	if !f.custody().Give(ctx, t.call.Row.ID, to.Node) {
		return false
	}
	f.Superseded.Set()
	return true
}

// attempt sends one re-INVITE by a route. It gives up early if the best route changes.
func (t *takeover) attempt(r, best PhoneFlow, deadline time.Time) error {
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
		t.waitIn(ctx, deadline, func() bool { return t.route() != best })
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

// awaitReclaim is for an endpoint that answers 481. Some do that to any server but their own, which must then keep the call.
func (t *takeover) awaitReclaim() {
	c, s := t.call, t.saved
	t.wait(c.Now().Add(reclaimTime), func() bool { return s.Migration.pending() || !c.Node.Replication.Run(s.Call.Node, s.Run).Alive })
}

func (t *takeover) interrupted() bool {
	return t.call.Failover.Superseded.IsSet() || t.call.Failover.Withdrawn.IsSet() || t.call.Stopping.IsSet()
}

func (t *takeover) wait(until time.Time, done func() bool) {
	t.waitIn(context.Background(), until, done)
}

// waitIn returns at a deadline, when done or ctx say so, or when the takeover is interrupted.
func (t *takeover) waitIn(ctx context.Context, until time.Time, done func() bool) {
	c := t.call
	tick := c.Node.Clock.NewTicker(routePollInterval)
	defer tick.Stop()
	for c.Now().Before(until) && !done() {
		select {
		case <-tick.Chan():
		case <-c.Failover.Superseded.Done():
			return
		case <-c.Failover.Withdrawn.Done():
			return
		case <-c.Stopping.Done():
			return
		case <-ctx.Done():
			return
		}
	}
}
