package session

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
	testports "github.com/conclave-voice/conclave/testenv/loopback"
)

// rangeOf is so many ports that nobody else has.
func rangeOf(t *testing.T, n int) *sockets.Ports {
	t.Helper()
	first := testports.Ports(t, n)
	ports, err := sockets.NewPorts(loopback, uint16(first), uint16(first+n-1))
	if err != nil {
		t.Fatal(err)
	}
	ports.Hold()
	t.Cleanup(ports.Close)
	return ports
}

func host(n int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(n)}) }

func socketAt(t *testing.T, host netip.Addr) (*net.UDPConn, netip.AddrPort) {
	t.Helper()
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: host.AsSlice()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c, c.LocalAddr().(*net.UDPAddr).AddrPort()
}

// visitor is a caller whose SSRC no other has. Its times are ticks.
type visitor struct {
	kind                           string
	session                        *Session
	offer                          offeranswer.Media
	socket                         *net.UDPConn
	to                             netip.AddrPort
	header                         rtp.Header
	answers, begins, moves, leaves int
}

// arrive is a new call of a random kind; nil if it is refused.
func arrive(t *testing.T, r *rand.Rand, ports *sockets.Ports, registry *codec.Registry, gateway *net.UDPConn, now int) *visitor {
	kinds := []string{"symmetric", "other port", "other host", "NAT", "NAT and proxy", "one port", "one port and SSRC", "called"}
	v := &visitor{kind: kinds[r.IntN(len(kinds))], answers: now, begins: now + r.IntN(10), leaves: now + 70 + r.IntN(60), moves: -1,
		header: rtp.Header{Version: 2, SSRC: r.Uint32(), SequenceNumber: uint16(r.Uint32())}}
	v.offer = offeranswer.Media{Format: codec.Format{Name: "PCMU", ClockRate: 8000, SampleRate: 8000, Channels: 1}, PacketTime: FrameTime}
	signals := host(1 + r.IntN(3))
	v.socket, v.offer.Remote = socketAt(t, signals)
	switch v.kind {
	case "other port":
		v.socket, _ = socketAt(t, signals)
	case "other host":
		v.socket, _ = socketAt(t, host(9))
	case "NAT and proxy":
		signals = host(10)
		fallthrough
	case "NAT":
		v.offer.Remote, v.moves = netip.MustParseAddrPort("0.0.0.0:4000"), now+30
	case "one port and SSRC":
		v.offer.RemoteSSRC = v.header.SSRC
		fallthrough
	case "one port":
		v.socket, v.offer.Remote = gateway, gateway.LocalAddr().(*net.UDPAddr).AddrPort()
		signals = v.offer.Remote.Addr()
	case "called": // with early media
		v.answers += 30
	}
	var err error
	if v.session, err = Open(ports, registry); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.session.Close)
	v.session.Expect(Peer{Host: signals})
	if v.answers == now {
		if err := v.session.ChoosePort(v.offer, 0); errors.Is(err, sockets.ErrNoPort) {
			v.session.Close()
			return nil
		} else if err != nil {
			t.Fatal(err)
		}
	}
	v.to = v.session.Addr()
	return v
}

// act does what is due.
func (v *visitor) act(t *testing.T, now int) {
	switch now {
	case v.answers:
		apply(t, v.session, v.offer, tick(now))
	case v.moves:
		v.socket, _ = socketAt(t, v.socket.LocalAddr().(*net.UDPAddr).AddrPort().Addr())
	case v.leaves:
		v.session.Close()
	}
	if now < v.begins {
		return
	}
	v.header.SequenceNumber++
	v.header.Timestamp += 160
	b, err := (&rtp.Packet{Header: v.header, Payload: bytes.Repeat([]byte{0x90}, 160)}).Marshal()
	if err == nil {
		_, err = v.socket.WriteToUDPAddrPort(b, v.to)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Callers of all kinds come and go, and send on for a while after their calls. However few the ports are, no session takes the
// stream of another. With enough of them each caller is heard; with few, each who sends from where it has said.
func TestNobodyIsHeardAsAnother(t *testing.T) {
	const enough = 400
	registry := codec.Standard()
	for _, size := range []int{2, 8, enough} {
		for _, seed := range []uint64{0, 2, 58} {
			t.Run(fmt.Sprint(size, " ports, seed ", seed), func(t *testing.T) {
				r, ports, by := rand.New(rand.NewPCG(seed, 1)), rangeOf(t, size), NewTraffic(sockets.OneByOne)
				gateway, _ := socketAt(t, host(20))
				var all []*visitor
				shared := false
				for now := range 600 {
					if r.IntN(5) == 0 {
						if v := arrive(t, r, ports, registry, gateway, now); v != nil {
							all = append(all, v)
						} else if size == enough {
							t.Fatal("a call is refused though ports are free")
						}
					}
					all = slices.DeleteFunc(all, func(v *visitor) bool { return now > v.leaves+20 })
					for _, v := range all {
						v.act(t, now)
					}
					for _, v := range all {
						s := v.session
						by.Receive(s, tick(now))
						if s.decode.known && s.decode.ssrc != v.header.SSRC {
							t.Fatalf("tick %d: a caller (%s) is heard with the stream of another, from %s", now, v.kind, s.Source())
						}
						due := size == enough || v.socket.LocalAddr().String() == v.offer.Remote.String()
						if now == v.leaves-1 && due && s.Silence(tick(now)) > 0 {
							t.Errorf("tick %d: a caller (%s) is not heard", now, v.kind)
						}
					}
					shared = shared || ports.Calls() > ports.InUse()+5
				}
				if !shared {
					t.Error("no ports were shared")
				}
			})
		}
	}
}

// Two calls of ours are answered with one address, and the node has one port.
func TestAnswerWithTheAddressOfAnother(t *testing.T) {
	ports, gateway := rangeOf(t, 2), newPeer(t)
	var calls [2]*Session
	for i := range calls {
		var err error
		if calls[i], err = Open(ports, codec.Standard()); err != nil {
			t.Fatal(err)
		}
		defer calls[i].Close()
		apply(t, calls[i], gateway.media(offeranswer.SendRecv), 0)
		calls[i].Send(make([]int16, 160))
	}
	if n := len(gateway.receive(gateway.rtp)); n != 1 || calls[0].Clashes() || !calls[1].Clashes() {
		t.Errorf("the gateway got %d packets, want that of the first call; they clash: %v, %v", n, calls[0].Clashes(), calls[1].Clashes())
	}
	calls[0].Close()
	calls[1].Receive(tick(1))
	if calls[1].Clashes() {
		t.Error("the second clashes with a call that has ended")
	}
}

func TestReportsAtSharedPorts(t *testing.T) {
	for _, mux := range []bool{false, true} {
		list := talkers(t, 8)
		for i, s := range list {
			m, from, to := s.peer.media(offeranswer.SendRecv), s.peer.rtcp, netip.AddrPortFrom(loopback, s.Addr().Port()+1)
			if mux {
				m.Mux, m.RemoteRTCP, from, to = true, m.Remote, s.peer.rtp, s.Addr()
			}
			apply(t, s.Session, m, 0)
			b, err := (&rtcp.ReceiverReport{SSRC: 7, Reports: []rtcp.ReceptionReport{{SSRC: s.SSRC(), FractionLost: uint8(1 + i)}}}).Marshal()
			if err == nil {
				_, err = from.WriteToUDPAddrPort(b, to)
			}
			if err != nil {
				t.Fatal(err)
			}
			s.Receive(2 * reportInterval)
			if loss, ours := s.Stats().PeerLoss*256, s.peer.receive(from); loss != float64(1+i) || len(ours) != 1 {
				t.Errorf("multiplexed %v: session %d knows of a loss of %v, and its peer got %d reports", mux, i, loss, len(ours))
			}
		}
	}
}
