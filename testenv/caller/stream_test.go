package caller

import (
	"bufio"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// tcpServer is the far end of one of a phone's connections.
type tcpServer struct {
	t        *testing.T
	listener *net.TCPListener
	conn     net.Conn
	in       *bufio.Reader
}

func (s *tcpServer) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newTCPServer(t *testing.T) *tcpServer {
	s := &tcpServer{t: t}
	var err error
	s.listener, err = net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	s.must(err)
	t.Cleanup(func() { s.listener.Close() })
	return s
}

func (s *tcpServer) address() netip.AddrPort { return s.listener.Addr().(*net.TCPAddr).AddrPort() }

func (s *tcpServer) read() sip.Message {
	s.t.Helper()
	if s.conn == nil {
		deadline := time.Now().Add(10 * time.Second)
		s.must(s.listener.SetDeadline(deadline))
		conn, err := s.listener.Accept()
		s.must(err)
		s.t.Cleanup(func() { conn.Close() })
		s.must(conn.SetDeadline(deadline))
		s.conn, s.in = conn, bufio.NewReader(conn)
	}
	text, err := readFrame(s.in)
	s.must(err)
	m, err := sip.ParseMessage(text)
	s.must(err)
	return m
}

func (s *tcpServer) write(m sip.Message) {
	_, err := s.conn.Write([]byte(m.String()))
	s.must(err)
}

// answer responds to the next request with 200, and returns both.
func (s *tcpServer) answer(body string, headers ...sip.Header) (*sip.Request, *sip.Response) {
	r := s.read().(*sip.Request)
	res := response(r, 200, "OK", "server")
	for _, h := range headers {
		res.AppendHeader(h)
	}
	res.SetBody([]byte(body))
	s.write(res)
	return r, res
}

func tcpPhone(t *testing.T) *Phone {
	p, err := Open(Options{Address: netip.MustParseAddr("127.0.0.1"), Transport: TCP})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

func TestCallFollowsItsPhoneToAnotherConnection(t *testing.T) {
	first, second := newTCPServer(t), newTCPServer(t)
	phone, ctx := tcpPhone(t), soon(t)
	var (
		line *Line
		call *Call
	)
	done := during(func() (err error) {
		account := Account{Server: first.address(), Backups: []netip.AddrPort{second.address()}, User: "ann", Flows: 1, Reconnect: true}
		if line, err = phone.Register(ctx, account); err == nil {
			call, err = line.Call(ctx, "100")
		}
		return err
	})
	before, _ := first.answer("")
	offer := describe(netip.MustParseAddrPort("127.0.0.1:0"), 1, inactive, pcap.PCMU, 101)
	invite, _ := first.answer(offer, &sip.ContactHeader{Address: uri("", first.address())})
	first.must(<-done)
	if contact := invite.Contact().Value(); !strings.Contains(contact, ";transport=tcp;ob") {
		t.Errorf("the call's Contact is %s", contact)
	}

	first.conn.Close()
	after, _ := second.answer("")
	if contact := after.Contact().Value(); contact != before.Contact().Value() || !strings.Contains(contact, "reg-id=1") ||
		!strings.Contains(contact, `+sip.instance="<urn:uuid:`) {
		t.Errorf("registered as %s, and then as %s", before.Contact().Value(), contact)
	}
	server := dialog{id: call.ID(), tag: "server", remoteTag: call.tag, from: call.to, to: call.from, target: call.contact,
		contact: uri("", second.address()), transport: TCP}
	second.write(server.newRequest(sip.UPDATE))
	if res := second.read().(*sip.Response); res.StatusCode != 200 {
		t.Fatalf("an UPDATE on the new connection gets %d", res.StatusCode)
	}
	done = during(func() error { return call.HangUp(ctx) })
	if bye, _ := second.answer(""); bye.Method != sip.BYE {
		t.Errorf("got %s, want a BYE", bye.Method)
	}
	second.must(<-done)
}

func TestRequestFailsWhenItsConnectionCloses(t *testing.T) {
	server := newTCPServer(t)
	phone, ctx := tcpPhone(t), soon(t)
	done := during(func() error {
		_, err := phone.Register(ctx, Account{Server: server.address(), User: "ann"})
		return err
	})
	server.read()
	server.conn.Close()
	if err := <-done; err == nil || !strings.Contains(err.Error(), "connection closed") {
		t.Errorf("got %v", err)
	}
}

func TestRouteSetIsReversedForTheCaller(t *testing.T) {
	node, proxy := newTCPServer(t), newTCPServer(t)
	phone, ctx := tcpPhone(t), soon(t)
	done := during(func() error {
		_, err := phone.Call(ctx, Dial{To: node.address(), Number: "100"})
		return err
	})
	far, near := "<sip:"+node.address().String()+";lr>", "<sip:"+proxy.address().String()+";lr>"
	node.answer(describe(netip.MustParseAddrPort("127.0.0.1:0"), 1, inactive, pcap.PCMU, 101),
		&sip.ContactHeader{Address: uri("focus", node.address())}, sip.NewHeader("Record-Route", far+", "+near))
	node.must(<-done)
	ack := proxy.read().(*sip.Request)
	if routes := ack.GetHeaders("Route"); len(routes) != 2 || routes[0].Value() != near || routes[1].Value() != far ||
		ack.Recipient.User != "focus" {
		t.Errorf("the proxy got:\n%s", ack)
	}
}
