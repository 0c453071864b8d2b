package session

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/g722"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

// widebandCall is a G.722 session and its peer.
type widebandCall struct {
	*Session
	peer *peer
}

// newWidebandCall starts all streams with the same RTP header, so that packets can be compared.
func newWidebandCall(t *testing.T) widebandCall {
	s, _ := open(t)
	s.encode.header.SSRC, s.encode.header.SequenceNumber, s.encode.header.Timestamp = 1, 2, 3
	p := newPeer(t)
	m := p.media(offeranswer.SendRecv)
	m.Format = codec.G722().Format
	apply(t, s, m, 0)
	return widebandCall{s, p}
}

func (c widebandCall) packets() [][]byte { return c.peer.receive(c.peer.rtp) }

func batchingTraffic(t *testing.T) *Traffic {
	if !g722.Vectorized() {
		t.Skip("this CPU has no AVX2")
	}
	by := NewTraffic(sockets.OneByOne)
	t.Cleanup(func() { by.Close() })
	return by
}

func randomValues[T byte | int16](r *rand.Rand, n int) []T {
	values := make([]T, n)
	for i := range values {
		values[i] = T(r.Uint32())
	}
	return values
}

// Each batched session has a twin that works alone. Both get the same lost and reordered packets, and change between their own
// encoder and a shared one.
func TestBatchesChangeNoSampleAndNoPacket(t *testing.T) {
	const calls, ticks = maxListeners + 6, 40
	by, r := batchingTraffic(t), rand.New(rand.NewPCG(7, 22))
	var batched, twins [calls]widebandCall
	for i := range calls {
		batched[i], twins[i] = newWidebandCall(t), newWidebandCall(t)
	}
	shared, _ := batched[0].NewShared()
	twinShared, _ := twins[0].NewShared()
	got, want, prepared := make([]int16, 320), make([]int16, 320), 0
	for n := range ticks {
		var listeners []int
		for i, c := range batched {
			number, payload, lost := n, randomValues[byte](r, 160), r.IntN(20) == 0
			if (n/2+i)%10 == 0 {
				number ^= 1
			}
			for _, to := range []widebandCall{c, twins[i]} {
				to.peer.seq, to.peer.ts = uint16(100+number), uint32(160*number)
				if !lost {
					to.peer.send(to.Session, 9, payload)
				}
			}
			by.Receive(c.Session, tick(n))
			twins[i].Receive(tick(n))
			if c.decode.decoder.(*g722.Decoder).Prepared(c.decode.buffer.Peek()) {
				prepared++
			}
			by.Read(c.Session, got)
			twins[i].Read(want)
			if !slices.Equal(got, want) {
				t.Fatalf("tick %d: call %d decoded other audio than its twin", n, i)
			}
			if n%10 == 9 || r.IntN(4) == 0 {
				listeners = append(listeners, i)
				continue
			}
			by.Send(c.Session, got)
			twins[i].Send(want)
		}
		mix := randomValues[int16](r, 320)
		if by.Encode(shared, mix) != nil || twinShared.Encode(mix) != nil {
			t.Fatal("the shared encoding failed")
		}
		for _, i := range listeners {
			by.SendShared(batched[i].Session, shared)
			twins[i].SendShared(twinShared)
		}
		by.Flush()
		for i, c := range batched {
			if got, want := c.packets(), twins[i].packets(); len(got) != 1 || !slices.EqualFunc(got, want, bytes.Equal) {
				t.Fatalf("tick %d: call %d sent %x, its twin %x", n, i, got, want)
			}
		}
	}
	if prepared < calls*ticks*3/4 {
		t.Errorf("only %d of %d packets were decoded in batches", prepared, calls*ticks)
	}
}

func TestSessionChangesWhileItsFrameIsBatched(t *testing.T) {
	by, frame := batchingTraffic(t), make([]int16, 320)
	renegotiate := func(change func(*offeranswer.Media)) func(*Session) {
		return func(s *Session) {
			m := s.Agreed()
			change(&m)
			apply(t, s, m, 0)
		}
	}
	for name, test := range map[string]struct {
		change  func(*Session)
		packets int
		elapsed uint32
	}{
		"refreshed":     {renegotiate(func(*offeranswer.Media) {}), 1, 160},
		"held":          {renegotiate(func(m *offeranswer.Media) { m.Direction = offeranswer.Inactive }), 0, 160},
		"another codec": {renegotiate(func(m *offeranswer.Media) { m.Format = codec.PCMA().Format }), 0, 160},
		"another ptime": {renegotiate(func(m *offeranswer.Media) { m.PacketTime *= 2 }), 0, 160},
		"overtaken":     {func(s *Session) { s.Send(frame) }, 1, 160},
		"closed":        {(*Session).Close, 0, 0},
	} {
		c := newWidebandCall(t)
		start := c.encode.header.Timestamp
		by.Send(c.Session, frame)
		test.change(c.Session)
		by.Flush()
		if n, elapsed := len(c.packets()), c.encode.header.Timestamp-start; n != test.packets || elapsed != test.elapsed {
			t.Errorf("%s: %d packets in %d timestamp units, want %d in %d", name, n, elapsed, test.packets, test.elapsed)
		}
	}
}

// A call that moves between conferences can be in the batches of two workers. Its peer must get one unbroken stream.
func TestSessionInTheBatchesOfTwoWorkers(t *testing.T) {
	const ticks = 40
	c, frame := newWidebandCall(t), randomValues[int16](rand.New(rand.NewPCG(1, 2)), 320)
	for range 10 {
		c.peer.send(c.Session, 9, make([]byte, 160))
	}
	c.Receive(0)
	var workers sync.WaitGroup
	for range 2 {
		by := batchingTraffic(t)
		workers.Go(func() {
			for range ticks {
				by.Read(c.Session, make([]int16, 320))
				by.Send(c.Session, frame)
				by.Flush()
			}
		})
	}
	workers.Wait()
	packets, encoder, want := c.packets(), g722.New().NewEncoder(), make([]byte, 160)
	if len(packets) < ticks {
		t.Errorf("%d packets in %d ticks", len(packets), ticks)
	}
	for i, packet := range packets {
		if _, err := encoder.Encode(want, frame); err != nil || !bytes.Equal(packet[headerLength:], want) {
			t.Fatalf("packet %d does not continue the stream: %v", i, err)
		}
	}
}

func TestBatchesAllocateNothing(t *testing.T) {
	by, speaker, hearer := batchingTraffic(t), newWidebandCall(t), newWidebandCall(t)
	shared, _ := hearer.NewShared()
	payload, frame, n := make([]byte, 160), make([]int16, 320), 0
	if allocations := testing.AllocsPerRun(50, func() {
		n++
		speaker.decode.buffer.Push(uint16(n), uint32(160*n), payload, tick(n))
		by.Read(speaker.Session, frame)
		by.Send(speaker.Session, frame)
		_ = by.Encode(shared, frame)
		by.SendShared(hearer.Session, shared)
		by.Flush()
	}); allocations != 0 {
		t.Errorf("%v allocations in a tick", allocations)
	}
}
