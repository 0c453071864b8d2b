package callflow

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// A call that the API makes to a SIP address is free, and still needs an account in order, counts as one of its calls at once,
// and has a record.
func TestSIPCallsObeyTheAccount(t *testing.T) {
	t.Parallel()
	p := newPair(t, 0)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	app := p.scripted(store.Program{Script: `hooks: {/: [{verb: pause, length: 100}]}`, Trusted: []string{"127.0.0.1"}})
	h := p.handset(0, 0)
	call := func(e store.AccountEdit) error {
		desk := verb.Target{Type: "sip", SIPURI: h.uri("desk")}
		order := control.CallRequest{Account: p.editAccount(e), Application: app.ID, To: desk, By: "test"}
		_, err := p.nodes["a"].control.Board().Make(ctx, order)
		return err
	}
	if err := call(store.AccountEdit{Blocked: new(true)}); !errors.Is(err, billing.ErrBlocked) {
		t.Fatalf("a blocked account: %v", err)
	}
	p.must(call(store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) { a.Calls.AtOnce = 1 }}))
	<-h.rang
	h.lift()
	if err := call(store.AccountEdit{}); !errors.Is(err, store.ErrCallsAtOnce) {
		t.Fatalf("a second call: %v", err)
	}
	h.hangUp(ctx)
	if x := p.outgoing(1)[0]; x.Called != h.uri("desk") || x.Amount != 0 || x.Cause != store.CauseHangup {
		t.Errorf("%+v", x)
	}
	p.nothingLeft()
}

// A phone that a running call dials has a record too. It counts toward the node's limit for the account, but not toward the concurrent
// calls.
func TestDialledSIPCallsAreBounded(t *testing.T) {
	t.Parallel()
	p := newPair(t, 0)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.editAccount(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.AtOnce = 0 }})
	desk, first, second := p.handset(0, 0), p.handset(1, 0), p.handset(2, 0)
	p.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: sip, sipUri: "` + desk.uri("desk") + `"}]}]}`,
		Trusted: []string{"127.0.0.1"}})
	pool := p.nodes["a"].engine.Dialer.SIPCalls
	release, err := pool.Take(p.room.AccountID, outbound.MaxSIPCalls-1)
	p.must(err)
	p.must(first.callAs(ctx, "first", scriptNumber, first))
	<-desk.rang
	desk.lift()
	p.must(second.callAs(ctx, "second", scriptNumber, second))
	<-second.ended
	if x := p.outgoing(2)[0]; x.Cause != store.CauseLimit {
		t.Errorf("the call beyond the limit: %+v", x)
	}
	desk.hangUp(ctx)
	<-first.ended
	if made := p.outgoing(4); len(made) != 2 {
		t.Errorf("%+v", made)
	}
	p.nothingLeft()
	release()
	if pool.Used() != 0 {
		t.Errorf("%d calls are still counted", pool.Used())
	}
}

// A number at a carrier is not called as a SIP address, directly or after a redirect. One at the customer's PBX is.
func TestNumbersAtCarriersAreNoSIPTargets(t *testing.T) {
	t.Parallel()
	p := newPair(t, 0)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	app := p.scripted(store.Program{Script: `hooks: {/: [{verb: pause, length: 100}]}`, Trusted: []string{"127.0.0.1"}})
	carrier, pbx := p.handset(0, 0), p.handset(1, 0)
	pbx.redirect(carrier.uri(personNumber))
	p.must(p.store.PutCarrier(ctx, store.Carrier{ID: store.NewCarrierID(), Name: "carrier", Transport: "udp",
		Address: carrier.sip.Addrs()[0].Addr.String()}))
	call := func(h *handset) error {
		to := verb.Target{Type: "sip", SIPURI: h.uri(personNumber)}
		_, err := p.nodes["a"].control.Make(ctx, control.CallRequest{Account: p.editAccount(store.AccountEdit{}), Application: app.ID, To: to},
			func() (control.Outcome, error) { return control.Outcome{}, nil })
		return err
	}
	if err := call(carrier); !errors.Is(err, dialplan.ErrNumberAtCarrier) || !errors.Is(err, store.ErrInvalid) {
		t.Fatalf("a number at the carrier: %v", err)
	}
	p.must(call(pbx))
	p.eventually("the redirect is refused", func() bool { return p.traced("a telephone number at a carrier") })
	p.nothingLeft()
	if len(carrier.rang) > 0 {
		t.Error("the carrier was called")
	}
}

// SIP targets and forwarding targets are not shown a foreign access number that a caller only claims.
func TestClaimedNumbersAreNotPassedOn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from, called, want string
		claimed            bool
	}{
		"dialled, asserted":         {from: testNumber, called: scriptNumber, want: testNumber},
		"dialled, claimed":          {from: testNumber, called: scriptNumber, want: scriptNumber, claimed: true},
		"forwarded, claimed":        {from: testNumber, called: accountNumber, want: accountNumber, claimed: true},
		"forwarded, outside number": {from: personNumber, called: accountNumber, want: personNumber, claimed: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, caller, desk := forwarding(t, nil, false)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: sip, sipUri: "` + desk.uri("desk") + `"}]}]}`,
				Trusted: []string{"127.0.0.1"}})
			if c.claimed {
				p.trustEverybody()
			}
			answered := make(chan error, 1)
			go func() { answered <- caller.callAs(ctx, c.from, c.called, caller) }()
			<-desk.rang
			desk.lift()
			p.must(<-answered)
			if desk.caller != c.want {
				t.Errorf("the call is from %q, want %q", desk.caller, c.want)
			}
		})
	}
}
