package session

import (
	"bytes"
	"net"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
	testports "github.com/conclave-voice/conclave/testenv/loopback"
)

var loopback = netip.MustParseAddr("127.0.0.1")

// peer is the other end of a session: a real socket pair.
type peer struct {
	t         *testing.T
	rtp, rtcp *net.UDPConn
	seq       uint16
	ts        uint32
}

func newPeer(t *testing.T) *peer {
	listen := func() *net.UDPConn {
		c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	return &peer{t: t, rtp: listen(), rtcp: listen(), seq: 100, ts: 1000}
}

func (p *peer) media(d offeranswer.Direction) offeranswer.Media {
	return offeranswer.Media{
		Format: codec.Format{Name: "PCMU", ClockRate: 8000, SampleRate: 8000, Channels: 1},
		DTMF:   101, Direction: d, PacketTime: FrameTime,
		Remote:     p.rtp.LocalAddr().(*net.UDPAddr).AddrPort(),
		RemoteRTCP: p.rtcp.LocalAddr().(*net.UDPAddr).AddrPort(),
	}
}

// send sends one packet of 20 ms to the session.
func (p *peer) send(s *Session, payloadType uint8, payload []byte) {
	packet := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: payloadType, SequenceNumber: p.seq, Timestamp: p.ts, SSRC: 7}, Payload: payload}
	b, err := packet.Marshal()
	if err != nil {
		p.t.Fatal(err)
	}
	if _, err := p.rtp.WriteToUDPAddrPort(b, s.Addr()); err != nil {
		p.t.Fatal(err)
	}
	p.seq++
	if payloadType != 101 {
		p.ts += 160
	}
}

// report sends a receiver report to the session.
func (p *peer) report(s *Session, blocks ...rtcp.ReceptionReport) {
	p.t.Helper()
	b, err := rtcp.Marshal([]rtcp.Packet{&rtcp.ReceiverReport{SSRC: 7, Reports: blocks}})
	if err != nil {
		p.t.Fatal(err)
	}
	if _, err := p.rtcp.WriteToUDPAddrPort(b, netip.AddrPortFrom(loopback, s.Addr().Port()+1)); err != nil {
		p.t.Fatal(err)
	}
}

// receive takes what has arrived on a socket; on loopback it is there as soon as
// it has been sent.
func (p *peer) receive(c *net.UDPConn) [][]byte {
	raw, err := c.SyscallConn()
	if err != nil {
		p.t.Fatal(err)
	}
	var list [][]byte
	buf := make([]byte, 2000)
	err = raw.Control(func(fd uintptr) {
		for n, err := unix.Read(int(fd), buf); err == nil; n, err = unix.Read(int(fd), buf) {
			list = append(list, bytes.Clone(buf[:n]))
		}
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return list
}

func open(t *testing.T) (*Session, *sockets.Ports) {
	t.Helper()
	ports, err := sockets.NewPorts(loopback, 32000, 32999)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(ports, codec.Standard())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s, ports
}

// tick is one tick of the engine's clock.
func tick(n int) time.Duration { return time.Duration(n) * FrameTime }

func apply(t *testing.T, s *Session, m offeranswer.Media, now time.Duration) {
	t.Helper()
	if err := s.Apply(m, now); err != nil {
		t.Fatal(err)
	}
}

func TestAudioBothWays(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	voice := make([]byte, 160)
	for i := range voice {
		voice[i] = 0x90 // a constant level in µ-law
	}
	frame := make([]int16, 160)
	heard := 0
	for i := range 20 {
		p.send(s, 0, voice)
		s.Receive(tick(i))
		if n, status := s.Read(frame); n == 160 && status == playout.Voice && frame[80] != 0 {
			heard++
		}
		s.Send(frame)
	}
	if heard < 17 {
		t.Errorf("heard %d of 20 frames", heard)
	}
	sent := p.receive(p.rtp)
	if len(sent) != 20 {
		t.Fatalf("the peer got %d packets, want 20", len(sent))
	}
	var first, last rtp.Packet
	if err := first.Unmarshal(sent[0]); err != nil {
		t.Fatal(err)
	}
	if err := last.Unmarshal(sent[19]); err != nil {
		t.Fatal(err)
	}
	if !first.Marker || last.Marker || last.SequenceNumber-first.SequenceNumber != 19 ||
		last.Timestamp-first.Timestamp != 19*160 || last.SSRC != first.SSRC || len(last.Payload) != 160 {
		t.Errorf("first %v\nlast %v", first.Header, last.Header)
	}
}

// When a peer may be silent, and which packets show that it is alive.
func TestSignsOfLife(t *testing.T) {
	const later = time.Minute
	none := func(*Session, *peer) {}
	say := func(payloadType uint8, length int) func(*Session, *peer) {
		return func(s *Session, p *peer) { p.send(s, payloadType, make([]byte, length)) }
	}
	for name, c := range map[string]struct {
		change  func(*offeranswer.Media)
		last    func(*Session, *peer)
		rightly bool
	}{
		"talks":          {nil, say(0, 160), false},
		"never talked":   {nil, none, false},
		"sendonly":       {func(m *offeranswer.Media) { m.Direction, m.PeerOnHold = offeranswer.RecvOnly, true }, say(0, 160), true},
		"recvonly":       {func(m *offeranswer.Media) { m.Direction = offeranswer.SendOnly }, none, true},
		"inactive":       {func(m *offeranswer.Media) { m.Direction, m.PeerOnHold = offeranswer.Inactive, true }, none, true},
		"0.0.0.0":        {func(m *offeranswer.Media) { m.Remote, m.PeerOnHold = netip.MustParseAddrPort("0.0.0.0:4000"), true }, none, true},
		"comfort noise":  {nil, say(13, 1), true},
		"a key at last":  {nil, say(101, 4), false},
		"G.729, annex B": {func(m *offeranswer.Media) { m.Format.PayloadType, m.Format.Name = 18, "G729" }, say(18, 2), true},
		"G.729":          {func(m *offeranswer.Media) { m.Format.PayloadType, m.Format.Name = 18, "G729" }, say(18, 20), false},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := open(t)
			p := newPeer(t)
			m := p.media(offeranswer.SendRecv)
			apply(t, s, m, 0)
			if c.change != nil {
				c.change(&m)
				s.agreed = m // whether or not this machine has the codec
			}
			c.last(s, p)
			s.Receive(tick(1))
			if quiet, rightly := s.Quiet(later); quiet < later-tick(1) || rightly != c.rightly {
				t.Errorf("silent for %v, rightly: %v", quiet, rightly)
			}
			p.report(s)
			s.Receive(later)
			if quiet, _ := s.Quiet(later); quiet > time.Second {
				t.Errorf("silent for %v after a report", quiet)
			}
		})
	}
}

// Hold, and back.
func TestHoldStopsSendingAndTheClockRunsOn(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	frame := make([]int16, 160)
	s.Send(frame)
	apply(t, s, p.media(offeranswer.Inactive), tick(1))
	for range 10 {
		s.Send(frame)
	}
	if s.Silence(time.Hour) != 0 {
		t.Error("a caller on hold counts as silent")
	}
	apply(t, s, p.media(offeranswer.SendRecv), tick(12))
	s.Send(frame)
	sent := p.receive(p.rtp)
	if len(sent) != 2 {
		t.Fatalf("%d packets, want 2", len(sent))
	}
	var a, b rtp.Packet
	if a.Unmarshal(sent[0]) != nil || b.Unmarshal(sent[1]) != nil {
		t.Fatal("not RTP")
	}
	if b.SequenceNumber-a.SequenceNumber != 1 || b.Timestamp-a.Timestamp != 11*160 || !b.Marker {
		t.Errorf("%v then %v", a.Header, b.Header)
	}
	if s.Silence(tick(12)+time.Minute) != time.Minute {
		t.Error("silence is not counted from the resumption")
	}
}

func TestAudioIsWithheldUntilThePeerIsHeard(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	for i, step := range []struct {
		withheld, heard time.Duration
		sent            int
	}{{tick(5), tick(1), 0}, {tick(5), tick(5), 1}, {tick(9), tick(5), 0}, {0, tick(5), 1}} {
		s.Withhold(step.withheld)
		s.last = step.heard
		s.Send(make([]int16, 160))
		if len(p.receive(p.rtp)) != step.sent {
			t.Errorf("step %d: want %d packets", i, step.sent)
		}
	}
}

// Digits by RFC 4733, each once.
func TestTelephoneEvents(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	for event, key := range []byte("12#") {
		code := map[byte]byte{'1': 1, '2': 2, '#': 11}[key]
		for i := range 6 {
			end := byte(0)
			if i >= 3 {
				end = 0x80
			}
			p.send(s, 101, []byte{code, end | 10, 0, byte(160 * (i + 1) & 0xff)})
		}
		p.ts += 1600
		s.Receive(tick(event))
	}
	got := ""
	for d, _, ok := s.Digit(); ok; d, _, ok = s.Digit() {
		got += d.String()
	}
	if got != "12#" {
		t.Errorf("digits %q", got)
	}
}

// Reports are sent and read.
func TestReports(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	frame := make([]int16, 160)
	for i := range 500 { // 10 s: at least one report
		p.send(s, 0, make([]byte, 160))
		s.Receive(tick(i))
		s.Read(frame)
		s.Send(frame)
	}
	var sr *rtcp.SenderReport
	for _, b := range p.receive(p.rtcp) {
		packets, err := rtcp.Unmarshal(b)
		if err != nil {
			t.Fatal(err)
		}
		if len(packets) != 2 {
			t.Errorf("a compound of %d packets, want a report and a description", len(packets))
		}
		if r, ok := packets[0].(*rtcp.SenderReport); ok {
			sr = r
		}
	}
	if sr == nil || sr.PacketCount == 0 || len(sr.Reports) != 1 || sr.Reports[0].SSRC != 7 || sr.Reports[0].TotalLost != 0 {
		t.Fatalf("sender report: %+v", sr)
	}
	// The peer says that it lost a quarter.
	p.report(s, rtcp.ReceptionReport{SSRC: sr.SSRC, FractionLost: 64, Jitter: 80, LastSenderReport: uint32(sr.NTPTime >> 16)})
	s.Receive(tick(501) + 2*controlTime) // it looks by then
	if st := s.Stats(); st.PeerLoss != 0.25 || st.PeerJitter != 10*time.Millisecond || st.RoundTrip <= 0 {
		t.Errorf("%+v", st)
	}
}

func TestCloseGivesPortsAndDescriptorsBack(t *testing.T) {
	first := uint16(testports.Ports(t, 20)) // that nobody else has
	ports, err := sockets.NewPorts(loopback, first, first+19)
	if err != nil {
		t.Fatal(err)
	}
	before := descriptors(t)
	var all []*Session
	for range 30 {
		s, err := Open(ports, codec.Standard())
		if err != nil {
			t.Fatal(err)
		}
		if s.Addr().Port()%2 != 0 {
			t.Errorf("RTP on odd port %d", s.Addr().Port())
		}
		all = append(all, s)
	}
	if ports.InUse() != 10 || ports.Calls() != 30 {
		t.Errorf("%d calls at %d pairs, want 30 at 10", ports.Calls(), ports.InUse())
	}
	for _, s := range all {
		s.Close()
		s.Close()
		s.Receive(0)
		s.Send(make([]int16, 160))
	}
	if n := ports.InUse(); n != 0 {
		t.Errorf("%d pairs in use", n)
	}
	if after := descriptors(t); after != before {
		t.Errorf("%d descriptors before, %d after", before, after)
	}
}

func descriptors(t *testing.T) int {
	list, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	return len(list)
}

// A port that another process holds is skipped.
func TestForeignPortIsPassedOver(t *testing.T) {
	first := testports.Ports(t, 4)
	other, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: first + 1})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	ports, err := sockets.NewPorts(loopback, uint16(first), uint16(first)+3)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(ports, codec.Standard())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if int(s.Addr().Port()) != first+2 {
		t.Errorf("bound %v", s.Addr())
	}
}

func TestTickAllocatesNothing(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	by, frame := NewTraffic(sockets.OneByOne), make([]int16, 160)
	step := func() {
		by.Receive(s, 0)
		s.Read(frame)
		by.Send(s, frame)
	}
	for range 100 {
		p.send(s, 0, make([]byte, 160))
		step()
	}
	if n := testing.AllocsPerRun(200, step); n != 0 {
		t.Errorf("%v allocations a tick", n)
	}
	if n := testing.AllocsPerRun(20, func() { s.report(s.reports.next, by.report[:]) }); n != 0 {
		t.Errorf("%v allocations for an RTCP report", n)
	}
}

// Whatever arrives by RTP or RTCP is counted, and nothing breaks.
func FuzzDatagram(f *testing.F) {
	f.Add([]byte{0x80, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 7, 1, 2, 3})
	f.Add([]byte{0x80, 101, 0, 1, 0, 0, 0, 1, 0, 0, 0, 7, 1, 0x8a, 0, 160})
	f.Add([]byte{0x81, 200, 0, 6, 0, 0, 0, 7, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1})
	// An extended report with VoIP metrics, a receiver reference time, and DLRR.
	f.Add(append([]byte{0x80, 207, 0, 16, 0, 0, 0, 7, 4, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0, 1, 5, 0, 0, 3, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 7, 0, 0, 8}, make([]byte, 32)...))
	ports, err := sockets.NewPorts(loopback, 34000, 34999)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Open(ports, codec.Standard())
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		m := offeranswer.Media{Format: codec.Format{Name: "PCMU", ClockRate: 8000, SampleRate: 8000, Channels: 1},
			DTMF: 101, PacketTime: FrameTime, Remote: netip.MustParseAddrPort("127.0.0.1:9"), RemoteRTCP: netip.MustParseAddrPort("127.0.0.1:9")}
		if err := s.Apply(m, 0); err != nil {
			t.Fatal(err)
		}
		frame := make([]int16, 160)
		for i := range 5 {
			s.takeRTP(&rtp.Packet{}, b, m.Remote, tick(i))
			s.takeRTCP(b, m.Remote, tick(i), time.Now())
			s.Read(frame)
		}
		s.report(time.Hour, nil)
	})
}
