package phone

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pion/rtcp"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var localhost = netip.MustParseAddr("127.0.0.1")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startPool returns one with four streams.
func startPool(t *testing.T) *Pool {
	first := uint16(loopback.Ports(t, 34))
	ports, err := sockets.NewPorts(localhost, first, first+33)
	must(t, err)
	router := sfu.NewRouter(sfu.Config{MaxBitrate: 1e9, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	var running sync.WaitGroup
	running.Go(func() { _ = router.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return NewPool(router, ports, hclog.NewNullLogger())
}

func callOf(customer string) Call {
	return Call{Customer: customer, Local: localhost, Origin: func() Origin { return Origin{Signaling: localhost} }}
}

func TestACustomerLeavesPortsToOthers(t *testing.T) {
	pool := startPool(t)
	for range 2 { // closed streams are free again
		var streams []*Stream
		for _, customer := range []string{"a", "a", "b"} {
			s, err := pool.Open(callOf(customer))
			must(t, err)
			if streams = append(streams, s); len(streams) == 2 {
				if _, err := pool.Open(callOf("a")); !errors.Is(err, ErrNoShare) {
					t.Fatalf("a third stream: %v", err)
				}
			}
		}
		for _, s := range streams {
			s.Close()
		}
	}
}

func TestLatch(t *testing.T) {
	at, now := netip.MustParseAddrPort, time.Now()
	named, outside, neighbour := at("198.51.100.1:4002"), at("192.0.2.1:1000"), at("192.0.2.1:2000")
	origin := Origin{Signaling: outside.Addr(), Audio: outside.Addr()}
	var l latch
	l.signal(named)
	if _, known := l.target(origin); known {
		t.Error("a host that only the SDP names is sent video")
	}
	if l.plausible(outside, origin) {
		t.Error("another port is learned although the audio shows no NAT")
	}
	origin.NAT = true
	if !l.plausible(outside, origin) || l.plausible(at("203.0.113.1:1000"), origin) {
		t.Error("behind a NAT, exactly the audio's host must be plausible")
	}
	if !l.acceptOther(neighbour) || !l.acceptMedia(outside, 1, now) {
		t.Error("media does not replace a keep-alive")
	}
	if l.acceptOther(neighbour) || l.acceptMedia(neighbour, 2, now.Add(time.Hour)) || l.acceptMedia(neighbour, 1, now) {
		t.Error("a neighbour has taken the stream")
	}
	l.signal(named)
	if to, _ := l.target(origin); to != outside {
		t.Errorf("after a session refresh, video goes to %v", to)
	}
	if !l.acceptMedia(neighbour, 1, now.Add(moveTime)) {
		t.Error("a new port of the NAT is not followed")
	}
}

// endpoint is a phone with rtcp-mux.
type endpoint struct {
	*Stream
	conn *net.UDPConn
}

func connect(t *testing.T, pool *Pool, c Call, line offeranswer.VideoLine) endpoint {
	s, err := pool.Open(c)
	must(t, err)
	t.Cleanup(s.Close)
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(s.pair.RTP.Addr()))
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	line.Mux = true
	must(t, s.Apply(offeranswer.Video{VideoLine: line, Remote: netip.MustParseAddrPort(conn.LocalAddr().String())}, line.Formats))
	return endpoint{s, conn}
}

// next returns a datagram, or nothing after a frame's time.
func (e endpoint) next() []byte {
	b := make([]byte, maxDatagram)
	_ = e.conn.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	n, _ := e.conn.Read(b)
	return b[:n]
}

func has[T rtcp.Packet](compound []byte) bool {
	packets, _ := rtcp.Unmarshal(compound)
	return slices.ContainsFunc(packets, func(p rtcp.Packet) bool { _, is := p.(T); return is })
}

// The sender obeys only the request that it has announced. The receiver has announced a lower bitrate than the sender's.
func TestKeyFrameRequests(t *testing.T) {
	for _, method := range []string{"PLI", "FIR", "INFO"} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			pool, c, line := startPool(t), callOf("a"), offeranswer.NewVideoLine(offeranswer.DecodeVideoFormats("VP8 120"), offeranswer.Local{})
			informed, inform := context.WithCancel(t.Context())
			defer inform()
			c.RequestKeyFrame, line.PLI, line.FIR = inform, method == "PLI", method == "FIR"
			sender := connect(t, pool, c, line)
			line.Bitrate = 384_000
			receiver := connect(t, pool, c, line)
			room := pool.router.NewRoom(sfu.RoomConfig{MaxSources: 2, Voices: func() []selection.Voice { return nil }})
			defer room.Close()
			room.SetMembers([]sfu.Member{{ID: "s", Peer: sender.Peer(), Visible: true}, {ID: "r", Peer: receiver.Peer(), Sees: true}}, "")
			for n := range 1500 {
				feedback, interFrame := sender.next(), byte(1)
				if line.PLI && has[*rtcp.PictureLossIndication](feedback) || has[*rtcp.FullIntraRequest](feedback) || informed.Err() != nil {
					interFrame = 0
				}
				_, err := sender.conn.Write([]byte{0x80, line.Formats[0].PayloadType, byte(n >> 8), byte(n), 0, 0, 0, 0, 0, 0, 0, 7, 0x10, interFrame})
				must(t, err)
				if got := receiver.next(); len(got) > 0 && !sockets.IsRTCP(got) {
					if (informed.Err() != nil) != (method == "INFO") {
						t.Error("the key frame was requested by the wrong method")
					}
					return
				}
			}
			t.Error("no picture has arrived")
		})
	}
}
