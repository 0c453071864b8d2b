package serviceaddress

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	renewInterval = 500 * time.Millisecond
	// lifetime is how long after the start of a renewal an address may stay on the interface. It outlasts a Raft election.
	lifetime = 3250 * time.Millisecond
	// expiry is how long a node must have seen no renewal before it serves the address. Linux removes an address up to a second late.
	expiry = lifetime + 1250*time.Millisecond
	// turnTime is how long each candidate has to take a lease before the next one tries.
	turnTime = 500 * time.Millisecond
	// releaseTime is how long a released lease waits for the node that it names.
	releaseTime = 2 * time.Second
	// quorumTime lets the holder renew first when the site has its quorum back.
	quorumTime = 2 * renewInterval
	// holdTime is how long a node serves addresses before it passes them home, so that their calls are not moved twice at once.
	holdTime = 5 * time.Second
	// failureTime is how long a node refuses addresses that it has failed to serve. Each attempt interrupts their calls.
	failureTime = 10 * time.Minute
	// ringingTime bounds the wait for a moment at which no call rings, before addresses are passed on.
	ringingTime = 30 * time.Second

	pollInterval   = 50 * time.Millisecond
	idleInterval   = 500 * time.Millisecond // replaces it at a node that serves no addresses
	requestTimeout = time.Second
	askTimeout     = 300 * time.Millisecond
	// announcements is the number of renewals that announce a new address, in case one is lost.
	announcements = 5
	// announceEvery is the number of renewals between later announcements. A paused machine still has the address for a moment when it
	// resumes, and its ARP requests turn the router's cache back to it.
	announceEvery = 10
)

// record is the state of a lease in the Raft log. Its JSON is the format between nodes.
type record struct {
	Addresses []Address `json:"Addresses"`
	Holder    string    `json:"Holder,omitempty"` // set once the lease's owner serves them
	// Released is set if no node has them on its interface. Next is then the node that is to take them, if there is one.
	Released bool   `json:"Released,omitempty"`
	Next     string `json:"Next,omitempty"`
}

// decode returns a record without addresses if state is unreadable.
func decode(state []byte) (r record) {
	_ = json.Unmarshal(state, &r)
	return r
}

// lease is this node's view of one lease. One goroutine owns it.
type lease struct {
	*Keeper
	home, name string

	dialog  registry.Dialog // as last seen; without a name if there is none
	record  record
	removed bool      // its home has been removed from the cluster
	changed time.Time // when this node saw its last change

	version  uint64    // of this node's last write
	renewed  time.Time // when that began
	safeAt   time.Time // from when no other node has the addresses
	notUntil time.Time // no takeover before
	served   []Address // on the interface
	since    time.Time // when they came there
	until    time.Time // when their lifetime ends
	wanted   time.Time // since when another node should have them
	renewals int
	problem  string
	noQuorum bool // at the last attempt to take it
}

func newLease(k *Keeper, home string) *lease {
	return &lease{Keeper: k, home: home, name: registry.LeaseName(home)}
}

func (l *lease) run(ctx context.Context) {
	interval := pollInterval
	if len(l.config.Own) == 0 {
		interval = idleInterval
	}
	for range pacing.Every(ctx, l.config.Clock, interval) {
		l.step(ctx)
	}
	if l.served != nil {
		l.release(context.WithoutCancel(ctx), "")
	}
}

func (l *lease) now() time.Time { return l.config.Clock.Now() }

func (l *lease) step(ctx context.Context) {
	l.look()
	owned := l.dialog.Owner == l.config.Self
	if l.served != nil && (!owned || l.now().After(l.until)) {
		l.config.Logger.Warn("service address lost: its lease was not renewed in time", "of", l.home)
		l.withdraw()
	}
	switch {
	case l.dialog.Call == "":
		l.create(ctx)
	case !owned:
		l.take(ctx)
	case l.isOver():
		l.end(ctx)
	case l.record.Released && l.version == l.dialog.Version && l.now().Sub(l.changed) < 2*releaseTime: // by this node
	case l.now().Sub(l.renewed) >= renewInterval:
		l.renew(ctx)
		if l.served != nil {
			l.passOn(ctx)
		}
	}
	l.report()
}

func (l *lease) isOwn() bool { return l.home == l.config.Self.Node }

// look reads the group's state here, unless that is still behind this node's last write.
func (l *lease) look() {
	var d registry.Dialog
	err := l.config.Group.View(func(s *registry.State) {
		d, _ = s.Dialog(l.name)
		l.removed = s.Removed(l.home)
	})
	same := d.Version == l.dialog.Version && d.Owner == l.dialog.Owner
	behind := l.dialog.Owner == l.config.Self && d.Version <= l.dialog.Version && l.now().Sub(l.changed) < renewInterval
	if err == nil && !same && !behind {
		l.see(d)
	}
}

// see takes a new state of the lease. Any change by another node may have been a renewal, including one just before this node took it.
func (l *lease) see(d registry.Dialog) {
	self, was := l.config.Self, l.dialog
	l.dialog, l.record, l.changed = d, decode(d.State), l.now()
	switch {
	case d.Owner == self && (was.Owner == self || was.Version == d.Version):
	case l.record.Released:
		l.safeAt = l.changed
	default:
		l.safeAt = l.changed.Add(expiry)
	}
}

func (l *lease) report() {
	s := State{Home: l.home, Addresses: l.record.Addresses, Served: l.served != nil, Problem: l.problem}
	if l.dialog.Call == "" && l.isOwn() {
		s.Addresses = l.config.Own
	}
	if s.Served {
		s.Addresses = l.served
	}
	if l.record.Holder == l.dialog.Owner.Node {
		s.Holder = l.record.Holder
	}
	l.publish(s)
}

// create writes the lease of this node's addresses. It is served only after its expiry, because the site may have lost its Raft log.
func (l *lease) create(ctx context.Context) {
	if !l.isOwn() || len(l.config.Own) == 0 || l.removed || l.now().Sub(l.renewed) < renewInterval {
		return
	}
	l.renewed = l.now()
	if l.request(ctx, l.config.Group.Sync) != nil {
		return
	}
	l.look()
	if l.dialog.Call == "" && l.check(l.conflict(l.home, l.config.Own, true)) {
		_ = l.put(ctx, record{Addresses: l.config.Own}) // the next step sees the outcome
	}
}

// take takes the lease over when it is this node's turn.
func (l *lease) take(ctx context.Context) {
	if !l.isDue() {
		return
	}
	seen := l.dialog
	if l.request(ctx, l.config.Group.Sync) != nil {
		l.noQuorum, l.notUntil = true, l.now().Add(renewInterval)
		return
	}
	if l.noQuorum {
		l.noQuorum, l.notUntil = false, l.now().Add(quorumTime)
		return
	}
	l.look()
	if l.dialog.Version != seen.Version || l.dialog.Owner != seen.Owner {
		return
	}
	_ = l.request(ctx, func(ctx context.Context) error { // after an error, the next poll shows the outcome
		d, err := l.config.Group.TakeDialog(ctx, l.name, seen.Owner)
		if err == nil {
			l.see(d)
		}
		return err
	})
	if l.dialog.Owner == l.config.Self && l.isCapable(l.record.Addresses) {
		l.renew(ctx)
	}
}

func (l *lease) isDue() bool {
	now, r := l.now(), l.record
	age, self := now.Sub(l.changed), l.config.Self.Node
	if l.leaving.Load() || now.Before(l.notUntil) {
		return false
	}
	wait, capable := expiry, l.isCapable(r.Addresses)
	switch {
	case !capable && !l.isOwn():
		return false
	case !capable: // its home ends the lease if no other node takes it
	case fault.Planted(fault.AddressTakenEarly):
		return true
	case r.Released && (r.Next == self || r.Next == "" && l.isOwn()):
		return true
	case r.Released:
		wait = releaseTime
	}
	if age < wait {
		return false
	}
	candidates := l.candidates(l.home)
	turn := slices.Index(candidates, self)
	if turn < 0 || !capable || !l.accepts() {
		turn = len(candidates)
	}
	return age >= wait+time.Duration(turn)*turnTime
}

// renew extends the lease, and then the lifetime of its addresses.
func (l *lease) renew(ctx context.Context) {
	addresses, refused := l.revise(ctx)
	if over := without(l.served, addresses); len(over) > 0 {
		l.config.Logger.Info("giving up a former service address, which has no calls", "of", l.home, "addresses", addrsOf(over))
		if !l.remove(over) {
			addresses = l.record.Addresses
		}
	}
	if len(addresses) == 0 {
		l.end(ctx)
		return
	}
	next := record{Addresses: addresses}
	if l.served != nil {
		next.Holder = l.config.Self.Node
	}
	if l.put(ctx, next) != nil || l.now().Before(l.safeAt) && !fault.Planted(fault.AddressTakenEarly) {
		return
	}
	if err := l.conflict(l.home, addresses, false); err != nil {
		l.check(err)
		l.withdraw()
		return
	}
	if l.atStandby() || l.awaitsInheritance() {
		l.withdraw()
		return
	}
	fresh := len(without(addresses, l.served)) > 0
	err := l.serve(addresses)
	l.check(cmp.Or(err, refused))
	if err != nil {
		l.giveUp(ctx, addresses)
	} else if fresh && l.served != nil {
		l.config.Logger.Info("serving a service address", "of", l.home, "addresses", addrsOf(l.served))
		next.Holder = l.config.Self.Node
		_ = l.put(ctx, next) // the next renewal repeats it
	}
}

// serve adds the addresses for the rest of the last renewal's lifetime.
func (l *lease) serve(addresses []Address) error {
	deadline := l.renewed.Add(lifetime)
	left := deadline.Sub(l.now().Add(pollInterval)).Truncate(time.Second)
	if left <= 0 {
		return nil
	}
	fresh := without(addresses, l.served)
	l.served, l.until = addresses, l.now().Add(left)
	if len(fresh) > 0 {
		l.since, l.renewals = l.now(), 0
	}
	for _, a := range addresses {
		if err := l.config.Network.Add(a.Addr, left); err != nil {
			return err
		}
	}
	if l.now().Add(left).After(deadline) { // this node was stalled just now, so the addresses would outlive the lease
		l.withdraw()
		return nil
	}
	l.renewals++
	return l.introduce(fresh)
}

// introduce opens the sockets of fresh addresses, and announces the addresses on the network.
func (l *lease) introduce(fresh []Address) error {
	for _, a := range fresh {
		if err := l.config.Listen(a.Addr); err != nil {
			return err
		}
	}
	l.report() // before the announcement brings calls
	for _, a := range l.served {
		if a.isIn(fresh) {
			l.config.Hook.set(a, true)
		}
		if first := l.renewals <= announcements; first || l.renewals%announceEvery == 0 {
			if err := l.config.Network.Announce(a.Addr); err != nil && first {
				l.config.Logger.Warn("announcing a service address failed", "address", a.Addr, "error", err)
			}
		}
	}
	return nil
}

// withdraw removes all addresses of the lease.
func (l *lease) withdraw() (gone bool) { return l.remove(l.served) }

// remove removes addresses from the interface, and reports whether they are gone.
func (l *lease) remove(addresses []Address) (gone bool) {
	if l.served = without(l.served, addresses); len(l.served) == 0 {
		l.served = nil
	}
	l.report()
	gone = true
	for _, a := range addresses {
		if err := l.config.Network.Remove(a.Addr); err != nil {
			l.config.Logger.Warn("removing a service address failed; it expires by itself", "address", a.Addr, "error", err)
			gone = false
		}
		l.config.Hook.set(a, false)
	}
	return gone
}

// passOn releases the lease if another node should have it.
func (l *lease) passOn(ctx context.Context) {
	ringing := func(a Address) bool { return l.config.Ringing(a.Addr) }
	if l.accepts() && l.now().Sub(l.since) < holdTime {
		return
	}
	next := ""
	if !l.accepts() {
		next = l.successor(ctx, l.home, l.served)
	} else if !l.isOwn() && slices.Contains(l.config.Live(), l.home) && l.ask(ctx, l.home, l.served) {
		next = l.home
	}
	if next == "" {
		l.wanted = time.Time{}
		return
	}
	if l.wanted.IsZero() {
		l.wanted = l.now()
	}
	if l.leaving.Load() || l.now().Sub(l.wanted) >= ringingTime || !slices.ContainsFunc(l.served, ringing) {
		l.release(ctx, next)
	}
}

// giveUp passes addresses on that do not work at this node. If no other node takes them, it keeps trying.
func (l *lease) giveUp(ctx context.Context, addresses []Address) {
	l.failures.Store(addresses[0].Addr, l.now())
	if !l.withdraw() {
		return
	}
	if next := l.successor(ctx, l.home, addresses); next != "" {
		_ = l.put(ctx, record{Addresses: addresses, Released: true, Next: next}) // else the next renewal fails again
	}
}

func (l *lease) release(ctx context.Context, next string) {
	addresses := l.served
	l.config.Logger.Info("releasing a service address", "of", l.home, "to", next)
	l.wanted = (time.Time{})
	if l.withdraw() {
		_ = l.put(ctx, record{Addresses: addresses, Released: true, Next: next}) // else it is renewed, or expires
	}
}

// put writes the record, and takes it as seen if that succeeds.
func (l *lease) put(ctx context.Context, r record) error {
	state, err := json.Marshal(r)
	if err != nil {
		return err
	}
	l.version, l.renewed = max(l.version, l.dialog.Version)+1, l.now()
	err = l.request(ctx, func(ctx context.Context) error { return l.config.Group.PutDialog(ctx, l.name, l.version, state) })
	if err == nil {
		l.see(registry.Dialog{Call: l.name, Owner: l.config.Self, Version: l.version, State: state})
	}
	return err
}

func (l *lease) request(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := do(ctx)
	if err != nil {
		l.config.Logger.Debug("request about a service address failed", "of", l.home, "error", err)
	}
	return err
}

// check records an error for the operator, and reports whether err is nil.
func (l *lease) check(err error) bool {
	problem := ""
	if err != nil {
		problem = err.Error()
	}
	if problem != l.problem && err != nil {
		l.config.Logger.Error("cannot serve a service address", "of", l.home, "error", err)
	}
	l.problem = problem
	return err == nil
}

func addrsOf(list []Address) (addrs []string) {
	for _, a := range list {
		addrs = append(addrs, a.Addr.String())
	}
	return addrs
}
