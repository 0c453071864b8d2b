package callflow

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The app loses two sockets before an INVITE reaches it. It needs only one push.
func TestAWokenAppIsCalledWhereItRegistersLast(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	node := o.nodes["b"].engine
	var pushes atomic.Int32
	gateways := &push.Gateways{
		Clock: node.Node.Clock, Logger: node.Node.Logger,
		List: func(context.Context) ([]store.PushGateway, error) { return []store.PushGateway{{Provider: "fcm"}}, nil },
		Post: func(context.Context, store.PushGateway, store.EventType, any) (int, error) {
			pushes.Add(1)
			return 200, nil
		},
	}
	gateways.Load(o.ctx)
	node.Dialer.Waker = push.NewWaker(push.Config{Gateways: gateways, Registrar: node.Registrar, Users: node.Directory, Clock: node.Node.Clock})
	o.run(node.Dialer.Waker.Run)

	app := node.Registrar.Bindings.Of("cat", time.Now())[0]
	working := app.Flow.Remote
	app.Push = &signaling.Push{Provider: "fcm", Token: "cat"}
	registersAt := func(at netip.AddrPort) {
		app.Flow.Remote, app.Changed = at, time.Now()
		node.Registrar.Bindings.Learn([]registrar.Binding{app}, time.Now())
	}
	// registersInVain returns a function that waits for the INVITE, and returns its Call-ID.
	registersInVain := func() (invited func() string) {
		socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		o.must(err)
		t.Cleanup(func() { _ = socket.Close() })
		registersAt(socket.LocalAddr().(*net.UDPAddr).AddrPort())
		return func() string {
			datagram := make([]byte, 4096)
			o.must(socket.SetReadDeadline(time.Now().Add(30 * time.Second)))
			n, err := socket.Read(datagram)
			o.must(err)
			_, rest, _ := strings.Cut(string(datagram[:n]), "Call-ID: ")
			id, _, _ := strings.Cut(rest, "\r\n")
			return id
		}
	}

	invited, status := registersInVain(), make(chan int, 1)
	go func() { _, s := o.bob.dials(o.ctx, "cat"); status <- s }()
	callID := invited()
	o.eventually("the app is woken", func() bool { return pushes.Load() > 0 })
	for range 2 {
		if got := registersInVain()(); got != callID {
			t.Errorf("the next INVITE has the Call-ID %q, want that of the push, %q", got, callID)
		}
	}
	registersAt(working)
	if got := <-status; got != 200 || pushes.Load() != 1 {
		t.Fatalf("the caller gets %d after %d pushes, want 200 after one", got, pushes.Load())
	}
	o.arrives(o.calls, "cat", "Bob bob", "")
}
