package callflow

import (
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

// manualCarrier is a carrier whose SIP a test sends message by message. Handsets provide the media of its callees.
type manualCarrier struct {
	*pair
	conn     net.PacketConn
	messages chan sip.Message
	invite   *sip.Request
}

func (p *pair) manualCarrier() *manualCarrier {
	p.Helper()
	conn, err := net.ListenPacket("udp4", loopback.Address(loopback.Ports(p, 1)))
	p.must(err)
	g := &manualCarrier{pair: p, conn: conn, messages: make(chan sip.Message, 100)}
	p.run(func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { conn.Close() })
		g.listen()
		return nil
	})
	return g
}

func (g *manualCarrier) address() string { return g.conn.LocalAddr().String() }

// listen answers BYE and CANCEL, and queues all messages.
func (g *manualCarrier) listen() {
	for {
		b := make([]byte, 4096)
		n, from, err := g.conn.ReadFrom(b)
		if err != nil {
			return
		}
		m, err := sip.ParseMessage(b[:n])
		if err != nil {
			continue
		}
		m.SetSource(from.String())
		if r, is := m.(*sip.Request); is && (r.Method == sip.BYE || r.Method == sip.CANCEL) {
			_, _ = g.conn.WriteTo([]byte(sip.NewResponseFromRequest(r, 200, "OK", nil).String()), from)
		}
		select {
		case g.messages <- m:
		default:
		}
	}
}

// next waits for a request or a response of a method.
func (g *manualCarrier) next(method sip.RequestMethod) (m sip.Message) {
	g.Helper()
	g.eventually("the carrier gets "+string(method), func() bool {
		for len(g.messages) > 0 {
			if m = <-g.messages; m.CSeq().MethodName == method {
				return true
			}
		}
		return false
	})
	return m
}

// rings waits for the INVITE.
func (g *manualCarrier) rings() {
	g.Helper()
	g.invite = g.next(sip.INVITE).(*sip.Request)
	g.respond("", 100, nil)
}

func (g *manualCarrier) send(sdp []byte, lines ...string) {
	g.Helper()
	lines = append(lines, "Call-ID: "+g.invite.CallID().Value(), "Contact: <sip:"+g.address()+">", "Content-Type: application/sdp",
		fmt.Sprint("Content-Length: ", len(sdp)), "", string(sdp))
	to, err := net.ResolveUDPAddr("udp4", g.invite.Source())
	g.must(err)
	_, err = g.conn.WriteTo([]byte(strings.Join(lines, "\r\n")), to)
	g.must(err)
}

// respond sends the response of the callee with a tag.
func (g *manualCarrier) respond(tag string, status int, sdp []byte, headers ...string) {
	g.Helper()
	in, to := g.invite, g.invite.To().Value()
	if tag != "" {
		to += ";tag=" + tag
	}
	g.send(sdp, append([]string{fmt.Sprint("SIP/2.0 ", status, " Status"), "Via: " + in.Via().Value(), "From: " + in.From().Value(),
		"To: " + to, "CSeq: " + in.CSeq().Value()}, headers...)...)
}

// progress sends a 183, and starts the media of a callee.
func (g *manualCarrier) progress(tag string, callee *handset) {
	g.Helper()
	answer, err := callee.Offer(g.invite.Body())
	g.must(err)
	g.respond(tag, 183, answer)
}

// update moves the media of an early dialog to another handset.
func (g *manualCarrier) update(tag string, to *handset) {
	g.Helper()
	offer, err := to.LocalOffer()
	g.must(err)
	g.send(offer, "UPDATE "+g.invite.Contact().Address.String()+" SIP/2.0", "Via: SIP/2.0/UDP "+g.address()+";branch="+sip.GenerateBranch(),
		"Max-Forwards: 70", "From: "+g.invite.To().Value()+";tag="+tag, "To: "+g.invite.From().Value(), "CSeq: 1 UPDATE")
	g.must(to.RemoteAnswer(g.next(sip.UPDATE).Body()))
}
