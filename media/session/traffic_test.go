package session

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"testing"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

func newTraffic(t testing.TB) *Traffic {
	t.Helper()
	by := NewTraffic(sockets.Ring)
	t.Cleanup(func() {
		if err := by.Close(); err != nil {
			t.Error(err)
		}
	})
	return by
}

// talker is a session in a call, and its peer.
type talker struct {
	*Session
	peer *peer
}

func talkers(t *testing.T, n int) (list []talker) {
	t.Helper()
	ports := rangeOf(t, 8)
	for range n {
		s, err := Open(ports, codec.Standard())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(s.Close)
		p := newPeer(t)
		apply(t, s, p.media(offeranswer.SendRecv), 0)
		list = append(list, talker{s, p})
	}
	return list
}

// frameOf returns audio that identifies the talker and the tick.
func frameOf(talker, tick int) []int16 {
	pcm := make([]int16, 160)
	for i := range pcm {
		pcm[i] = int16(1000*talker%7000 + 90*tick + i)
	}
	return pcm
}

// Whichever way datagrams leave, each peer gets all of its own, in order, with the audio
// that was sent.
func TestTrafficDeliversAsSendDoes(t *testing.T) {
	for _, c := range []struct {
		name string
		out  func(testing.TB) *Traffic
	}{
		{"one by one", func(testing.TB) *Traffic { return NewTraffic(sockets.OneByOne) }},
		{"by io_uring", newTraffic},
		{"by sendmmsg", func(testing.TB) *Traffic { return NewTraffic(sockets.Messages) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			const ticks = 5
			by, list := c.out(t), talkers(t, 96) // it fills within a tick
			for i := range ticks {
				for k, s := range list {
					by.Send(s.Session, frameOf(k, i))
				}
				by.Flush()
			}
			law, _ := codec.Standard().Static(0)
			encoder, _ := law.NewEncoder(law.Format)
			want := make([]byte, 160)
			for k, s := range list {
				got := s.peer.receive(s.peer.rtp)
				if len(got) != ticks {
					t.Fatalf("peer %d got %d packets, want %d", k, len(got), ticks)
				}
				var first rtp.Packet
				for i, b := range got {
					var p rtp.Packet
					if err := p.Unmarshal(b); err != nil {
						t.Fatal(err)
					}
					if i == 0 {
						first = p
					}
					if n, err := encoder.Encode(want, frameOf(k, i)); err != nil || !bytes.Equal(p.Payload, want[:n]) {
						t.Errorf("peer %d: packet %d has other audio than was sent", k, i)
					}
					if p.SSRC != first.SSRC || p.SequenceNumber != first.SequenceNumber+uint16(i) || p.Timestamp != first.Timestamp+uint32(160*i) {
						t.Errorf("peer %d: packet %d has %v, the first %v", k, i, p.Header, first.Header)
					}
				}
				if st := s.Stats(); st.Sent != ticks || st.SendErrors != 0 {
					t.Errorf("session %d: %d sent, %d errors", k, st.Sent, st.SendErrors)
				}
			}
		})
	}
}

// A failed batched send is counted like a direct one, and affects no others.
func TestTrafficCountsWhatWasNotSent(t *testing.T) {
	by, list := newTraffic(t), talkers(t, 3)
	list[1].source.to = netip.AddrPortFrom(loopback, 0) // which the kernel refuses
	for k, s := range list {
		by.Send(s.Session, frameOf(k, 0))
	}
	by.Flush()
	for k, s := range list {
		sent, failed := uint64(1), uint64(0)
		if k == 1 {
			sent, failed = 0, 1
		}
		if n := len(s.peer.receive(s.peer.rtp)); n != int(sent) {
			t.Errorf("peer %d got %d packets, want %d", k, n, sent)
		}
		st := s.Stats()
		if st.Sent != sent || st.SendErrors != failed || s.reports.packets != uint32(sent) || s.reports.octets != uint32(160*sent) {
			t.Errorf("session %d: %d sent, %d errors, reports of %d packets, %d octets; want %d and %d",
				k, st.Sent, st.SendErrors, s.reports.packets, s.reports.octets, sent, failed)
		}
	}
}

// Sessions are closed by their calls while a worker sends by a traffic.
func TestTrafficWhileSessionsAreClosed(t *testing.T) {
	by := newTraffic(t)
	for round := range 20 {
		list := talkers(t, 8)
		var closing sync.WaitGroup
		for _, s := range list {
			closing.Go(s.Close)
		}
		for i := range 10 {
			for k, s := range list {
				by.Send(s.Session, frameOf(k, i))
			}
			if i%3 == 2 {
				by.Flush()
			}
		}
		closing.Wait()
		by.Flush()
		if n := list[0].ports.InUse(); n != 0 {
			t.Fatalf("round %d: %d pairs of ports are in use after all were closed", round, n)
		}
	}
}

func TestTrafficDoesNotAllocate(t *testing.T) {
	by, list := newTraffic(t), talkers(t, 4)
	frame := frameOf(0, 0)
	n := testing.AllocsPerRun(50, func() {
		for _, s := range list {
			by.Send(s.Session, frame)
		}
		by.Flush()
	})
	if n > 0 {
		t.Errorf("%v allocations in a tick", n)
	}
}

// A packet time of 5 ms puts several datagrams of one session into a traffic.
func TestTrafficTakesSeveralOfOneSession(t *testing.T) {
	by, s := newTraffic(t), talkers(t, 1)[0]
	m := s.peer.media(offeranswer.SendRecv)
	m.PacketTime = FrameTime / 4
	apply(t, s.Session, m, 0)
	by.Send(s.Session, frameOf(0, 0))
	by.Flush()
	var lengths []string
	for _, b := range s.peer.receive(s.peer.rtp) {
		lengths = append(lengths, fmt.Sprint(len(b)))
	}
	if !slices.Equal(lengths, []string{"52", "52", "52", "52"}) {
		t.Errorf("packets of %v octets came, want four of 52", lengths)
	}
}
