package signaling

import (
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/torture"
)

// rfc4475 lists the expected response to each message of RFC 4475, from a user agent that takes calls and has no registrar. 0 means none.
// The handler answers the "invite" cases.
var rfc4475 = []struct {
	name   string
	status int
	why    string
}{
	// 3.1.1 Valid messages
	{"wsinv", 481, "white space of all kinds; the tag in To is of no dialog here"},
	{"intmeth", 501, "a method that nobody knows"},
	{"esc01", 200, "escapes in the user part"},
	{"escnull", 405, "REGISTER: no registrar here"},
	{"esc02", 501, "an escaped method name is another method"},
	{"lwsdisp", 200, "no space before <"},
	{"longreq", 200, "long values"},
	{"dblreq", 405, "REGISTER; what follows in the datagram is not read"},
	{"semiuri", 200, "a semicolon in the user part"},
	{"transports", 200, "transports that nobody knows"},
	{"mpart01", 405, "MESSAGE"},
	{"unreason", 0, "a response"},
	{"noreason", 0, "a response"},
	// 3.1.2 Invalid messages
	{"badinv01", 400, "superfluous separators"},
	{"clerr", 400, "Content-Length larger than the message"},
	{"ncl", 400, "negative Content-Length"},
	{"scalar02", 400, "numbers out of range"},
	{"scalarlg", 0, "a response"},
	{"quotbal", 400, "unbalanced quotes"},
	{"ltgtruri", 400, "angle brackets around the Request-URI"},
	{"lwsruri", 400, "a space in the Request-URI"},
	{"lwsstart", 400, "two spaces in the start line"},
	{"trws", 400, "spaces at the end of the start line"},
	{"escruri", 400, "header fields in the Request-URI"},
	{"baddate", 200, "a bad Date may be passed over"},
	{"regbadct", 405, "REGISTER"},
	{"badaspec", 200, "blanks around the URI may be ignored"},
	{"baddn", 200, "a name that needs quotes: they may be inferred"},
	{"badvers", 505, "SIP/7.0"},
	{"mismatch01", 400, "CSeq of another method"},
	{"mismatch02", 400, "likewise, of a method that nobody knows"},
	{"bigcode", 0, "a response"},
	// 3.2 Transaction layer
	{"badbranch", 200, "a branch that is only the cookie"},
	// 3.3 Application layer
	{"insuf", 400, "no Call-ID, From or To"},
	{"unkscm", 416, "an unknown scheme"},
	{"novelsc", 416, "an unusual scheme"},
	{"unksm2", 405, "REGISTER"},
	{"bext01", 420, "unknown extensions"},
	{"invut", 415, "an unknown body"},
	{"regaut01", 405, "REGISTER"},
	{"multi01", 400, "two of what stands once"},
	{"mcl01", 400, "two lengths"},
	{"bcast", 0, "a response with a strange Via"},
	{"zeromf", 200, "an end point is no proxy: it answers"},
	{"cparam01", 405, "REGISTER"},
	{"cparam02", 405, "REGISTER"},
	{"regescrt", 405, "REGISTER"},
	{"sdp01", 406, "the caller does not read SDP"},
	// 3.4 Backward compatibility
	{"inv2543", 200, "a client of RFC 2543"},
}

func TestRFC4475TortureMessages(t *testing.T) {
	messages := torture.RFC4475(t)
	for _, c := range rfc4475 {
		if messages[c.name] == nil {
			t.Fatalf("%s has no %s.dat", torture.Variable, c.name)
		}
		testTorture(t, torture.Message{Name: c.name, Status: c.status, Raw: messages[c.name]})
	}
}

func TestOwnTortureMessages(t *testing.T) {
	for _, m := range torture.Own() {
		testTorture(t, m)
	}
}

func testTorture(t *testing.T, m torture.Message) {
	for _, network := range []string{"udp", "tcp"} {
		t.Run(network+"/"+m.Name, func(t *testing.T) { testTortureOver(t, network, m) })
	}
}

func testTortureOver(t *testing.T, network string, m torture.Message) {
	e := serve(t, Config{Limits: Limits{MessageTimeout: 500 * time.Millisecond}}, newAnswering())
	p, want := newPeerOn(t, answeredAt(m.Raw), address0(e, "udp")), m.Status
	if network == "tcp" {
		p, want = newTCPPeer(t, e), overTCP(m.Name, want)
	}
	p.wire.write(m.Raw)
	if cut := network == "tcp" && overTCP(m.Name, -1) == 0; want == 0 && !cut {
		p.ask("OPTIONS", "") // its answer shows that there was none before
	}
	if got := firstFinal(p); got != want {
		t.Errorf("answered %d, want %d", got, want)
	}
	// A normal call still works.
	next := newPeer(t, address0(e, "udp"))
	next.call()
	next.bye()
}

// answeredAt returns a loopback address with the port at which a message expects its response.
func answeredAt(raw []byte) string {
	host := netip.AddrFrom4([4]byte{127, byte(1 + rand.IntN(250)), byte(rand.IntN(250)), byte(1 + rand.IntN(250))})
	return sourceOf(raw, netip.AddrPortFrom(host, 0)).answers.String()
}

// firstFinal returns the first final response to a message other than the peer's own, or 0 if none comes before the response to that, or
// the end of the connection.
func firstFinal(p *peer) int {
	for {
		raw, err := p.wire.read()
		if err != nil {
			return 0
		}
		m, _ := scan(raw)
		switch {
		case m == nil || m.isRequest() || m.status < 200:
		case m.get("call-id") == p.callID:
			return 0
		default:
			return m.status
		}
	}
}

// overTCP returns the outcome for a message that cannot be framed: a refusal if its length is missing or wrong, and a disconnect if the
// rest never arrives.
func overTCP(name string, want int) int {
	switch name {
	case "clerr", "baddn", torture.ShortBody:
		return 0
	case "inv2543":
		return 400
	}
	return want
}

type tcpWire struct {
	conn net.Conn
	tcp  *tcpConn
	in   chan []byte
}

func (w *tcpWire) write(b []byte) { _, _ = w.conn.Write(b) }
func (w *tcpWire) read() ([]byte, error) {
	select {
	case b, ok := <-w.in:
		if !ok {
			return nil, net.ErrClosed
		}
		return b, nil
	case <-time.After(testTimeout):
		return nil, fmt.Errorf("nothing within %v", testTimeout)
	}
}

func (w *tcpWire) addr() string { return w.conn.LocalAddr().String() }
func (w *tcpWire) network() string {
	if _, encrypted := w.conn.(*tls.Conn); encrypted {
		return "TLS"
	}
	return "TCP"
}

// newTCPPeer connects to an endpoint; messages are framed by the code under test.
func newTCPPeer(t *testing.T, e *Endpoint) *peer {
	t.Helper()
	conn, err := net.Dial("tcp", address0(e, "tcp").String())
	if err != nil {
		t.Fatal(err)
	}
	return tcpPeerOn(t, conn)
}

func tcpPeerOn(t *testing.T, conn net.Conn) *peer {
	w := &tcpWire{conn: conn, tcp: newTCPConn(conn, "TCP", Limits{IdleTimeout: testTimeout, MessageTimeout: testTimeout}), in: make(chan []byte, 100)}
	go func() {
		defer close(w.in)
		w.tcp.serve(func(b []byte, _ flow) bool {
			w.in <- b
			return true
		}, func([]byte, error) {})
	}()
	t.Cleanup(func() {
		conn.Close()
		for range w.in {
		}
	})
	p := newPeer(t, conn.RemoteAddr().(*net.TCPAddr).AddrPort())
	p.wire = w
	return p
}
