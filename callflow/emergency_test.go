package callflow

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/callflow/emergency"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

// routeEmergencies makes a line the carrier of emergency calls.
func (f *firm) routeEmergencies(service *firmLine) {
	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "sos", Address: service.sip.Addrs()[0].Addr.String(), Transport: "udp"}
	f.must(f.store.PutCarrier(f.ctx, carrier))
	f.must(f.store.CreateRoute(f.ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Weight: 1, Kind: store.RouteEmergency}))
	f.eventually("the node has the route", func() bool { return f.nodes["a"].routes.HasEmergencyRoute(f.ctx) })
}

// frontDesk is an emergency.Desk that records what it is told.
type frontDesk struct {
	notices chan events.Emergency
	callers chan emergency.Caller
}

func (d frontDesk) Notify(_ context.Context, _ store.SIPUser, e events.Emergency) { d.notices <- e }
func (d frontDesk) Remember(c emergency.Caller)                                   { d.callers <- c }
func (frontDesk) Expects(string) bool                                             { return false }
func (frontDesk) CallerAt(context.Context, string) (store.SIPUser, store.CustomerID) {
	return store.SIPUser{}, ""
}

func TestOnlyACallToACarrierOpensTheCallbackWindow(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	desk, service := frontDesk{make(chan events.Emergency, 8), make(chan emergency.Caller, 8)}, f.line("")
	f.nodes["a"].engine.Emergency.Desk = desk
	for name, number := range map[string]string{"ann": catsNumber, "bob": receptionNumber} {
		u, err := f.store.SIPUser(f.ctx, "test", name)
		f.must(err)
		u.Number = number
		f.must(f.store.PutSIPUser(f.ctx, u))
	}
	f.routeEmergencies(service)

	ann := f.line("ann")
	offer, err := ann.LocalOffer()
	f.must(err)
	r := signaling.DialRequest{
		Target: "sip:112@" + f.nodes["a"].sip.Addrs()[0].Addr.String(), From: signaling.Party{User: "ann"},
		Credentials: &signaling.Credentials{Username: "ann", Password: firmPassword},
	}
	unusable := regexp.MustCompile(`RTP/AVP.*`).ReplaceAll(offer, []byte("RTP/AVP 99\r"))
	for _, c := range []struct {
		offer        []byte
		hops, status int
	}{{unusable, 70, 488}, {offer, 1, 483}} {
		r.Offer, r.MaxForwards = c.offer, c.hops
		_, _, err := ann.sip.Dial(f.ctx, r, ann.handset)
		refused, is := errors.AsType[*signaling.StatusError](err)
		if !is || refused.Status != c.status || !strings.Contains(refused.Warning, "Use another phone") {
			t.Fatalf("the call ends with %#v, want %d and a warning to use another phone", err, c.status)
		}
		for _, want := range []bool{false, true} {
			if e := receive(f, desk.notices, "the front desk is told"); e.Refused != want {
				t.Errorf("after a %d the notice is %+v, want refused: %t", c.status, e, want)
			}
		}
	}

	bob := f.line("bob")
	answered := bob.dial("112")
	service.awaitRing()
	if c := receive(f, desk.callers, "the window opens while the service rings"); c.Number != receptionNumber {
		t.Errorf("the first callback window is that of %+v, want bob's", c)
	}
	service.lift()
	f.must(<-answered)
	bob.hangsUpOn(service)
	if e := receive(f, desk.notices, "the front desk is told"); e.Refused || len(desk.notices) > 0 {
		t.Errorf("the answered call has the notice %+v and %d more, want one that is not refused", e, len(desk.notices))
	}
}

func TestEmergencyCallPassesAFullIntakeQueue(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	engine, bob, service := f.nodes["a"].engine, f.line("bob"), f.line("")
	f.routeEmergencies(service)

	var crowd sync.WaitGroup
	defer crowd.Wait()
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	f.busy.Store(true)
	queue := engine.admission.Intake
	for range 1000 {
		crowd.Go(func() { queue.Admit(ctx, func() string { return string(f.room.CustomerID) }) })
	}
	f.eventually("the queue overflows", func() bool { return queue.Stats().Refused > 0 })

	answered := bob.dial("112")
	service.awaitRing()
	service.lift()
	f.must(<-answered)
	bob.talksTo(service)
}
