package callflow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const personNumber = "+4989123456"

// invited has a node call a handset, which rings.
func (p *pair) invited(ctx context.Context, node string) *handset {
	p.Helper()
	return p.invite(ctx, node, p.handset(0, 0))
}

func (p *pair) invite(ctx context.Context, node string, h *handset) *handset {
	p.Helper()
	p.phone.set(h.sip.Addrs()[0].Addr.String())
	_, err := p.nodes[node].engine.Dialer.Invite(ctx, outbound.Invitation{Room: conference.Spec{Room: p.room}, To: dialplan.Number(personNumber), By: "test"})
	p.must(err)
	<-h.rang
	return h
}

// comesIn waits until the called person is in the conference at another node.
func (p *pair) comesIn(ctx context.Context) {
	p.Helper()
	p.eventually("the person is in", func() bool {
		calls, _, err := p.store.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		for _, c := range calls {
			_, steps, err := p.store.Call(ctx, store.Scope{}, c.ID)
			p.must(err)
			if slices.ContainsFunc(steps, func(s store.CallStep) bool { return s.Step == "forward" && s.Outcome == call.OK }) {
				return true
			}
		}
		return false
	})
}

// pays expects one record for the stay in the conference and one for the call, of a minute each.
func (p *pair) pays(cause store.ReleaseCause) {
	p.Helper()
	p.eventually("the stay and the call have their records", func() bool { return len(p.xdrs()) == 2 })
	for _, x := range p.xdrs() {
		want := map[store.Service]string{store.ServiceConferencing: "0.03", store.ServiceOutgoing: "0.05"}[x.Service]
		if x.Amount.String() != want || x.Cause != cause {
			p.Errorf("%s: %s, %s", x.Service, x.Amount, x.Cause)
		}
	}
}

// The calling node fails during the introduction, or after the callee has joined. Another node continues, with one call and one stay.
func TestCalledPersonIsTakenOver(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	ear := p.ear()
	h := p.invite(ctx, "a", p.handset(0, ear.port))
	h.lift()
	ear.hearsSaid(promptSound(t, prompt.AcceptCall))
	p.nodes["a"].engine.Lost(p.take(ctx, "b"), false)
	p.eventually("the node that had it has let go", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	heard := h.newest(time.Hour).Duration()
	h.hearsWords(heard)
	if p.in("b") != 0 {
		t.Error("who has not confirmed is in the conference")
	}
	near := p.dial(ctx, 1, "c", baresip.Options{})
	p.confirms("b")
	p.eventually("both are in", func() bool { return p.in("b") == 2 })
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	h.hears(tone.Caller(1), true)
	p.must(near.Hangup(ctx))
	p.eventually("the other has gone", func() bool {
		return slices.ContainsFunc(p.xdrs(), func(x store.XDR) bool { return x.Caller == "caller1" })
	})
	p.nodes["b"].engine.Lost(p.take(ctx, "a"), false)
	p.eventually("the node that had it has let go", func() bool { return p.nodes["b"].engine.Calls() == 0 })
	p.eventually("it is still in", func() bool { return p.in("b") == 1 })
	h.hangUp(ctx)
	p.eventually("all have their records", func() bool { return len(p.xdrs()) == 3 })
	p.nothingLeft()
}

// A stopping node cancels a ringing call, and nothing is charged.
func TestNodeStopsWhileAPhoneRings(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.invited(ctx, "a")
	p.nodes["a"].engine.ReleaseAll()
	p.eventually("it has stopped ringing", func() bool { return p.nodes["a"].engine.Calls() == 0 && h.sip.Stats().Pending == 0 })
	p.eventually("it has a record", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Amount != 0 || x.Service != store.ServiceOutgoing {
		t.Errorf("%+v", x)
	}
	p.nothingLeft()
}

// A callee whose focus is another node costs one call and one stay.
func TestCalledPersonTalksByAnotherNode(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.invited(ctx, "a")
	h.lift()
	p.confirms("a")
	p.comesIn(ctx)
	h.hangUp(ctx)
	p.pays(store.CauseHangup)
	p.nothingLeft()
}

// If no carrier takes a call, a node of another site places it, with the same trace and one stay. The requester gets the outcome.
func TestAnotherSiteCalls(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.dead.set(loopback.Address(loopback.Ports(t, 1))) // nobody answers there
	h := p.invited(ctx, "a")
	h.lift()
	p.confirms("c")
	p.comesIn(ctx)
	if n := p.nodes["a"].engine.Calls(); n != 0 {
		t.Errorf("node a has %d calls", n)
	}
	h.hangUp(ctx)
	p.pays(store.CauseHangup)

	p.phone.set(sipp.Answer(t, sipp.Answerer{Status: 486}).Address())
	told := make(chan store.ReleaseCause, 1)
	id, err := p.nodes["a"].engine.Dialer.Invite(ctx, outbound.Invitation{Room: conference.Spec{Room: p.room}, To: dialplan.Number(personNumber), By: "test", OnOutcome: func(e store.Ending) { told <- e.Cause }})
	p.must(err)
	if cause := <-told; cause != store.CauseBusy {
		t.Errorf("told: %q", cause)
	}
	p.eventually("the call has its trace", func() bool {
		c, steps, err := p.store.Call(ctx, store.Scope{}, id)
		return err == nil && c.Cause == store.CauseBusy && c.Node.Node == "c" && len(steps) == 5 // invitation, reroute, carrier, end, SIP messages
	})
	p.eventually("it has one record, too", func() bool { return len(p.xdrs()) == 3 })
	p.nothingLeft()
}

// The other site's response is lost. It places the call, which is charged once.
func TestAnotherSiteCallsUnheard(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.dead.set(loopback.Address(loopback.Ports(t, 1))) // nobody answers there
	p.mute.Store(true)
	h := p.invited(ctx, "a")
	p.eventually("the node that asked has let go", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	h.lift()
	p.confirms("c")
	p.comesIn(ctx)
	h.hangUp(ctx)
	p.eventually("the call and the stay have their records", func() bool { return len(p.xdrs()) == 2 })
	a, err := p.store.Account(ctx, store.Scope{}, p.room.AccountID)
	p.must(err)
	if a.Balance != money.MustParse("99.92") || a.Reserved != 0 {
		t.Errorf("the balance is %s, reserved are %s", a.Balance, a.Reserved)
	}
	p.nothingLeft()
}

// cancellations passes them on to the nodes of a pair.
type cancellations struct {
	Registrars
	pair *pair
}

func (*cancellations) Edge() (store.Place, bool) { return store.Place{}, false }

func (c *cancellations) Unring(_ context.Context, node store.Place, id store.CallID, why signaling.Reason) error {
	c.pair.nodes[node.Node].engine.Dialer.Unring(id, why)
	return nil
}

func TestCancellationReachesASiteWhoseResponseWasLost(t *testing.T) {
	t.Parallel()
	others := &cancellations{}
	p := newPair(t, 100*money.Unit, nodeSetting{node: "a", apply: func(c *Config) { c.Cluster.Registrars = others }})
	others.pair = p
	p.dead.set(loopback.Address(loopback.Ports(t, 1))) // nobody answers there
	p.mute.Store(true)
	h, over := p.handset(0, 0), make(chan struct{})
	p.phone.set(h.sip.Addrs()[0].Addr.String())
	in := outbound.Invitation{Room: conference.Spec{Room: p.room}, To: dialplan.Number(personNumber), By: "test", Over: over}
	in.Waiting.RingTime = 5 * time.Minute
	_, err := p.nodes["a"].engine.Dialer.Invite(t.Context(), in)
	p.must(err)
	<-h.rang
	p.eventually("the node that asked has let go", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	close(over)
	p.nothingLeft()
}

// overtaken has the cancellation of a rerouted call arrive before its request.
type overtaken struct {
	Foci
	pair *pair
}

func (o *overtaken) Reroute(ctx context.Context, node store.Place, r outbound.Reroute) error {
	o.pair.nodes[node.Node].engine.Dialer.Unring(r.Call.ID, signaling.Reason{})
	return o.Foci.Reroute(ctx, node, r)
}

func TestCancellationOvertakesTheRequestToAnotherSite(t *testing.T) {
	t.Parallel()
	link := &overtaken{}
	p := newPair(t, 100*money.Unit, nodeSetting{node: "a", apply: func(c *Config) { link.Foci, c.Cluster.Foci = c.Cluster.Foci, link }})
	link.pair = p
	p.dead.set(loopback.Address(loopback.Ports(t, 1))) // nobody answers there
	h := p.handset(0, 0)
	p.phone.set(h.sip.Addrs()[0].Addr.String())
	in := outbound.Invitation{Room: conference.Spec{Room: p.room}, To: dialplan.Number(personNumber), By: "test"}
	in.Waiting.RingTime = 5 * time.Minute
	id, err := p.nodes["a"].engine.Dialer.Invite(t.Context(), in)
	p.must(err)
	p.eventually("the other site has cancelled the call", func() bool {
		c, _, err := p.store.Call(t.Context(), store.Scope{}, id)
		return err == nil && c.Cause == store.CauseCancelled && c.Node.Node == "c"
	})
	p.eventually("nothing is charged or reserved", func() bool {
		a, err := p.store.Account(t.Context(), store.Scope{}, p.room.AccountID)
		return err == nil && a.Balance == 100*money.Unit && a.Reserved == 0
	})
	p.nothingLeft()
	select {
	case <-h.rang:
		t.Error("the phone has rung")
	default:
	}
}

// confirms sends the callee's digit to join, by SIP INFO.
func (p *pair) confirms(node string) { p.called(node, "1") }

// called sends digits from the callee of a node.
func (p *pair) called(node, keys string) {
	p.Helper()
	c := p.findCall(node, (*call.Call).Outgoing)
	for _, key := range []byte(keys) {
		c.Leg.Press(key)
	}
}
