package outbound

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/focus/spokenname"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Sites makes the RPCs for calls that another node makes in this one's place. All but Elsewhere are served by the Dialer's methods.
// Within a site, the next carrier is tried in callflow/trunk/trunk.go.
type Sites interface {
	// Elsewhere returns one node of each other site that could make an outbound call.
	Elsewhere() []store.Place
	// Reroute may return ErrUnsure.
	Reroute(ctx context.Context, node store.Place, r Reroute) error
	Outcome(ctx context.Context, node store.Place, call store.CallID, e store.Ending) error
	Progress(ctx context.Context, node store.Place, p Progress) error
}

// Reroute is a call that another node is to make, with its trace and its stay. Its JSON is the format between nodes.
type Reroute struct {
	Call          store.Call               `json:"Call"`
	Steps         int64                    `json:"Steps"` // of its trace
	Room          conference.Spec          `json:"Room"`
	Role          store.Role               `json:"Role"`
	By            string                   `json:"By"`
	Inviter       []int16                  `json:"Inviter"` // the recorded name, at 8 kHz
	InviterNumber string                   `json:"InviterNumber"`
	Stay          billing.StayState        `json:"Stay"`
	Tried         []string                 `json:"Tried"`           // sites that could not make the call
	Asked         bool                     `json:"Asked"`           // the sender wants the cause of a failure
	Joins         bool                     `json:"Joins,omitempty"` // and also a success, as the empty cause
	Back          *roster.ParticipantState `json:"Back,omitempty"`
	App           *AppState                `json:"Steering,omitempty"`
	Shown         *identity.Presentation   `json:"Shown,omitempty"`
	Parallel      bool                     `json:"Parallel,omitempty"`
	RingTime      time.Duration            `json:"RingTime,omitzero"`  // as in Ringing
	Transfer      bool                     `json:"Transfer,omitempty"` // likewise
	Kind          store.RouteKind          `json:"Kind,omitempty"`     // of the number
	Mobile        *Branch                  `json:"Mobile,omitempty"`   // if the callee is a user's mobile
}

// routes returns the call's routes at this node.
func (r Reroute) routes(ctx context.Context, trunks Trunks, country telephone.Country) ([]routing.Route, error) {
	if r.Kind == store.RouteOrdinary {
		return trunks.Routes(ctx, r.Call.To)
	}
	short := routing.Short{Kind: r.Kind, Digits: r.Call.To, Nodes: country.Region()}
	if e := r.Room.Forward.Emergency(); e.IsCall() {
		ctx, short.Phone = store.Urgent(ctx), e.Region
	}
	return trunks.ShortRoutes(ctx, short)
}

// ErrUnsure means that the other node has not answered, and may make the call anyway.
var ErrUnsure = errors.New("it is unknown whether the other node placed the call")

const (
	// outcomeTimeout is how long the outcome of a rerouted call is awaited after its ring time.
	outcomeTimeout = 5 * time.Minute
	// edgePollInterval is how often a node checks whether its edge still rings.
	edgePollInterval = 250 * time.Millisecond
)

// reroutedCalls are the calls of this node that others make, and whose outcome is awaited.
type reroutedCalls struct {
	mu    sync.Mutex
	calls map[store.CallID]reroutedCall
}

type reroutedCall struct {
	report  func(store.Ending)
	waiting Waiting
	until   time.Time
}

func (r *reroutedCalls) add(id store.CallID, w Waiting, report func(store.Ending), now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.calls, func(_ store.CallID, c reroutedCall) bool { return now.After(c.until) })
	r.calls[id] = reroutedCall{report, w, now.Add(w.RingTime + outcomeTimeout)}
}

func (r *reroutedCalls) has(id store.CallID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.calls[id].report != nil
}

func (r *reroutedCalls) take(id store.CallID) func(store.Ending) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.calls[id]
	delete(r.calls, id)
	return c.report
}

// edge returns the node that makes this one's outbound calls, or false if it makes them itself.
func (d *Dialer) edge() (store.Place, bool) {
	if d.config.Ringers == nil {
		return store.Place{}, false
	}
	return d.config.Ringers.Edge()
}

// ringByEdge has an edge make the call. It returns only after the ringing, so that it can pass a cancellation on.
func (a *attempt) ringByEdge(ctx context.Context, edge store.Place) {
	c := a.call
	if !a.rerouteTo(edge, "it is the edge") || a.in.Over == nil {
		return
	}
	for end := c.Now().Add(a.in.Waiting.ringTime()); ctx.Err() == nil && c.Now().Before(end) && a.dialer.rerouted.has(c.Row.ID); {
		c.Pause(edgePollInterval)
	}
	if pacing.IsClosed(a.in.Over) || c.Cancelled.IsSet() {
		a.dialer.unringAt(edge, c.Row.ID, a.in.cancelReason())
	}
}

// reroute reports whether a node of another site makes the call. Carriers may be reachable from there, or have capacity.
func (a *attempt) reroute() bool {
	others, in := a.dialer.config.Sites, a.in
	if others == nil {
		return false
	}
	in.passed.sites = append(in.passed.sites, a.call.Node.Place.Site)
	for _, node := range others.Elsewhere() {
		if a.call.Charge.Stay == nil || slices.Contains(in.passed.sites, node.Site) {
			continue
		}
		in.passed.sites = append(in.passed.sites, node.Site)
		if a.rerouteTo(node, "no carrier takes the call from here") {
			return true
		}
	}
	return false
}

func (a *attempt) rerouteTo(node store.Place, why string) bool {
	d, c, in, now := a.dialer, a.call, a.in, a.call.Now()
	c.Step("reroute", call.OK, fmt.Sprintf("to node %s at site %s: %s", node.Node, node.Site, why))
	c.Flush()
	r := Reroute{
		Call: c.Row, Steps: c.Steps(), Room: in.Room, Role: in.Role, By: in.By, Back: in.Back, App: in.App, Shown: &in.shown,
		Inviter: spokenname.Encode(in.Inviter), InviterNumber: in.InviterNumber,
		Stay: c.Charge.Stay.State(now), Tried: in.passed.sites, Asked: in.OnOutcome != nil, Joins: true, Parallel: in.Parallel,
		RingTime: in.Waiting.RingTime, Transfer: in.Waiting.transferee, Kind: a.target.RouteKind(), Mobile: in.forked.mobile,
	}
	r.Room.Forward.Hops = in.hops()
	if r.Asked {
		asker := Invitation{OnOutcome: in.OnOutcome, Joined: in.Joined} // as they are now: the attempt clears them
		d.rerouted.add(c.Row.ID, in.Waiting, asker.notifyOutcome, now)
	}
	ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
	defer cancel()
	err := d.config.Sites.Reroute(ctx, node, r)
	if placed := in.Waiting.placed; placed != nil && (err == nil || errors.Is(err, ErrUnsure)) {
		placed()
	}
	if err == nil {
		c.Failover.Disown()
		d.watchRerouted(node, c.Row.ID, in)
		return true
	}
	d.rerouted.take(c.Row.ID)
	c.Step("reroute", call.Failed, err.Error())
	if errors.Is(err, ErrUnsure) { // no third node may call, and a usage record from this one would be wrong
		c.Charge.Stay.Disown()
		c.Charge.Stay = nil
		d.passCancellationOn(node, c.Row.ID, in, func() bool { return false }) // no outcome tells when that call is over
	}
	return false
}

// watchRerouted reports a call as failed if its new node is lost, and passes a cancellation on to that node.
func (d *Dialer) watchRerouted(node store.Place, id store.CallID, in *Invitation) {
	over := func() bool { return !d.rerouted.has(id) }
	d.whenCutOff(node, in.Waiting, over)
	d.whenLost(node, forPartition, over, func() { d.Outcome(id, store.Ending{Cause: store.CauseNodeFailure}) })
	d.passCancellationOn(node, id, in, over)
}

// passCancellationOn stops the ringing at another node when the invitation is withdrawn, unless over holds first.
func (d *Dialer) passCancellationOn(node store.Place, id store.CallID, in *Invitation, over func() bool) {
	if in.Over != nil {
		d.addWatch(over, func() bool { return pacing.IsClosed(in.Over) }, func() { d.unringAt(node, id, in.cancelReason()) })
	}
}

// Reroute makes a call in place of the node from.
func (d *Dialer) Reroute(ctx context.Context, from store.Place, r Reroute) error {
	if why := d.node.Refusal(); why != "" && r.Kind != store.RouteEmergency {
		return fmt.Errorf("%w: %s", ErrNodeBusy, why)
	}
	in := &Invitation{
		Room: r.Room, Role: r.Role, By: r.By, Inviter: spokenname.Decode(r.Inviter), InviterNumber: r.InviterNumber, Parallel: r.Parallel,
		Back: r.Back, App: r.App, passed: history{sites: r.Tried}, Waiting: d.waitingAt(from, r.Call.ID, r.RingTime),
		shown: identity.Presentation{Number: r.Call.From, Asserted: r.Call.From}, forked: forkedCall{mobile: r.Mobile},
	}
	if r.Shown != nil {
		in.shown = *r.Shown
	}
	if r.Asked {
		in.OnOutcome = func(e store.Ending) { d.sendOutcome(from, r.Call.ID, e) }
	}
	if r.Asked && r.Joins {
		in.Joined = func() { d.node.Tasks.Notify(func(context.Context) { d.sendOutcome(from, r.Call.ID, store.Ending{}) }) }
	}
	routes, err := r.routes(ctx, d.config.Trunks, d.node.Country)
	if err != nil {
		return fmt.Errorf("call %s: %w", r.Call.To, err)
	}
	c := d.node.Continue(r.Call, r.Steps)
	a, err := d.prepare(c, gate.Delegated(dialplan.Target{Kind: dialplan.Carrier, Name: r.Call.To, Routes: routes}), in)
	if err != nil {
		return err
	}
	c.MarkPublished()
	if !a.list() {
		return errNodeFull
	}
	rings := in.Waiting.ringTime() // the stay begins with the answer, which is at most that far away
	r.Stay.Participant.Focus, r.Stay.Participant.JoinedAt, r.Stay.Lasted = d.node.Place, c.Now().Add(rings), -rings
	if c.Charge.Stay, err = d.node.Billing.Resume(ctx, r.Stay, c.Now(), d.node.Place, d.node.Incarnation); err != nil {
		c.Log().Warn("recording the stay's new node in the database failed; it will be retried", "error", err)
	}
	d.dialUntilUnring(a)
	if r.Asked && conference.PolicyOf(r.Room).TwoParty { // any other callee has somewhere to go without that node
		d.unringIfLost(from, r.Call.ID, Ringing{Transfer: r.Transfer}.tolerances()...)
	}
	return nil
}

func (d *Dialer) sendOutcome(node store.Place, id store.CallID, e store.Ending) {
	ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
	defer cancel()
	if err := d.config.Sites.Outcome(ctx, node, id, e); err != nil {
		d.node.Logger.Info("sending the outcome of a rerouted call failed", "call", id, "error", err)
		d.repeat(maxRepeats, func(ctx context.Context) error { return d.config.Sites.Outcome(ctx, node, id, e) })
	}
}

// Outcome takes the outcome of a call that another node has made for this one.
func (d *Dialer) Outcome(id store.CallID, e store.Ending) {
	if report := d.rerouted.take(id); report != nil {
		report(remoteEnding(e))
	}
}
