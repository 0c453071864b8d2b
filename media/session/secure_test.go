package session

import (
	"bytes"
	"net/netip"
	"testing"

	"github.com/pion/rtp"
	"github.com/pion/stun/v4"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/secure"
)

// checker is a peer with SRTP and ICE.
type checker struct {
	*peer
	*secure.Channel
	session *Session
	ours    offeranswer.Credentials // of the session
}

const suite = "AEAD_AES_128_GCM"

// negotiate has the session agree with the peer, which has a password for ICE.
func (c *checker) negotiate(password string) {
	m := c.media(offeranswer.SendRecv)
	m.Remote, m.Mux = netip.MustParseAddrPort("0.0.0.0:9"), true
	m.Profile = offeranswer.Profile{Keying: offeranswer.SDES, Suite: suite, ICE: true}
	m.Keys = offeranswer.Keys{Master: string(c.Master(suite)), ICE: offeranswer.Credentials{Ufrag: "peer", Password: password}}
	c.ours = c.session.Secrets().ICE(m.Keys.ICE)
	if err := c.session.ChoosePort(m, 0); err != nil {
		c.t.Fatal(err)
	}
	apply(c.t, c.session, m, 0)
	if err := c.Apply(m.Profile, offeranswer.Keys{Master: string(c.session.Secrets().Master(suite))}); err != nil {
		c.t.Fatal(err)
	}
}

func (c *checker) write(b []byte) {
	if _, err := c.rtp.WriteToUDPAddrPort(b, c.session.Addr()); err != nil {
		c.t.Fatal(err)
	}
}

func (c *checker) check() {
	c.write(stun.MustBuild(stun.TransactionID, stun.BindingRequest, stun.NewUsername(c.ours.Ufrag+":peer"), stun.NewShortTermIntegrity(c.ours.Password)).Raw)
	c.session.Receive(0)
}

// talk sends a packet each way, and reports which arrive.
func (c *checker) talk() (heard, hears bool) {
	c.seq++
	b, _ := (&rtp.Packet{Header: rtp.Header{Version: 2, SequenceNumber: c.seq, Timestamp: 160 * uint32(c.seq), SSRC: 7}, Payload: make([]byte, 160)}).Marshal()
	b, _ = c.Seal(b)
	before := c.session.Stats().Received
	c.write(b)
	c.session.Receive(0)
	c.session.Send(make([]int16, 160))
	for _, b := range c.receive(c.rtp) {
		if plain, ok := c.Open(nil, b); ok {
			hears = bytes.Equal(plain[12:], bytes.Repeat([]byte{0xff}, 160)) && !bytes.Contains(b, plain[12:])
		}
	}
	return c.session.Stats().Received > before, hears
}

// Two peers at one host, with the same SSRC and no address in their SDPs, share a port. Then one of them gets another address.
func TestPeersAreFoundByTheirChecks(t *testing.T) {
	first, ports := open(t)
	second, err := Open(ports, codec.Standard())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(second.Close)
	a, b := &checker{peer: newPeer(t), Channel: secure.New(), session: first}, &checker{peer: newPeer(t), Channel: secure.New(), session: second}
	want := func(when string, c *checker, talks bool) {
		t.Helper()
		if heard, hears := c.talk(); heard != talks || hears != talks {
			t.Errorf("%s: it is heard: %v, and hears: %v", when, heard, hears)
		}
	}
	a.negotiate("one")
	b.negotiate("one")
	if first.Addr() != second.Addr() {
		t.Errorf("they are at %v and %v", first.Addr(), second.Addr())
	}
	want("before its check", a, false)
	a.check()
	b.check()
	want("the first", a, true)
	want("the second", b, true)
	before := first.Stats().Received
	a.send(first, 0, make([]byte, 160))
	first.Receive(0)
	if first.Stats().Received != before {
		t.Error("RTP in clear is taken")
	}

	a.negotiate("two")
	want("while ICE restarts", a, true)
	a.rtp = newPeer(t).rtp
	want("elsewhere, before its check", a, false)
	a.check()
	want("elsewhere", a, true)
	want("the second, at last", b, true)
}

// A caller must not shed its charge by offering a handshake that it never makes.
func TestPathIsRemembered(t *testing.T) {
	s, _ := open(t)
	c := &checker{peer: newPeer(t), Channel: secure.New(), session: s}
	unkeyed := c.media(offeranswer.SendRecv)
	unkeyed.Profile, unkeyed.Keys.Fingerprint = offeranswer.Profile{Keying: offeranswer.DTLS, ICE: true}, c.Fingerprint()
	s.Secrets().Fingerprint()
	apply(t, s, unkeyed, 0)
	if s.HadPath() {
		t.Error("there is a path before the handshake")
	}
	c.negotiate("one")
	apply(t, s, unkeyed, 0)
	if !s.HadPath() {
		t.Error("a new handshake has erased the path")
	}
}
