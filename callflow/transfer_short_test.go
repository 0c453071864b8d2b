package callflow

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// transfer has a party of the only call transfer it, and returns the final status.
func (o *office) transfer(party *signaling.Dialog, to string) (status int) {
	o.Helper()
	o.eventually("both talk", func() bool { return o.in("b") == 2 })
	statuses, err := party.Refer(o.ctx, signaling.Contact{URI: o.atNode(to)})
	o.must(err)
	for status < 200 {
		select {
		case status = <-statuses:
		case <-o.ctx.Done():
			o.Fatal("the transfer has no final status")
		}
	}
	return status
}

// A callee may transfer a call to a short number if it may dial that number.
func TestACalleeTransfersToAShortNumber(t *testing.T) {
	t.Parallel()
	const short = "116117"
	o := newOffice(t)
	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "short", Address: o.phone.get(), Transport: "udp"}
	o.must(o.store.PutCarrier(o.ctx, carrier))
	o.must(o.store.CreateRoute(o.ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Weight: 1, Kind: store.RouteShort, Prefix: short}))
	o.must(o.store.PutRate(o.ctx, store.Rate{
		TariffID: o.account(o.room.AccountID).TariffID, Service: store.ServiceShort, Price: store.Price{First: time.Minute, Next: time.Minute},
	}))

	caller, _ := o.bob.dials(o.ctx, "cat")
	if status := o.transfer(o.next(o.calls).dialog, short); status != 403 {
		t.Errorf("the transfer of a user who may not call out ends with %d, want 403", status)
	}
	o.must(caller.Hangup(o.ctx, signaling.Reason{}))
	o.nothingLeft()

	o.eveCalls(bobsNumber)
	if status := o.transfer(o.next(o.atBob).dialog, short); status != 200 {
		t.Fatalf("the transfer ends with %d, want 200", status)
	}
	o.expectShown("Eve " + evesNumber[1:] + " via " + bobsNumber)
}
