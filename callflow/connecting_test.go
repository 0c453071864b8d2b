package callflow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const secondNumber = "+43123456789"

// connecting has a node connect two handsets. The first one has answered, and the second one rings.
func (p *pair) connecting(ctx context.Context, node string) (first, second *handset) {
	p.Helper()
	first, second = p.handset(0, 0), p.handset(1, 0)
	p.phone.set(first.sip.Addrs()[0].Addr.String())
	p.second.set(second.sip.Addrs()[0].Addr.String())
	accounts, err := p.store.ListAccounts(ctx, store.Scope{}, store.Page{})
	p.must(err)
	_, err = p.nodes[node].engine.Dialer.Connect(ctx, outbound.Connection{Account: accounts[0], First: personNumber, Second: secondNumber, By: "test"})
	p.must(err)
	<-first.rang
	first.lift()
	<-second.rang
	return first, second
}

// paid expects one record of each call, with its amount and cause.
func (p *pair) paid(want map[string]string) {
	p.Helper()
	p.eventually("each call has its final record", func() bool { // a node that has lost a call may write a provisional one
		list := p.xdrs()
		return len(list) == len(want) && !slices.ContainsFunc(list, func(x store.XDR) bool { return x.Provisional && x.Correction.At.IsZero() })
	})
	for _, x := range p.xdrs() {
		if x.Provisional {
			x.Amount, x.Cause = x.Correction.Amount, x.Correction.Cause
		}
		if got := x.Amount.String() + " " + string(x.Cause); got != want["+"+x.Called] || x.Service != store.ServiceOutgoing {
			p.Errorf("%s to %s: %s, want %s", x.Service, x.Called, got, want["+"+x.Called])
		}
	}
	p.nothingLeft()
}

// Two phones talk through the calling node, or through another one. DTMF passes between them, and both calls end together.
func TestConnected(t *testing.T) {
	t.Parallel()
	for _, node := range []string{"a", "b"} { // the conference is at b
		t.Run(node, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			first, second := p.connecting(ctx, node)
			first.hears(425, true) // the other phone rings
			second.lift()
			first.hears(tone.Caller(1), true)
			second.hears(tone.Caller(0), true)
			first.sendKeys("7")
			second.getsKey('7')
			second.sendKeys("1")
			first.getsKey('1')
			if n := p.nodes["a"].engine.Members.RelayedPackets(); n > 0 {
				t.Errorf("%d packets were relayed", n)
			}
			second.hangUp(ctx)
			<-first.ended
			p.paid(map[string]string{personNumber: "0.05 hangup", secondNumber: "0.05 hangup"})
		})
	}
}

// getsKey waits until the handset has received a digit as a telephone-event.
func (h *handset) getsKey(want dtmf.Digit) {
	h.Helper()
	h.eventually("the other telephone gets the key", func() bool {
		d, _, got := h.media.Digit()
		if got && d != want {
			h.Errorf("it gets %c, not %c", d, want)
		}
		return got
	})
}

// Hanging up while the other phone rings cancels that call.
func TestFirstHangsUpWhileTheOtherRings(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, second := p.connecting(ctx, "a")
	first.hears(425, true)
	first.hangUp(ctx)
	p.eventually("it has stopped ringing", func() bool { return second.sip.Stats().Pending == 0 })
	p.paid(map[string]string{personNumber: "0.05 hangup", secondNumber: "0.00 cancelled"})
}

// The node with both calls fails. Another one continues them, with audio.
func TestConnectedCallsAreTakenOver(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, second := p.connecting(ctx, "a")
	second.lift()
	first.hears(tone.Caller(1), true)
	for _, id := range p.takeAll(ctx, "c") {
		p.nodes["a"].engine.Lost(id, false)
	}
	p.eventually("the nodes that had them have let go", func() bool { return p.nodes["a"].engine.Calls()+p.nodes["b"].engine.Calls() == 0 })
	first.hearsAnew(tone.Caller(1))
	second.hearsAnew(tone.Caller(0))
	first.hangUp(ctx)
	<-second.ended
	p.paid(map[string]string{personNumber: "0.05 hangup", secondNumber: "0.05 hangup"})
}

// The nodes release their calls before the new owner has them, and record no charge. The account still pays for them.
func TestConnectedCallsAreDisowned(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, second := p.connecting(ctx, "a")
	second.lift()
	first.hears(tone.Caller(1), true)
	p.eventually("both calls are kept", func() bool { return len(p.states()) == 2 })
	states := p.states()
	for id := range states {
		p.nodes["a"].engine.Lost(id, false)
		p.nodes["b"].engine.Lost(id, false)
	}
	p.eventually("both have a record that costs nothing", func() bool {
		list := p.xdrs()
		return len(list) == 2 && list[0].Provisional && list[1].Provisional && list[0].Amount+list[1].Amount == 0
	})
	p.takeThese(ctx, "c", states)
	first.hearsAnew(tone.Caller(1))
	second.hearsAnew(tone.Caller(0))
	first.hangUp(ctx)
	<-second.ended
	p.eventually("the account has paid for both", func() bool {
		accounts, err := p.store.ListAccounts(ctx, store.Scope{}, store.Page{})
		p.must(err)
		return accounts[0].Balance == 100*money.Unit-money.MustParse("0.10") && accounts[0].Reserved == 0
	})
	p.nothingLeft()
}

// The first phone that an account has called transfers the second, which hears a ringback and talks to a third. The second party may not
// transfer, because the account would pay.
func TestOneOfTwoIsTransferred(t *testing.T) {
	t.Parallel()
	for _, node := range []string{"a", "b"} { // the conference is at b
		t.Run(node, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var phones []*baresip.Phone
			for n, number := range []string{personNumber, secondNumber, personNumber} {
				phones = append(phones, baresip.Start(t, baresip.Options{Name: number[1:], Tone: tone.Caller(n), Answers: true}))
			}
			first, second, third := phones[0], phones[1], phones[2]
			p.phone.set(first.Address())
			p.second.set(second.Address())
			accounts, err := p.store.ListAccounts(ctx, store.Scope{}, store.Page{})
			p.must(err)
			_, err = p.nodes[node].engine.Dialer.Connect(ctx, outbound.Connection{Account: accounts[0], First: personNumber, Second: secondNumber, By: "test"})
			p.must(err)
			p.must(first.Hears(ctx, tone.Caller(1), time.Second))
			for from, to := range map[*baresip.Phone]*baresip.Phone{first: second, second: first} {
				p.must(from.SendDigits(ctx, "771")) // as telephone events
				for _, want := range []string{"7", "7", "1"} {
					key, err := to.Await(ctx, baresip.KeyDown)
					p.must(err)
					if key.Param != want {
						t.Errorf("the key %q, want %q", key.Param, want)
					}
				}
			}
			p.phone.set(third.Address())
			p.must(first.Transfer(ctx, "sip:"+personNumber+"@example.com"))
			_, err = first.Closed(ctx)
			p.must(err)
			p.must(second.Hears(ctx, tone.Caller(2), time.Second))
			p.must(third.Hears(ctx, tone.Caller(1), time.Second))
			p.must(second.Transfer(ctx, "sip:"+personNumber+"@example.com"))
			_, err = second.Await(ctx, baresip.TransferFailed) // and it hangs up
			p.must(err)
			p.eventually("each call has its record", func() bool { return len(p.xdrs()) == 3 })
			p.nothingLeft()
		})
	}
}

// A node may fail after any checkpoint.
func TestEveryCheckpointOfAnAnsweredCallHasItsStart(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.site.mu.Lock()
	p.site.kept = func(state []byte) {
		k, err := call.ReadCheckpoint(state)
		if err != nil {
			t.Error(err)
		} else if k.Ringing == nil && k.Stay != nil && !k.Call.AnsweredAt.IsZero() && k.Stay.Participant.JoinedAt.After(time.Now()) {
			t.Errorf("the call was answered at %v, and its stay begins at %v", k.Call.AnsweredAt, k.Stay.Participant.JoinedAt)
		}
	}
	p.site.mu.Unlock()
	first, second := p.connecting(t.Context(), "a")
	second.lift()
	first.hears(tone.Caller(1), true)
	first.hangUp(t.Context())
	<-second.ended
	p.nothingLeft()
}
