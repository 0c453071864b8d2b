package outbound

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Ringers makes the RPCs for phones that other nodes call. The Dialer and the Deflector serve them.
type Ringers interface {
	// Edge returns the node that makes this one's outbound calls, or false if it makes them itself.
	Edge() (store.Place, bool)
	Ring(ctx context.Context, node store.Place, r Ringing) error
	Unring(ctx context.Context, node store.Place, call store.CallID, why signaling.Reason) error
	Rung(ctx context.Context, node store.Place, r Rung) (wanted bool, err error)
	Deflect(ctx context.Context, node store.Place, d Deflection) error
}

// Ringing asks a node to make one call of a fork. Its JSON is the format between nodes.
type Ringing struct {
	Call     store.CallID           `json:"Call"`
	Room     conference.Spec        `json:"Room"`
	By       string                 `json:"By"`
	Caller   string                 `json:"Caller"`
	Phone    *registrar.Binding     `json:"Phone"` // nil if the room is forwarded to a URI
	App      *AppState              `json:"Steering,omitempty"`
	Stay     *billing.StayState     `json:"Stay,omitempty"` // for the call that is answered; nil if the fork has no usage record
	Shown    *identity.Presentation `json:"Shown,omitempty"`
	Role     store.Role             `json:"Role,omitempty"`
	Parallel bool                   `json:"Parallel,omitempty"`
	Agent    bool                   `json:"Agent,omitempty"`   // see DeliverToAgent
	RingTime time.Duration          `json:"RingTime,omitzero"` // as in Waiting; the sender then wants the call's progress too
	// Transfer is set if the caller is a transferee, who outlives the sender.
	Transfer bool `json:"Transfer,omitempty"`
	// Answered is set if the caller fails over without this call, which then does not wait for a silent sender.
	Answered bool `json:"Answered,omitempty"`
	// Waiting is the Claimable call for which the phone rings, if any.
	Waiting store.CallID `json:"Waiting,omitempty"`
	// SIPCallID is set for a mobile app, which matches the INVITE with its push by that.
	SIPCallID string     `json:"SIPCallID,omitempty"`
	Root      store.Root `json:"Root,omitzero"`
}

// Rung reports the progress of such a call. Without Answered it is the final report.
type Rung struct {
	Call      store.CallID       `json:"Call"`
	Answered  bool               `json:"Answered"`        // the reply says whether it is the first
	Cause     store.ReleaseCause `json:"Cause"`           // empty if the call has reached the caller
	Status    int                `json:"Status,omitzero"` // as in store.Ending
	Q850      store.Q850         `json:"Q850,omitzero"`
	HasStay   bool               `json:"HasStay,omitempty"`   // the call has taken Ringing.Stay over
	Redirects []string           `json:"Redirects,omitempty"` // the contacts of the phone's 3xx
	Diverted  string             `json:"Diverted,omitempty"`  // its reason, if it names one
	// Picks is the call of the fork in whose place this one answers, at the node Picker.
	Picks  store.CallID `json:"Picks,omitempty"`
	Picker store.Place  `json:"Picker,omitzero"`
	// Claim is set if the report goes to the new node of a waiting call, which has no fork.
	Claim *Claim `json:"Claim,omitempty"`
}

func (r Rung) ending() store.Ending {
	return remoteEnding(store.Ending{Cause: r.Cause, Status: r.Status, Q850: r.Q850})
}

func (r Rung) hasLostFork() bool {
	return r.Cause == store.CauseCancelled && r.ending().Cause == store.CauseNodeFailure
}

// remoteEnding makes a failure of a call that its node has cancelled because it had lost this one. The caller has not cancelled it.
func remoteEnding(e store.Ending) store.Ending {
	if e.Cause == store.CauseCancelled && int(e.Q850) == signaling.NodeLost.Cause {
		return store.Ending{Cause: store.CauseNodeFailure}
	}
	return e
}

// answeredElsewhere keeps a phone from listing a missed call (RFC 3326 section 3.1).
var answeredElsewhere = signaling.Reason{Protocol: "SIP", Cause: 200, Text: "Call completed elsewhere"}

// branch is one phone of a fork, and the node that calls it.
type branch struct {
	phone  *registrar.Binding
	node   store.Place
	mobile *mobile // if it is set, phone has only the user
}

// fork is a set of parallel calls, of which the first answer wins.
type fork struct {
	nodes     map[store.CallID]store.Place
	users     map[store.CallID]string
	mobiles   []store.CallID
	winner    store.CallID // guarded by forks.mu
	reports   chan Rung    // has room for all that can come
	stayTaken atomic.Bool
	release   func()      // deletes the checkpoint of the stay
	claim     func() bool // see Invitation.ClaimBy; may be nil
	claiming  sync.Mutex
	claimant  store.CallID // guarded by claiming
	concluded call.Latch   // by the winner's final report
	outcome   store.Ending
	over      call.Latch // nobody waits for it any more
	sleepers  sleepers

	in         Invitation  // that the fork serves
	deflection *Invitation // set under forks.mu, together with the winner nobody
	deflected  call.Latch
}

// forks are those that this node waits for.
type forks struct {
	mu     sync.Mutex
	byCall map[store.CallID]*fork
}

func (all *forks) add(f *fork) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for id := range f.nodes {
		all.byCall[id] = f
	}
}

func (all *forks) remove(f *fork) {
	f.over.Set()
	all.mu.Lock()
	defer all.mu.Unlock()
	for id := range f.nodes {
		delete(all.byCall, id)
	}
}

// giveUp reports whether no call of a fork has been answered. If so, it refuses all later answers.
func (all *forks) giveUp(f *fork) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	f.winner = cmp.Or(f.winner, nobody)
	return f.winner == nobody
}

// callUser rings all phones of a user. It returns when one has reached the caller, or none will.
func (d *Dialer) callUser(permit *gate.Permit, in Invitation) {
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	user := permit.Target().User
	if (callee{d, in, user}).refuse(permit) {
		return
	}
	if in.shown.Emergency.IsCallback() { // also while the account is blocked
		d.fork(permit, in, d.branchesTo(contactsOf(store.Urgent(ctx), &d.config, user)[user.Username]))
		return
	}
	if in.shown.IMS != nil {
		d.fork(permit, in, d.imsBranch())
		return
	}
	called, branches := callee{d, in, user}, d.branchesTo(phonesOf(ctx, &d.config, user)[user.Username])
	if !in.Waiting.intercom {
		branches = called.withMobile(branches)
	}
	d.fork(permit, in, branches)
}

// phonesOf leaves out the phones of accounts whose block would end the call.
func phonesOf(ctx context.Context, c *Config, users ...store.SIPUser) map[string][]registrar.Binding {
	return contactsOf(ctx, c, slices.DeleteFunc(slices.Clone(users), func(u store.SIPUser) bool {
		account, _ := c.Directory.Account(ctx, store.Scope{}, u.AccountID) // without it, the phone rings
		return account.Blocked && account.EndsCalls
	})...)
}

func (d *Dialer) branchesTo(phones []registrar.Binding) (branches []branch) {
	for _, phone := range phones {
		branches = append(branches, branch{phone: &phone, node: d.nodeOf(phone)})
	}
	return branches
}

// fork calls the phones of one user, or a SIP host, and follows a redirect or a forwarding.
func (d *Dialer) fork(permit *gate.Permit, in Invitation, branches []branch) {
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	redirected, called := false, callee{d, in, permit.Target().User}
	if len(branches) == 0 {
		called.traceUnrung(store.CalleeOffline)
	}
	if len(branches) == 0 || in.shown.IMS != nil || branches[0].mobile != nil {
		called.logUnrung()
	}
	silence := called.silenceOf(branches)
	result := d.ringBranches(permit, in, branches, called.ringTime(ctx, silence), func(r Rung) bool {
		redirected = in.forked.claim == nil && d.followPhone(in, called.user, r)
		return redirected
	})
	if !result.stayTaken {
		d.endStay(permit, cmp.Or(result.ending.Cause, store.CauseMoved))
	}
	if !redirected && !result.followDeflection(d) && (result.answered || !called.divert(result.ending, silence == dialplan.ForwardNoAnswer)) {
		in.notifyOutcome(called.reported(result.ending))
	}
}

// forkResult is the outcome of parallel calls.
type forkResult struct {
	ending              store.Ending // the empty cause if a call has reached the caller
	answered, stayTaken bool
	deflection          *Invitation // the call to make instead, or nil
}

// isFinal reports whether nobody else may be called.
func (r forkResult) isFinal() bool {
	return r.answered || r.deflection != nil || r.ending.Cause == store.CauseCancelled || r.ending.Cause == store.CauseProgram
}

// ringBranches makes parallel calls, and waits as await does. The one that is answered takes the permit's stay over.
func (d *Dialer) ringBranches(
	permit *gate.Permit, in Invitation, branches []branch, ringTime time.Duration, follow func(Rung) bool,
) forkResult {
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	f := &fork{
		nodes: map[store.CallID]store.Place{}, users: map[store.CallID]string{}, reports: make(chan Rung, 3*len(branches)+2),
		claim: in.forked.claim, in: in,
	}
	var requests []Ringing
	for i, b := range branches {
		r := Ringing{
			Call: in.id, Root: in.root, Room: in.Room, Role: in.Role, By: in.By, Caller: in.shown.Number, Shown: &in.shown, Phone: b.phone,
			App: in.App, Agent: in.Delivery == DeliverToAgent, RingTime: in.Waiting.RingTime, Transfer: in.Waiting.transferee,
			Waiting: in.forked.waiting,
		}
		r.Room.Forward.Hops, r.Answered = in.hops(), in.Waiting.answered || in.forked.claim != nil
		r.Parallel = in.Parallel || len(branches) > 1
		if stay := permit.Stay(); stay != nil {
			r.Stay = new(stay.State(d.node.Clock.Now()))
		}
		if i > 0 || b.mobile != nil { // a mobile has a stay of its own
			r.Call = store.NewCallID()
		}
		if b.mobile != nil {
			f.mobiles = append(f.mobiles, r.Call)
		}
		if b.phone != nil {
			f.users[r.Call] = b.phone.User
		}
		f.nodes[r.Call], requests = b.node, append(requests, r)
	}
	f.release = d.node.KeepForked(permit.Stay())
	defer f.release()
	f.sleepers = d.sleepersOf(f, requests)
	d.forks.add(f)
	defer d.forks.remove(f)
	f.sleepers.start()
	defer f.sleepers.stop()
	var sent sync.WaitGroup
	for i, r := range requests {
		if m := branches[i].mobile; m != nil {
			m.ring(r)
			continue
		}
		sent.Go(func() { f.ring(ctx, d, r) })
	}
	sent.Wait()
	ending := d.conclude(f, d.await(f, &in, ringTime, follow))
	answered := !d.forks.giveUp(f) // no deflection is accepted after this
	return forkResult{ending: ending, answered: answered, stayTaken: f.stayTaken.Load(), deflection: f.deflection}
}

// ring has one call of the fork made, and watches its node.
func (f *fork) ring(ctx context.Context, d *Dialer, r Ringing) {
	if r.SIPCallID != "" { // an app that has woken elsewhere must not wait for a dead node
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, call.StallGrace)
		defer cancel()
	}
	node := f.nodes[r.Call]
	waits := forPartition // a phone beyond it may have answered
	if f.claim != nil {
		waits = forStall // other agents get their turn, and such a phone claims the caller if that still waits
	}
	d.whenCutOff(node, f.in.Waiting, f.over.IsSet)
	d.whenLost(node, waits, f.over.IsSet, func() { d.Rung(Rung{Call: r.Call, Cause: store.CauseNodeFailure}) })
	if err := d.ringAt(ctx, node, r); err != nil {
		d.node.Logger.Info("calling a phone failed", "call", r.Call, "node", node.Node, "error", err)
		d.Rung(Rung{Call: r.Call, Cause: store.CauseError})
		d.unringAt(node, r.Call, signaling.Reason{}) // perhaps only the response was lost
	}
}

// await returns the outcome of a fork: the empty cause if a phone has reached the caller. A redirect that follow accepts ends the fork,
// and so does the end of ringTime, unless that is 0.
func (d *Dialer) await(f *fork, in *Invitation, ringTime time.Duration, follow func(Rung) bool) store.Ending {
	limit := newRingLimit(d, ringTime)
	defer limit.stop()
	timeout := d.node.Clock.NewTimer(in.Waiting.ringTime() + JoinTimeout) // in case a node is lost
	defer timeout.Stop()
	ringing, winner := maps.Clone(f.nodes), store.CallID("")
	defer d.unringAll(ringing, signaling.Reason{})
	over, best := in.Over, unanswered
	for len(ringing) > 0 || winner != "" {
		select {
		case s := <-f.sleepers.results:
			f.sleepers.resume(s, ringing, limit.isReached())
		case r := <-f.reports:
			if f.sleepers.holds(r, ringing) {
				continue
			}
			delete(ringing, r.Call)
			switch {
			case r.Answered:
				winner, over = r.Call, nil // its final report follows
				f.release()
				d.unringAll(ringing, answeredElsewhere)
			case limit.isReached() && r.Call != winner:
				best = unanswered
			case r.Call != winner && r.Cause != store.CauseProgram && slices.Contains(f.mobiles, r.Call): // only phones speak for the user
			case in.Waiting.transferee && winner == "" && r.hasLostFork() && f.nodes[r.Call].Site == d.node.Place.Site:
				return store.Ending{Cause: store.CauseCancelled} // no mailbox: this node has stalled, and the next focus calls the target
			case len(r.Redirects) > 0 && winner == "":
				if follow(r) {
					return store.Ending{Cause: store.CauseMoved}
				}
			case r.Call == winner, r.Cause == store.CauseProgram, len(f.nodes) == 1:
				return r.ending()
			case r.Cause == store.CauseDeclined && winner == "": // a 603 holds for all phones of its user (RFC 3261 section 21.6.2)
				d.unringUser(f, ringing, f.users[r.Call])
				if len(ringing) == 0 {
					return r.ending()
				}
			case len(f.nodes)-len(f.mobiles) == 1, r.Cause == store.CauseBusy, r.Cause == store.CauseNoAnswer && best.Cause != store.CauseBusy:
				best = r.ending()
			}
		case <-over:
			d.unringAll(ringing, in.cancelReason())
			return store.Ending{Cause: store.CauseCancelled}
		case <-f.deflected.Done():
			return store.Ending{Cause: store.CauseMoved}
		case <-limit.due:
			waits := f.claim == nil && limit.awaitsOtherSites(ringing) // a late agent claims its caller instead
			if !waits && d.forks.giveUp(f) {
				return unanswered
			}
		case <-timeout.Chan():
			return store.Ending{Cause: store.CauseNoAnswer}
		}
	}
	return best
}

func (d *Dialer) ringAt(ctx context.Context, node store.Place, r Ringing) error {
	if node == d.node.Place {
		return d.Ring(node, r)
	}
	return d.config.Ringers.Ring(ctx, node, r)
}

func (d *Dialer) unringAll(ringing map[store.CallID]store.Place, why signaling.Reason) {
	for id, node := range ringing {
		d.unringAt(node, id, why)
	}
	clear(ringing)
}

func (d *Dialer) unringUser(f *fork, ringing map[store.CallID]store.Place, user string) {
	for id, node := range ringing {
		if f.users[id] == user {
			d.unringAt(node, id, signaling.Reason{})
			delete(ringing, id)
		}
	}
}

// unringAt does not wait. Until its RPC gets through, the call is refused when it reports its answer.
func (d *Dialer) unringAt(node store.Place, id store.CallID, why signaling.Reason) {
	if node == d.node.Place {
		d.ringing.stop(id, why)
		return
	}
	unring := func(ctx context.Context) error { return d.config.Ringers.Unring(ctx, node, id, why) }
	d.node.Tasks.Notify(func(ctx context.Context) {
		if unring(ctx) != nil {
			d.repeat(maxRepeats, unring)
		}
	})
}

// Rung takes the report of a fork's call, and returns whether that call is still wanted.
func (d *Dialer) Rung(r Rung) (wanted bool) {
	if r.Claim != nil {
		return r.Claim.grant(d.node)
	}
	if r.Answered && !d.forks.claims(r) {
		return false
	}
	d.forks.mu.Lock()
	defer d.forks.mu.Unlock()
	f := d.forks.reportedIn(r)
	if f == nil || f.winner != r.Call && (f.winner != "" || r.Picks != "" && !r.Answered) {
		return false
	}
	if r.HasStay {
		f.stayTaken.Store(true)
	}
	switch {
	case r.Answered && f.winner == r.Call: // repeated
		return true
	case r.Answered && r.Picks != "":
		lost := Rung{Call: r.Call, Picks: r.Picks, Cause: store.CauseNodeFailure}
		d.whenLost(r.Picker, forPartition, f.over.IsSet, func() { d.Rung(lost) })
		fallthrough
	case r.Answered:
		f.winner = r.Call
	case f.winner == r.Call && !f.concluded.IsSet():
		f.outcome = r.ending()
		f.concluded.Set()
	}
	select {
	case f.reports <- r:
	default:
	}
	return true
}
