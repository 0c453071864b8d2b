package signaling

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/addresses"
)

// Where responses go, and whether a NAT is seen, by the first Via of a request.
func TestSourceOf(t *testing.T) {
	for _, c := range []struct{ name, via, from, answers string }{
		{"rport", "Via: SIP/2.0/UDP 198.51.100.7:5060;rport;branch=z9hG4bK1", "198.51.100.7:40000", "198.51.100.7:40000"},
		{"none", "Via: SIP/2.0/UDP 198.51.100.7:5070;branch=z9hG4bK1", "198.51.100.7:40000", "198.51.100.7:5070"},
		{"none, no port", "v: SIP/2.0/UDP 198.51.100.7;branch=z9hG4bK1", "198.51.100.7:40000", "198.51.100.7:5060"},
		{"none, a name", "Via : SIP/2.0/UDP sbc.example.com:5062", "198.51.100.7:40000", "198.51.100.7:5062"},
		{"none, the server's other address", "Via: SIP/2.0/UDP 10.1.0.5:5060", "10.1.0.6:40000", "10.1.0.6:5060"},
		{"none, behind a NAT", "Via: SIP/2.0/UDP 192.168.1.5:5060", "198.51.100.7:40000", "198.51.100.7:40000 NAT"},
		{"none, behind a provider's NAT", "Via: SIP/2.0/UDP 100.64.1.5:5060", "198.51.100.7:40000", "198.51.100.7:40000 NAT"},
		{"none, a NAT inside a private network", "Via: SIP/2.0/UDP 10.244.1.5:5060", "10.0.0.7:40000", "10.0.0.7:40000 NAT"},
		{"maddr leads to nobody else", "Via: SIP/2.0/UDP 198.51.100.7:5060;maddr=203.0.113.9", "198.51.100.7:5060", "198.51.100.7:5060"},
		{"IPv6", "Via: SIP/2.0/UDP [2001:db8::7]:5066", "[2001:db8::7]:40000", "[2001:db8::7]:5066"},
		{"folded, one of two", "Via: SIP/2.0/UDP\r\n 198.51.100.7:5071;branch=1,\r\n SIP/2.0/UDP 203.0.113.9", "198.51.100.7:40000",
			"198.51.100.7:5071"},
		{"unreadable", "Via: nonsense", "198.51.100.7:40000", "198.51.100.7:40000"},
		{"no Via", "From: <sip:a@b>", "198.51.100.7:40000", "198.51.100.7:40000"},
	} {
		raw := "INVITE sip:x@y SIP/2.0\r\nMax-Forwards: 70\r\n" + c.via + "\r\nVia: SIP/2.0/UDP 203.0.113.9:1\r\n\r\n"
		s := sourceOf([]byte(raw), netip.MustParseAddrPort(c.from))
		got := s.answers.String()
		if s.nat {
			got += " NAT"
		}
		if c.name == "no Via" {
			c.answers = "198.51.100.7:1" // that of the second line
		}
		if got != c.answers {
			t.Errorf("%s: %s, want %s", c.name, got, c.answers)
		}
	}
}

func TestContactThatLeadsNowhere(t *testing.T) {
	for _, c := range []struct {
		name, contact, from string
		nat, want           bool
	}{
		{"the same host", "192.168.1.5", "192.168.1.5", false, false},
		{"a gateway beside, on purpose", "10.1.0.6", "10.1.0.5", false, false},
		{"a public host, on purpose", "203.0.113.9", "198.51.100.7", false, false},
		{"private, from outside", "192.168.1.5", "198.51.100.7", false, true},
		{"behind a provider's NAT", "100.64.1.5", "198.51.100.7", false, true},
		{"behind DS-Lite", "192.0.0.2", "198.51.100.7", false, true},
		{"a NAT inside a private network", "10.244.1.5", "10.0.0.7", true, true},
		{"none", "0.0.0.0", "10.0.0.7", false, true},
		{"IPv6, private, from outside", "fd00::5", "2001:db8::7", false, true},
		{"this machine, from our network", "127.0.0.1", "10.0.0.7", false, true},
		{"link-local, from our network", "169.254.1.2", "10.0.0.7", false, true},
		{"multicast", "224.0.1.75", "10.0.0.7", false, true},
	} {
		if got := isUnroutable(netip.MustParseAddr(c.contact), netip.MustParseAddr(c.from), c.nat); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

// A server that sends from one port and listens on another, without rport, receives our responses.
func TestAnswersGoToThePortOfTheVia(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, h)
	p, out := newPeer(t, address0(e, "udp")), newPeer(t, address0(e, "udp"))
	send := func(method, body string) {
		p.cseq++
		out.send(strings.Replace(p.request(method, "", p.cseq, body), ";rport", "", 1))
	}
	send("INVITE", testOffer)
	p.remote = tagOf(p.expect("INVITE", 200).get("to"))
	out.send(p.request("ACK", "", p.cseq, ""))
	wait(t, h.dialogs, "the dialog")
	send("BYE", "")
	p.expect("BYE", 200)
}

// A peer with an unreachable Contact gets requests at its source address.
func TestCallBackThroughNAT(t *testing.T) {
	for name, contact := range map[string]string{
		"an address of another family": "sip:alice@[2001:db8::5]:5060",
		"no address":                   "sip:alice@0.0.0.0",
		"a name that nobody knows":     "sip:alice@telephone.invalid",
		"behind a NAT":                 "sip:alice@10.244.1.5:5060",
	} {
		t.Run(name, func(t *testing.T) {
			h := newAnswering()
			e := serve(t, Config{}, h)
			p := newPeer(t, address0(e, "udp"))
			text := p.request("INVITE", "", 1, testOffer)
			text = strings.Replace(text, "Contact: <sip:alice@"+p.wire.addr()+">", "Contact: <"+contact+">", 1)
			text = strings.Replace(text, "/UDP "+p.wire.addr(), "/UDP 10.244.1.5:5060", 1)
			p.cseq = 1
			p.send(text)
			p.remote = tagOf(p.expect("INVITE", 200).get("to"))
			p.send(strings.Replace(p.request("ACK", "", 1, ""), "/UDP "+p.wire.addr(), "/UDP 10.244.1.5:5060", 1))
			d := wait(t, h.dialogs, "the dialog")
			done := make(chan error, 1)
			go func() { done <- d.Hangup(context.Background(), Reason{}) }()
			bye := p.expectRequest("BYE")
			if !strings.HasPrefix(bye.uri, contact) {
				t.Errorf("the BYE is for %s, want %s", bye.uri, contact)
			}
			p.respond(bye, 200, "")
			if err := wait(t, done, "the end"); err != nil {
				t.Error(err)
			}
		})
	}
}

// Requests to third-party hosts in Contact or Record-Route are limited. A host that responds keeps getting them.
func TestOthersAreNotCalledWithoutEnd(t *testing.T) {
	for _, name := range []string{"Contact", "Record-Route"} {
		t.Run(name, func(t *testing.T) {
			h := newAnswering()
			e := serve(t, Config{}, h)
			p, other := newPeer(t, address0(e, "udp")), newPeerOn(t, "127.0.0.2:0", address0(e, "udp"))
			p.cseq = 1
			text := p.request("INVITE", "", 1, testOffer, "Record-Route: <sip:"+other.wire.addr()+";lr>")
			if name == "Contact" {
				text = strings.Replace(p.request("INVITE", "", 1, testOffer), "Contact: <sip:alice@"+p.wire.addr(),
					"Contact: <sip:alice@"+other.wire.addr(), 1)
			}
			p.send(text)
			p.remote = tagOf(p.expect("INVITE", 200).get("to"))
			p.ack("")
			d := wait(t, h.dialogs, "the dialog")
			goes := func() string {
				t.Helper()
				_, to, err := d.uac.destination(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				return to.String()
			}
			there, err := e.transport.flowTo(t.Context(), hop{network: "UDP"}, netip.MustParseAddrPort(other.wire.addr()), nil)
			if err != nil {
				t.Fatal(err)
			}
			for range maxUnheard {
				if got := goes(); got != other.wire.addr() {
					t.Fatalf("a request goes to %s, which is not where the peer says", got)
				}
				d.uac.noteAnswer(there, ErrTimeout)
			}
			if got := goes(); got != p.wire.addr() {
				t.Errorf("where nobody answers another request goes: %s", got)
			}
			d.uac.noteAnswer(there, nil)
			for range 2 * maxUnheard { // a network outage
				d.uac.noteAnswer(there, ErrTimeout)
			}
			if got := goes(); got != other.wire.addr() {
				t.Errorf("a host that has answered is not called any more, but %s", got)
			}
		})
	}
}

// An idle connection is closed, unless a dialog needs it.
func TestIdleConnectionOfADialogStaysOpen(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{Limits: Limits{IdleTimeout: 2 * time.Second}}, h)
	p := newTCPPeer(t, e)
	p.call()
	d := wait(t, h.dialogs, "the dialog")
	// A second connection sends something, and is then closed as idle. By then the call's has been idle as long.
	idle, err := net.Dial("tcp", address0(e, "tcp").String())
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()
	fmt.Fprintf(idle, "OPTIONS sip:x@y SIP/2.0\r\nVia: SIP/2.0/TCP 127.0.0.1;branch=z9hG4bK%s\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:x@y>\r\n"+
		"Call-ID: %s\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n", rand.Text(), rand.Text())
	if _, err := io.ReadAll(idle); err != nil && !errors.Is(err, net.ErrClosed) {
		t.Fatal(err)
	}
	// Both idle timers fire together. A hangup now could end the dialog before its connection's reader has looked for it.
	alive := make(chan error, 1)
	go func() { alive <- d.Alive(context.Background()) }()
	p.respond(p.expectRequest("OPTIONS"), 200, "")
	if err := wait(t, alive, "the answer"); err != nil {
		t.Fatal(err)
	}
	go func() { _ = d.Hangup(context.Background(), Reason{}) }()
	p.respond(p.expectRequest("BYE"), 200, "")
	wait(t, h.ended, "the end")
}

// Behind a 1:1 NAT, outside callers get our public address.
func TestContactBehindOneToOneNAT(t *testing.T) {
	e := serve(t, Config{Public: addresses.Public{netip.MustParseAddr("203.0.113.5")}}, newAnswering())
	own := netip.MustParseAddrPort("10.0.0.5:5060")
	for peer, want := range map[string]string{
		"198.51.100.7:40000": "<sip:x@203.0.113.5:5060>", "10.0.0.9:5060": "<sip:x@10.0.0.5:5060>",
	} {
		if got := e.transport.contact("x", &udpFlow{from: own, to: netip.MustParseAddrPort(peer)}); got != want {
			t.Errorf("%s is told %s, want %s", peer, got, want)
		}
	}
}
