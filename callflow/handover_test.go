package callflow

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// The other party would pay until the offer has timed out.
func TestAHangupEndsAHandover(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	caller, bob := f.line(""), f.line("bob")
	caller.calls(bob)
	offered, ended := make(chan struct{}, 1), make(chan error, 1)
	f.site.offer.Store(new(func(ctx context.Context) error {
		offered <- struct{}{}
		<-ctx.Done()
		ended <- ctx.Err()
		return custody.ErrNotReached
	}))
	c := f.findCall("a", func(c *call.Call) bool { return !c.Outgoing() })
	c.Do(c.Failover.Shed)
	receive(f, offered, "the offer")
	c.Do(c.Failover.Shed) // it is ahead of the BYE
	caller.hangsUpOn(bob)
	if err := receive(f, ended, "the end of the offer"); !errors.Is(err, context.Canceled) || len(offered) > 0 {
		t.Errorf("the offer has ended with %v, and %d have followed", err, len(offered))
	}
}

// offerCaller begins to hand the caller of a two-party call over from a to b. The takeover begins when proceed is closed.
func (f *firm) offerCaller() (proceed chan<- struct{}) {
	c := f.findCall("a", func(c *call.Call) bool { return !c.Outgoing() })
	offered, begin := make(chan struct{}, 1), make(chan struct{})
	f.site.offer.Store(new(func(context.Context) error {
		offered <- struct{}{}
		<-begin
		f.takeThese(f.ctx, "b", map[store.CallID][]byte{c.Row.ID: f.states()[c.Row.ID]})
		return nil
	}))
	c.Do(c.Failover.Shed)
	receive(f, offered, "the offer")
	return begin
}

// awaitRelease expects that a party is released before its bridge gives the other one up, which takes 45 s.
func (l *firmLine) awaitRelease() {
	l.Helper()
	began := time.Now()
	l.awaitBye()
	if waited := time.Since(began); waited > 40*time.Second {
		l.Errorf("the caller has waited %v for the other party", waited)
	}
	l.nothingLeft()
}

// The release reaches the old node while the offer holds the call's turn. The focus cannot be asked for it.
func TestTheOtherPartyHangsUpDuringAHandover(t *testing.T) {
	t.Parallel()
	f := newFirm(t, nodeSetting{node: "b", apply: func(c *Config) { c.Cluster.HangupsSupported = func() bool { return false } }})
	caller, bob := f.line(""), f.line("bob")
	caller.calls(bob)
	proceed := f.offerCaller()
	bob.hangUp(f.ctx)
	f.eventually("bob's call has ended", func() bool { return len(f.states()) == 1 })
	close(proceed)
	caller.awaitRelease()
}

// The old node serves the call during a slow handover, so it is charged until the hang-up, which the new node learns from the focus.
func TestAHangUpDuringASlowHandoverEndsTheCharge(t *testing.T) {
	t.Parallel()
	t.Run("at its beginning", func(t *testing.T) { hangUpInSlowHandover(t, 0) })
	t.Run("at its end", func(t *testing.T) { hangUpInSlowHandover(t, ending.MinOutage) })
}

func hangUpInSlowHandover(t *testing.T, after time.Duration) {
	t.Parallel()
	f := newFirm(t)
	caller, bob := f.line(""), f.line("bob")
	caller.connect(bob, true) // a call whose answer is not acknowledged yet gets no credit
	proceed := f.offerCaller()
	offered := time.Now()
	f.lastHeard.Store(&offered)
	f.eventually("bob's time has come", func() bool { return time.Since(offered) > after })
	earliest := time.Now()
	bob.hangUp(f.ctx)
	f.eventually("bob's call has ended", func() bool { return len(f.states()) == 1 })
	latest := time.Now()
	f.eventually("an outage would count by now", func() bool { return time.Since(offered) > ending.MinOutage })
	caller.set(func() { // it answers the re-INVITE afterwards
		close(proceed)
		f.hasCalls("b", 1)
		f.lastHeard.Store(nil)
	})
	caller.awaitRelease()
	x := f.recordAt("b")
	if x.Cause != store.CauseHangup || x.EndedAt.Before(earliest.Truncate(time.Millisecond)) || x.EndedAt.After(latest.Add(time.Second)) {
		t.Errorf("the hang-up was between %v and %v: %+v", earliest, latest, x)
	}
}

// The BYE reaches the new node before the response to its re-INVITE.
func TestACallerHangsUpAtItsNewNode(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	caller, bob := f.line(""), f.line("bob")
	caller.connect(bob, true)
	id := f.findCall("a", func(c *call.Call) bool { return !c.Outgoing() }).Row.ID
	proceed := f.offerCaller()
	caller.set(func() {
		close(proceed)
		var d *signaling.Dialog
		f.eventually("the new node has the dialog", func() bool {
			if c := f.nodes["b"].engine.Node.Calls.Get(id); c != nil {
				d = c.Leg.Dialog()
			}
			return d != nil
		})
		f.sendBye(d.State(), "b")
		receive(f, d.Done(), "the BYE arrives")
	})
	if end := receive(f, bob.ended, "bob is released"); !strings.Contains(end.Reason, string(store.CauseHangup)) {
		t.Errorf("bob is released with %s", end.Reason)
	}
	f.nothingLeft()
	if x := f.recordAt("b"); x.Cause != store.CauseHangup || x.Provisional {
		t.Errorf("%+v", x)
	}
}

// sendBye sends a node the BYE of the peer of one of its dialogs.
func (p *pair) sendBye(d signaling.DialogState, node string) {
	conn, err := net.Dial("udp", p.nodes[node].sip.Addrs()[0].Addr.String())
	p.must(err)
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "BYE sip:%s SIP/2.0\r\nVia: SIP/2.0/UDP %s;branch=z9hG4bKbye\r\nMax-Forwards: 70\r\n"+
		"From: <sip:a@test>;tag=%s\r\nTo: <sip:b@test>;tag=%s\r\nCall-ID: %s\r\nCSeq: %d BYE\r\nContent-Length: 0\r\n\r\n",
		conn.RemoteAddr(), conn.LocalAddr(), d.RemoteTag, d.LocalTag, d.CallID, d.RemoteCSeq+1)
	p.must(err)
}

// recordAt waits for a usage record of a node.
func (p *pair) recordAt(node string) (x store.XDR) {
	p.Helper()
	p.eventually("node "+node+" has written a record", func() bool {
		all := p.xdrs()
		i := slices.IndexFunc(all, func(x store.XDR) bool { return x.Ingress.Node == node })
		if i >= 0 {
			x = all[i]
		}
		return i >= 0
	})
	return x
}

// handOverAndHangUp moves the only call from a to c, where it is resumed. Its BYE arrives at a, whose offer then ends with result.
func (p *pair) handOverAndHangUp(result func(store.CallID) error) {
	p.Helper()
	caller := p.handset(0, 0)
	caller.call(p.Context(), 0, "a")
	caller.press(testCode + "#")
	p.eventually("the checkpoint has the stay", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	offered, ended := make(chan struct{}), make(chan error, 1)
	defer close(ended)
	p.site.offer.Store(new(func(context.Context) error {
		close(offered)
		return <-ended
	}))
	c := p.findCall("a", func(*call.Call) bool { return true })
	c.Do(c.Failover.Shed)
	<-offered
	p.takeAll(p.Context(), "c")
	p.entered("c", 1)
	d := c.Leg.Dialog().State()
	p.nodes["a"].sip.Strays.Serve(signaling.StrayRequest{Method: "BYE", CallID: d.CallID, LocalTag: d.LocalTag, RemoteTag: d.RemoteTag})
	ended <- result(c.Row.ID)
}

// The endpoint has accepted the new node, but its BYE goes to the old one, which has not let the call go yet.
func TestAByeAtTheOldNodeEndsACallThatHasMoved(t *testing.T) {
	t.Parallel()
	var p *pair
	p = newPair(t, 100*money.Unit, nodeSetting{node: "a", applySIP: func(c *signaling.Config) {
		c.Elsewhere = func(_ context.Context, r signaling.StrayRequest) bool { return p.nodes["c"].sip.Strays.Serve(r) }
	}})
	p.handOverAndHangUp(func(store.CallID) error { return nil })
	p.nothingLeft()
	p.eventually("the call has its record", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Cause != store.CauseHangup || x.Provisional || x.Ingress.Node != "c" {
		t.Errorf("%+v", x)
	}
}

// The new node has claimed the stay, and loses it without a charge. The old one ends the call before it hears from the site again.
func TestACallThatEndsJustAfterItIsTakenBackIsCharged(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.handOverAndHangUp(func(id store.CallID) error {
		p.site.mu.Lock()
		p.site.owner[id] = "a"
		p.site.mu.Unlock()
		p.nodes["c"].engine.Lost(id, false)
		p.eventually("the new node has written its free record", func() bool { return len(p.xdrs()) == 1 })
		return custody.ErrTakenBack
	})
	p.eventually("the old node has corrected it", func() bool { return p.xdrs()[0].Correction.Cause == store.CauseHangup })
	if x := p.xdrs()[0]; x.Amount != 0 || x.Correction.Amount == 0 {
		t.Errorf("%+v", x)
	}
}
