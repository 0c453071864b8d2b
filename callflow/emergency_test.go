package callflow

import (
	"context"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func TestEmergencyCallPassesAFullIntakeQueue(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	engine, bob, service := f.nodes["a"].engine, f.line("bob"), f.line("")
	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "sos", Address: service.sip.Addrs()[0].Addr.String(), Transport: "udp"}
	f.must(f.store.PutCarrier(f.ctx, carrier))
	f.must(f.store.CreateRoute(f.ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Weight: 1, Kind: store.RouteEmergency}))
	f.eventually("the node has the route", func() bool { return f.nodes["a"].routes.HasEmergencyRoute(f.ctx) })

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
