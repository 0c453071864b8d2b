package callflow

import (
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// expectShown takes the next call, compares its caller ID, and ends it.
func (o *office) expectShown(want string) {
	o.Helper()
	a := o.next(o.calls)
	if a.shown != want {
		o.Errorf("%s sees %q, want %q", a.at, a.shown, want)
	}
	o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
	o.nothingLeft()
}

// A user's call to another customer's number is passed on like a call from a carrier, and never shows the called number as the caller.
func TestCallerIDAtAnotherCustomer(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.cat.register(store.SIPUser{AccountID: o.room.AccountID, CallsOut: true})
	o.cat.dials(o.ctx, "+"+theirNumber)
	o.expectShown("+" + testNumber + " via +" + theirNumber) // the account's caller ID

	_, err := o.store.EditAccount(o.ctx, store.Scope{}, o.theirs, store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.AtOnce = 1
	}})
	o.must(err)
	eve := o.eve.register(store.SIPUser{AccountID: o.theirs, Name: "Eve", Number: theirNumber, CallsOut: true})
	number := o.newNumber()
	o.forward(number, o.room.CustomerID, store.ForwardingTo(o.room.AccountID, personNumber[1:]))
	o.must(o.store.CreateCallRule(o.ctx, store.CallRule{ID: store.NewRuleID(), Position: -1, Called: number, Action: store.RuleDigest}))
	eve.dials(o.ctx, "+"+number)
	o.expectShown("Eve " + theirNumber + " via " + number)
}

// The carrier needs a number of the customer in Diversion. If the transferor has none, that is the number which the caller has dialled.
func TestCallerIDOfATransferWithoutANumber(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	number := o.newNumber()
	o.forward(number, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: "sip:cat@test"})
	o.eveCalls(number)
	o.transfer(o.next(o.calls).dialog, personNumber)
	o.expectShown("Eve " + evesNumber[1:] + " via " + number)
}

// A carrier that accepts only the customer's numbers gets one, by whichever way an outside caller is passed on.
func TestPassedOnCallsCanShowTheOwnNumber(t *testing.T) {
	t.Parallel()
	for way, passOn := range map[string]func(o *office) (own string){
		"a forwarded number": func(o *office) string {
			number := o.newNumber()
			o.forward(number, o.room.CustomerID, store.ForwardingTo(o.room.AccountID, personNumber[1:]))
			o.eveCalls(number)
			return number
		},
		"a user's forwarding": func(o *office) string {
			o.forwards("bob", dialplan.ForwardAlways, personNumber)
			o.eveCalls(o.numberOfBob())
			return bobsNumber
		},
		"a mobile": func(o *office) string {
			o.bob.refusal.Store(480)
			o.forwards("bob", dialplan.ForwardMobile, personNumber)
			number := o.numberOfBob()
			var dialling sync.WaitGroup // the mobile never accepts with its key
			dialling.Go(func() { o.eveCalls(number) })
			o.eventually("the mobile answers", func() bool { return len(o.calls) > 0 })
			o.Cleanup(dialling.Wait)
			return bobsNumber
		},
		"a redirect": func(o *office) string {
			o.bob.redirectTo(o.atNode(personNumber))
			o.eveCalls(o.numberOfBob())
			return bobsNumber
		},
		"a transfer": func(o *office) string {
			o.eveCalls(o.numberOfBob())
			o.transfer(o.next(o.atBob).dialog, personNumber)
			return bobsNumber
		},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.carrierSIP.Store(&store.CarrierSIP{Forwarded: store.ForwardedOwn})
			own := passOn(o)
			a := o.next(o.calls)
			asserted := strings.Join(a.header("P-Asserted-Identity"), ",")
			if !strings.HasPrefix(a.shown, own+" via "+own) || !strings.HasPrefix(asserted, "<sip:"+own+"@") {
				t.Errorf("the carrier sees %q and %s, want %s in both", a.shown, asserted, own)
			}
			o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
			o.nothingLeft()
		})
	}
}
