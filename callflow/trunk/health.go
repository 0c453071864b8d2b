package trunk

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/trunk/trend"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// downAfter is the number of consecutive carrier faults that mark it down. A carrier that does not respond is marked down at once.
	downAfter = 3
	// probeEvery is the probe interval for a carrier that is down.
	probeEvery = 10 * time.Second
	// requestTimeout is how long a carrier has to answer a probe, or to take a registration.
	requestTimeout = 5 * time.Second
	// obsoleteTimeout is how long the end of an obsolete registration may delay its successor.
	obsoleteTimeout = time.Second
	// maxRegisterBackoff is the longest pause after a registrar has refused the credentials.
	maxRegisterBackoff = 5 * time.Minute
)

// Errors of take.
var (
	errFull    = errors.New("the carrier's limit of concurrent calls is reached")
	errTooFast = errors.New("the carrier's limit of calls per second is reached")
)

// Signaling sends carriers requests that belong to no call; a signaling.Endpoint.
type Signaling interface {
	ProbeVia(ctx context.Context, r signaling.DialRequest) error
	Registration(r signaling.DialRequest) *signaling.Registration
}

// CarrierHealth watches the carriers for a node: how many calls each has, whether it works, and whether this node is
// registered there. It is safe for concurrent use.
type CarrierHealth struct {
	// Trends and AnswerRatios cover the whole cluster. Each has a Run of its own.
	Trends       *trend.Log
	AnswerRatios *trend.Monitor

	table  *RouteTable
	sip    Signaling
	share  Share
	clock  clockwork.Clock
	logger hclog.Logger
	latest atomic.Pointer[known] // as Run has last read it

	mu     sync.Mutex
	states map[store.CarrierID]*state
	hosts  map[store.CarrierID]hosts
}

// hosts are the addresses of a carrier.
type hosts struct {
	of    string // the carrier's address as it was written
	at    time.Time
	found []netip.AddrPort
}

// Share returns this node's rank, from 0, and the number of nodes. They divide a carrier's limits, so that these hold during a partition
// too. A node behind an edge has no share, and a negative rank.
type Share func() (rank, nodes int)

// part is this node's part of a limit.
func (s Share) part(limit int) int {
	rank, nodes := s()
	part := limit / max(nodes, 1)
	if rank < limit%max(nodes, 1) {
		part++
	}
	return part
}

// state is a carrier's health.
type state struct {
	calls     int
	second    time.Time // in which it got these calls
	got       int
	faults    int       // in a row
	downSince time.Time // zero: the carrier is up
	problem   string
	probed    time.Time
	reached   string // the address at which it last took a call or answered a probe
	register  *signaling.Registration
	as        store.Carrier // whom that was made for
	renewed   time.Time     // at the last attempt
	renewAt   time.Time
	until     time.Time // this node is registered

	rejectedCalls, failedRegistrations streak
	backoff                            time.Duration // after the last REGISTER, if its credentials were refused

	figures Figures
}

// NewCarrierHealth returns a CarrierHealth. Call its Run.
func NewCarrierHealth(b *RouteTable, s Signaling, share Share, clock clockwork.Clock, logger hclog.Logger) *CarrierHealth {
	return &CarrierHealth{table: b, sip: s, share: share, clock: clock, logger: logger, states: map[store.CarrierID]*state{},
		hosts: map[store.CarrierID]hosts{}, Trends: trend.NewLog(clock), AnswerRatios: trend.NewMonitor(clock)}
}

// of is the state of a carrier. The lock is held.
func (d *CarrierHealth) of(c store.Carrier) *state {
	s := d.states[c.ID]
	if s == nil {
		s = &state{figures: newFigures()}
		d.states[c.ID] = s
	}
	return s
}

// order moves carriers that are down to the end. They are still tried, because one may have recovered.
func (d *CarrierHealth) order(routes []routing.Route) []routing.Route {
	d.mu.Lock()
	defer d.mu.Unlock()
	ordered := slices.Clone(routes)
	rank := func(w routing.Route) int {
		if d.of(w.Carrier).downSince.IsZero() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(ordered, func(a, b routing.Route) int { return cmp.Compare(rank(a), rank(b)) })
	return ordered
}

// AllDown reports whether none of the carriers is known to work.
func (d *CarrierHealth) AllDown(routes []routing.Route) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return !slices.ContainsFunc(routes, func(w routing.Route) bool { return d.of(w.Carrier).downSince.IsZero() })
}

// take counts a call that a carrier gets, if it may have one more.
func (d *CarrierHealth) take(c store.Carrier) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, now := d.of(c), d.clock.Now().Truncate(time.Second)
	if !s.second.Equal(now) {
		s.second, s.got = now, 0
	}
	switch {
	case c.AtOnce > 0 && s.calls >= d.share.part(c.AtOnce):
		return errFull
	case c.PerSecond > 0 && s.got >= max(1, d.share.part(c.PerSecond)):
		return errTooFast
	}
	s.calls++
	s.got++
	return nil
}

// release counts a call that has ended.
func (d *CarrierHealth) release(c store.Carrier) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.of(c).calls--
}

// note records an attempt's outcome, and marks a failing carrier down.
func (d *CarrierHealth) note(c store.Carrier, t Try) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.of(c)
	if t.Outcome != Failed {
		s.faults, s.downSince, s.problem, s.rejectedCalls = 0, time.Time{}, "", streak{}
		s.reached = c.Address
		return
	}
	if t.Status != 0 {
		s.rejectedCalls.add(d.clock.Now(), t.failure())
	}
	s.faults++
	s.problem = t.failure()
	if s.downSince.IsZero() && (t.Status == 0 || s.faults >= downAfter) {
		s.downSince, s.probed = d.clock.Now(), d.clock.Now()
		d.logger.Warn("carrier marked down", "carrier", c.Name, "reason", t.Reason, "status", t.Status)
	}
}

// Hosts are the addresses that carriers answer from: they may send as fast as they get calls.
func (d *CarrierHealth) Hosts() (all []netip.Prefix) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, h := range d.hosts {
		for _, a := range h.found {
			all = append(all, netip.PrefixFrom(a.Addr(), a.Addr().BitLen()))
		}
	}
	return all
}

// Condition is a carrier's health, as this node sees it.
type Condition struct {
	Calls      int
	DownSince  time.Time // zero: the carrier is up
	Reached    bool      // it has taken a call or answered a probe at its current address
	Registered bool
	Problem    string
}

// Condition returns a carrier's health.
func (d *CarrierHealth) Condition(c store.Carrier) Condition {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.of(c)
	return Condition{Calls: s.calls, DownSince: s.downSince, Registered: s.register != nil && d.clock.Now().Before(s.until),
		Reached: s.reached != "" && s.reached == c.Address, Problem: cmp.Or(s.problem, s.failedRegistrations.reason)}
}

// Run probes carriers that are down, and registers with those that require it, until ctx is done.
func (d *CarrierHealth) Run(ctx context.Context) error {
	defer func() { unregister(context.Background(), requestTimeout, d.obsolete(nil)) }()
	for range pacing.Every(ctx, pacing.Aligned(d.clock), time.Second) {
		_ = contain.Do("carriers", d.logger, func() error { d.poll(ctx); return nil })
	}
	return nil
}

// poll contacts the carriers that are due concurrently, so that a silent one does not delay others.
func (d *CarrierHealth) poll(ctx context.Context) {
	k, err := d.table.read(store.Urgent(ctx)) // emergency calls need the registrations
	if err != nil {
		return // the database is unavailable: keep the current state
	}
	d.latest.Store(&k)
	unregister(ctx, obsoleteTimeout, d.obsolete(k.carriers)) // first, because the new address may be that of the same registrar
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var asked sync.WaitGroup
	for _, c := range d.unknown(k.carriers) {
		asked.Go(func() { d.find(ctx, c) })
	}
	for _, c := range k.carriers {
		for _, ask := range d.due(c) {
			asked.Go(func() { _ = contain.Do("carriers", d.logger, func() error { ask(ctx); return nil }) })
		}
	}
	asked.Wait()
}

// unknown are the carriers whose addresses are to be looked up now. It forgets those of carriers that are gone.
func (d *CarrierHealth) unknown(carriers []store.Carrier) (list []store.Carrier) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now, kept := d.clock.Now(), map[store.CarrierID]hosts{}
	for _, c := range carriers {
		h := d.hosts[c.ID]
		if address := cmp.Or(c.SIP.Proxy, c.Address); h.of != address || now.Sub(h.at) >= probeEvery {
			h.of, h.at = address, now
			list = append(list, c)
		}
		kept[c.ID] = h
	}
	d.hosts = kept
	return list
}

// find resolves a carrier's addresses. On failure the previous ones remain.
func (d *CarrierHealth) find(ctx context.Context, c store.Carrier) {
	addresses, err := reach(c).Lookup(ctx)
	if err != nil {
		d.logger.Debug("resolving a carrier's address failed", "carrier", c.Name, "error", err)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	h := d.hosts[c.ID]
	h.found = addresses
	d.hosts[c.ID] = h
}

// due returns the requests that are due for a carrier.
func (d *CarrierHealth) due(c store.Carrier) (asks []func(context.Context)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, now := d.of(c), d.clock.Now()
	if !s.downSince.IsZero() && now.Sub(s.probed) >= probeEvery {
		s.probed = now
		asks = append(asks, func(ctx context.Context) { d.probe(ctx, c) })
	}
	rank, _ := d.share()
	if wanted := c.Registers && !c.Off && rank >= 0; wanted && (s.register == nil || !sameLogin(s.as, c) || s.renewalDue(now)) {
		if s.register == nil || !sameLogin(s.as, c) {
			s.register, s.as = d.sip.Registration(registration(c)), c
			s.until, s.failedRegistrations, s.backoff = time.Time{}, streak{}, 0
		}
		s.renewed, s.renewAt = now, now.Add(probeEvery)
		asks = append(asks, func(ctx context.Context) { d.renew(ctx, c, s.register) })
	} else if !wanted && s.register != nil {
		old := s.register
		s.register, s.failedRegistrations = nil, streak{}
		asks = append(asks, func(ctx context.Context) { _ = old.End(ctx) })
	}
	return asks
}

// renewalDue is also true soon after the registration's connection has closed.
func (s *state) renewalDue(now time.Time) bool {
	return !now.Before(s.renewAt) || s.failedRegistrations.count == 0 && s.register.Disconnected() && now.Sub(s.renewed) >= probeEvery
}

func sameLogin(a, b store.Carrier) bool { return reflect.DeepEqual(registration(a), registration(b)) }

func (d *CarrierHealth) probe(ctx context.Context, c store.Carrier) {
	err := d.sip.ProbeVia(ctx, reach(c))
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.of(c).problem = err.Error()
		return
	}
	s := d.of(c)
	s.faults, s.downSince, s.problem, s.reached = 0, time.Time{}, "", c.Address
	d.logger.Info("carrier marked up", "carrier", c.Name)
}

func (d *CarrierHealth) renew(ctx context.Context, c store.Carrier, r *signaling.Registration) {
	holds, err := r.Renew(ctx)
	d.noteRegistration(c, holds, err)
}

// noteRegistration takes the result of a REGISTER, and schedules the next one.
func (d *CarrierHealth) noteRegistration(c store.Carrier, holds time.Duration, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, now := d.of(c), d.clock.Now()
	if err == nil {
		s.failedRegistrations, s.backoff, s.renewAt, s.until = streak{}, 0, now.Add(holds/2), now.Add(holds)
		return
	}
	d.logger.Warn("registration with carrier failed", "carrier", c.Name, "error", err)
	s.failedRegistrations.add(now, err.Error())
	// Carriers ban an address that keeps sending a wrong password.
	if refusal, is := errors.AsType[*signaling.StatusError](err); is && slices.Contains([]int{401, 403, 407}, refusal.Status) {
		s.backoff = min(max(probeEvery, 2*s.backoff), maxRegisterBackoff)
		s.renewAt = now.Add(s.backoff)
	}
}
