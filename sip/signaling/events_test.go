package signaling

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// gatedNotifier accepts each subscription to "dialog" once its gate is open.
type gatedNotifier struct{ gate chan struct{} }

func (gatedNotifier) Events() []string { return []string{"dialog"} }

func (n gatedNotifier) ServeSubscribe(_ context.Context, s *Subscribe) *Rejection {
	<-n.gate
	s.Dialog.LocalTag = "tag"
	s.Accept(&s.Dialog)
	return nil
}

func serveNotifier(t *testing.T, c Config, h Handler, n Notifier) *Endpoint {
	c.Listen = []ListenAddr{{"udp", "127.0.0.1:0"}}
	e, err := Listen(c, h)
	if err != nil {
		t.Fatal(err)
	}
	NewEventServer(e, n)
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		<-done
	})
	return e
}

func TestWaitingSubscribesLeaveRoomForCalls(t *testing.T) {
	n := gatedNotifier{make(chan struct{})}
	e := serveNotifier(t, Config{Limits: Limits{MaxPending: 2, MaxTransactions: 40}}, newAnswering(), n)
	phone := newPeer(t, address0(e, "udp"))
	for range 31 {
		phone.subscribe("sip:bob@example.com", "Event: dialog")
	}
	if phone.expect("SUBSCRIBE", 503).get("retry-after") == "" {
		t.Error("the refusal has no Retry-After")
	}
	caller := newPeer(t, address0(e, "udp"))
	caller.call()
	close(n.gate)
	for range 30 {
		phone.expect("SUBSCRIBE", 200)
	}
	eventually(t, "most responses are not kept", func() bool { return e.Stats().ServerTransactions <= 11 })
	caller.ask("OPTIONS", "")
	if got := caller.expect("OPTIONS", 200).get("allow-events"); got != "conference, dialog" {
		t.Errorf("Allow-Events: %s", got)
	}
	caller.bye()
}

func TestSubscribedPhoneHasARateOfItsOwn(t *testing.T) {
	n := gatedNotifier{make(chan struct{})}
	close(n.gate)
	e := serveNotifier(t, Config{Clock: clockwork.NewFakeClock(), Limits: Limits{SourceBurst: 1}}, nil, n)
	phone, stranger := newPeer(t, address0(e, "udp")), newPeer(t, address0(e, "udp"))
	for range int(phoneRate.burst) + 1 {
		phone.subscribe("sip:bob@example.com", "Event: dialog")
		phone.expect("SUBSCRIBE", 200)
	}
	phone.ask("OPTIONS", "")
	stranger.ask("OPTIONS", "")
	eventually(t, "both are over their rates", func() bool { return e.Stats().Dropped["rate"] == 2 })
}

// After a failover the connection is gone. A new one goes only to the host from which the phone has subscribed.
func TestNotifyReconnectsOnlyToTheSubscriber(t *testing.T) {
	e := &EventServer{endpoint: serve(t, Config{}, nil)}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	d := &EventDialog{
		CallID: "id", LocalTag: "1", RemoteTag: "2", LocalURI: "<sip:bob@example.com>", RemoteURI: "<sip:ann@example.com>",
		Entity: "sip:bob@example.com", Event: "dialog", Target: "sip:ann@" + l.Addr().String() + ";transport=tcp",
		Flow: Flow{Network: "TCP", Remote: netip.MustParseAddrPort("127.0.0.2:1")},
	}
	if err := e.Notify(t.Context(), d, Notification{CSeq: 1}); !errors.Is(err, ErrTransport) {
		t.Errorf("to another host: %v", err)
	}
	d.Flow.Remote = netip.MustParseAddrPort("127.0.0.1:1")
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- e.Notify(ctx, d, Notification{CSeq: 2, Lasts: time.Minute}) }()
	_ = l.(*net.TCPListener).SetDeadline(time.Now().Add(testTimeout))
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	request := make([]byte, maxDatagram)
	if n, _ := conn.Read(request); !strings.Contains(string(request[:n]), "CSeq: 2 NOTIFY") {
		t.Errorf("got %q", request[:n])
	}
	cancel()
	wait(t, done, "the end of the NOTIFY")
}
