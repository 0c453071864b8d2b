package callflow

import (
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// keeping has the checkpoints of a pair's nodes; keeper is one node's access to it.
type keeping struct {
	mu     sync.Mutex
	owner  map[store.CallID]string
	states map[store.CallID][]byte
	lost   func(node string, call store.CallID) // tells a node that another one has claimed its call
	kept   func(state []byte)                   // may be nil
	offer  atomic.Pointer[func(context.Context) error]
	commit atomic.Pointer[func(context.Context, store.CallID)] // runs in Replicated
	// leaderless makes checkpoints unconfirmed. They are stored all the same.
	leaderless func() bool

	hidden     []store.CallID // State does not return these
	stateReads int

	confirmations atomic.Int32
}

type keeper struct {
	*keeping
	node string
}

func (k keeper) Keep(call store.CallID, state []byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if owner, known := k.owner[call]; !known || owner == k.node {
		k.owner[call], k.states[call] = k.node, state
	}
	if k.kept != nil {
		k.kept(state)
	}
}

func (k keeper) Release(call store.CallID) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.owner[call] == k.node {
		delete(k.owner, call)
		delete(k.states, call)
	}
}

func (k keeper) Give(context.Context, store.CallID, ...string) bool { return false }

func (k keeper) Claim(ctx context.Context, calls custody.Calls, call store.CallID, accept func([]byte) bool) (bool, error) {
	k.mu.Lock()
	owner, state := k.owner[call], k.states[call]
	found := state != nil && accept(state)
	if found {
		k.owner[call] = k.node
	}
	k.mu.Unlock()
	if found {
		k.lost(owner, call)
		calls.TakeOver(ctx, call, state)
	}
	return found, nil
}

func (k keeper) Offer(ctx context.Context, _ store.CallID) error {
	if offer := k.offer.Load(); offer != nil {
		return (*offer)(ctx)
	}
	return custody.ErrNotOffered
}

func (k keeper) Replicated(ctx context.Context, id store.CallID) bool {
	if commit := k.commit.Load(); commit != nil {
		(*commit)(ctx, id)
	}
	return true
}

func (k keeper) IsReplicated(store.CallID) bool { return !k.leaderless() }

func (k keeper) Confirm(call store.CallID) bool {
	k.confirmations.Add(1)
	return k.Owner(context.Background(), call) == custody.Mine
}

func (k keeper) Owner(_ context.Context, call store.CallID) custody.Ownership {
	k.mu.Lock()
	defer k.mu.Unlock()
	if owner, known := k.owner[call]; known && owner != k.node {
		return custody.Moved
	}
	return custody.Mine
}

func (k keeper) Exists(_ context.Context, call store.CallID) (bool, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.states[call] != nil, nil
}

func (k keeper) State(call store.CallID) []byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.stateReads++
	if slices.Contains(k.hidden, call) {
		return nil
	}
	return k.states[call]
}

// take gives the only checkpointed call to a node, without notifying its owner.
func (p *pair) take(ctx context.Context, by string) store.CallID {
	// A call that has ended is forgotten a moment later.
	p.eventually("one call is kept", func() bool { return len(p.states()) == 1 })
	p.site.mu.Lock()
	var id store.CallID
	for id = range p.site.owner {
	}
	p.site.owner[id] = by
	state := p.site.states[id]
	p.site.mu.Unlock()
	p.nodes[by].engine.TakeOver(ctx, id, state)
	return id
}

// takeAll is take for all calls.
func (p *pair) takeAll(ctx context.Context, by string) []store.CallID {
	states := p.states()
	p.takeThese(ctx, by, states)
	return slices.Collect(maps.Keys(states))
}

func (p *pair) takeThese(ctx context.Context, by string, states map[store.CallID][]byte) {
	p.site.mu.Lock()
	for id := range states {
		p.site.owner[id] = by
	}
	p.site.mu.Unlock()
	for id, state := range states {
		p.nodes[by].engine.TakeOver(ctx, id, state)
	}
}

// states returns the checkpoints of all calls.
func (p *pair) states() map[store.CallID][]byte {
	p.site.mu.Lock()
	defer p.site.mu.Unlock()
	return maps.Clone(p.site.states)
}

// kept returns the only checkpoint. ok is false unless there is exactly one.
func (p *pair) kept() (k checkpoint, ok bool) {
	p.site.mu.Lock()
	defer p.site.mu.Unlock()
	for _, state := range p.site.states {
		p.must(json.Unmarshal(state, &k))
	}
	return k, len(p.site.states) == 1
}

// A call is taken over without its live node's knowledge. That node learns of it from the focus, which seats only the latest node, and
// releases the call silently. The caller keeps one seat and one stay, and can be taken over again.
func TestTakenCallHasOneNode(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	caller := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil && !k.ParticipantState.Muted })
	for _, by := range []string{"b", "a", "b"} {
		p.take(ctx, by)
		other := map[string]string{"a": "b", "b": "a"}[by]
		p.eventually("the node that had it has let go", func() bool { return p.nodes[other].engine.Calls() == 0 })
		p.eventually("one seat", func() bool { return p.in("b") == 1 })
		p.eventually("the stay is known", func() bool {
			k, ok := p.kept()
			return ok && k.Where.Focus == *p.focus.Load() && k.Call.Node.Node == by
		})
		if n := len(p.xdrs()); n != 0 {
			t.Fatalf("%d records of a stay that goes on", n)
		}
	}
	if told := p.nodes["b"].host.Mixers(p.room.ID); len(told) > 0 {
		t.Errorf("%v have no callers, and are still told of the conference", told)
	}
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(caller.Hears(ctx, tone.Caller(1), time.Second))
	p.must(near.Hangup(ctx))
	p.must(caller.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	for _, x := range p.xdrs() {
		if x.Cause != store.CauseHangup || x.Ingress.Node != "b" {
			t.Errorf("%+v", x)
		}
	}
	p.nothingLeft()
	if got := p.nodes["b"].engine.Node.Outcomes.Totals(); got.Moved != 2 {
		t.Errorf("%+v", got)
	}
}

// asked is a billing store that extends reservations on the test's signal, or after a delay.
type asked struct {
	*sqlstore.Store
	answer atomic.Pointer[chan struct{}] // nil: at once
	late   atomic.Bool
	began  atomic.Pointer[func()]
	outage atomic.Bool // the offline credit is used up
}

func (a *asked) ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error {
	if answer := a.answer.Load(); answer != nil {
		select {
		case <-*answer:
		case <-time.After(5 * time.Second): // less than the media timeout
			a.late.Store(true)
		}
	}
	return a.Store.ExtendReservation(ctx, id, total)
}

// The checkpoint has a stay's current reservation, not just the initial one. Otherwise a new owner that cannot query the store would end
// the call.
func TestTheSiteKnowsWhatIsReserved(t *testing.T) {
	t.Parallel()
	policy := billing.DefaultPolicy()
	policy.Share, policy.Margin, policy.Warnings = time.Minute, 59*time.Second, []time.Duration{time.Second}
	p := newPairWith(t, policy, 100*money.Unit, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	caller := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("the second minute is known", func() bool {
		k, ok := p.kept()
		return ok && k.Stay != nil && k.Stay.Reserved >= money.MustParse("0.06")
	})
	p.must(caller.Hangup(ctx))
	p.eventually("it has its record", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
}

// After a failover the caller rejoins before its reservation is extended, which may be slow.
func TestTakenCallDoesNotWaitForMoney(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	caller := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil && !k.ParticipantState.Muted })
	answer := make(chan struct{})
	p.asked.answer.Store(&answer)
	p.take(ctx, "b")
	p.eventually("the conference has it from its new node", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	close(answer)
	p.must(caller.Hangup(ctx))
	p.eventually("it has its record", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
	if p.asked.late.Load() {
		t.Error("the caller was not with the others while the store was asked")
	}
}

// The caller hangs up while its node is busy with a move. It pays until the hangup, not until the node handles it.
func TestStayEndsWhenTheCallerHangsUp(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	dials, busy, free := 0, make(chan bool), make(chan bool)
	p.held = func() {
		dials++
		if dials == 2 {
			busy <- true
			<-free
		}
	}
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	p.leg("a").lose()
	<-busy
	p.must(phone.Hangup(ctx))
	p.learnsOfHangup("a")
	by := time.Now()
	close(free)
	p.eventually("it is settled", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.EndedAt.After(by) {
		t.Errorf("the stay ended at %v, and the caller had hung up by %v", x.EndedAt, by)
	}
	p.nothingLeft()
}

// After a failover, a caller who has not entered the code is prompted again. One who has hung up meanwhile is not called, and its stay is
// settled.
func TestTakenCallerIsAskedAgain(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	phone := baresip.Start(p, baresip.Options{Name: "caller0", Tone: tone.Caller(0)})
	p.must(phone.Call(ctx, testNumber, p.nodes["a"].sip.Addrs()[0].Addr.String()))
	p.eventually("it is kept", func() bool { _, ok := p.kept(); return ok })
	id := p.take(ctx, "b")
	p.nodes["a"].engine.Lost(id, false)
	p.eventually("the node that had it has let go", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	p.must(phone.SendDigits(ctx, testCode+"#"))
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	k, _ := p.kept()
	p.must(phone.Hangup(ctx))
	p.eventually("it is settled", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()

	// A checkpoint of a dead node, whose caller has gone.
	p.site.mu.Lock()
	p.site.owner[k.Call.ID] = "a"
	p.site.states[k.Call.ID], _ = json.Marshal(k)
	p.site.mu.Unlock()
	p.take(ctx, "a")
	p.eventually("it is forgotten", func() bool { _, ok := p.kept(); return !ok })
	if got := p.nodes["a"].engine.Node.Outcomes.Totals(); got.Unreached != 1 || len(p.xdrs()) != 1 {
		t.Errorf("%+v, %d records", got, len(p.xdrs()))
	}
	p.nothingLeft()
}

// A node that is cut off from its site looks for the conference for seconds, in which another node takes the call over.
func TestACutOffNodeSeatsNoCallerWhoHasFailedOver(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var locating, taken call.Latch
	defer taken.Set()
	p.locating = func() { locating.Set(); <-taken.Done() }
	h := p.handset(0, 0)
	h.call(ctx, 0, "a")
	h.sendKeys(testCode + "#")
	<-locating.Done()
	p.unled.Store(true)
	old := p.nodes["a"].engine.Node.Calls.Get(p.take(ctx, "c"))
	p.eventually("its RTP has stopped at the old node", func() bool { quiet, _ := old.Leg.Quiet(); return quiet > time.Second })
	taken.Set()
	<-old.Done()
	if n := p.seated.Load(); n != 0 {
		t.Errorf("the old node has asked for %d seats", n)
	}
	h.hangUp(ctx)
	p.nothingLeft()
}

func TestACutOffNodeSeatsNoCallerBeforeASlowTakeover(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var attempts atomic.Int32
	p.expecting = func() time.Duration { attempts.Add(1); return time.Minute }
	h := p.handset(0, 0)
	h.call(ctx, 0, "a")
	h.sendKeys(testCode + "#")
	p.eventually("the node has held the caller back three times", func() bool { return attempts.Load() >= 3 })
	p.unled.Store(true)
	p.take(ctx, "c")
	p.eventually("the old node has dropped the call", func() bool { return p.nodes["a"].engine.Node.Calls.Len() == 0 })
	if n := p.seated.Load(); n != 0 {
		t.Errorf("the old node has asked for %d seats", n)
	}
	h.hangUp(ctx)
	p.nothingLeft()
}

// After a power failure of a whole site, the callers are long gone. Their stays end when the node died, according to the store.
func TestNobodyKnowsWhenTheCallerLeft(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	k, _ := p.kept()
	k.Dialog.Peer = netip.MustParseAddrPort("127.0.0.1:9") // nobody is there
	k.Dialog.RemoteTarget = "sip:gone@127.0.0.1:9"
	text, err := json.Marshal(k)
	p.must(err)
	p.strangers.Store(true)
	p.nodes["b"].engine.TakeOver(ctx, k.Call.ID, text)
	p.eventually("it is given up", func() bool { return p.nodes["b"].engine.Calls() == 0 })
	dead, err := p.store.OpenStaysOfDeadRuns(ctx, "a", 2)
	if err != nil || len(dead) != 1 || len(p.xdrs()) != 0 {
		t.Errorf("%+v, %v; %d records", dead, err, len(p.xdrs()))
	}
	p.must(phone.Hangup(ctx))
	p.eventually("the node that has it settles it", func() bool { return len(p.xdrs()) == 1 })
}

// The old node may only be cut off. It drops its call if it ever sees that the other one has confirmed.
func TestFailedTakeoverIsReleasedWithoutAConfirmation(t *testing.T) {
	t.Parallel()
	impatient := nodeSetting{node: "b", apply: func(c *Config) { c.Cluster.Replication.Timeout = time.Second }}
	p := newPair(t, 100*money.Unit, impatient)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	silent, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	p.must(err)
	defer silent.Close()
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	k, _ := p.kept()
	k.Dialog.Peer = silent.LocalAddr().(*net.UDPAddr).AddrPort()
	k.Dialog.RemoteTarget = "sip:silent@" + k.Dialog.Peer.String()
	state, err := json.Marshal(k)
	p.must(err)
	p.takeThese(ctx, "b", map[store.CallID][]byte{k.Call.ID: state})
	p.eventually("it is given up", func() bool { return p.nodes["b"].engine.Calls() == 0 })
	if n := p.site.confirmations.Load(); n != 0 || p.nodes["b"].engine.Node.Outcomes.Totals().Unreached != 1 {
		t.Errorf("%d confirmations; %+v", n, p.nodes["b"].engine.Node.Outcomes.Totals())
	}
	p.must(phone.Hangup(ctx))
	p.eventually("no checkpoint is left", func() bool { return len(p.states()) == 0 && p.nodes["a"].engine.Calls() == 0 })
}

// A node without a free port ends a call that it takes over, and notifies the caller.
func TestTakenCallWithoutAPort(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit) // a node with links has their ports at least
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	for port := range testPorts {
		other, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(p.nodes["c"].firstPort) + port})
		p.must(err)
		defer other.Close()
	}
	id := p.take(ctx, "c")
	p.nodes["a"].engine.Lost(id, false)
	_, err := phone.Closed(ctx)
	p.must(err)
	p.eventually("the call is over", func() bool { return p.nodes["c"].engine.Calls() == 0 })
	p.eventually("the node that took it has the last word", func() bool {
		list := p.xdrs() // the first node may have recorded an end earlier
		return len(list) == 1 && (list[0].Cause == store.CauseNodeFailure || list[0].Correction.Cause == store.CauseNodeFailure)
	})
	if got := p.nodes["c"].engine.Node.Outcomes.Totals(); got.Unreached != 1 {
		t.Errorf("%+v", got)
	}
}

// A checkpoint fits the site's size limit.
func TestCheckpointIsSmall(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	p.site.mu.Lock()
	for _, state := range p.site.states {
		t.Logf("%d bytes", len(state))
		if len(state) > registry.MaxDialogState/2 {
			t.Errorf("%d bytes are kept of a call: %s", len(state), state)
		}
	}
	p.site.mu.Unlock()
	p.must(phone.Hangup(ctx))
	p.eventually("it is settled", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
}
