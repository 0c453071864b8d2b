package session

import (
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Packets whose length is no multiple of a tick leave as far apart as they are long.
func TestPacketsLeaveEvenly(t *testing.T) {
	for _, length := range []int{30, 35, 50, 10, 20, 40, 60} {
		const rate, frame = 8000, 160
		perPacket := rate * length / 1000
		e := encoding{rest: pacingSamples(perPacket, frame)}
		e.pack.resize(perPacket, frame)
		var left []time.Duration // when packets leave
		for i := range 60 {
			e.pack.add(make([]int16, frame))
			for e.pack.ready() {
				e.pack.pending -= perPacket
				left = append(left, tick(i)+e.wait(rate))
			}
		}
		for i := 1; i < len(left) && length >= 20; i++ {
			if apart := left[i] - left[i-1]; apart != time.Duration(length)*time.Millisecond {
				t.Errorf("packets of %d ms leave %v apart", length, apart)
				break
			}
		}
	}
}

// Relayed, they do so too, whenever in a tick they come.
func TestRelayedPacketsLeaveEvenly(t *testing.T) {
	const length = 30 * time.Millisecond
	for phase := time.Duration(1); phase < FrameTime; phase += time.Millisecond {
		e, last := encoding{rest: 80}, time.Duration(0)
		for i := range 50 {
			come := phase + time.Duration(i)*length
			now := come.Truncate(FrameTime) + FrameTime
			left := now + e.pace(now, length)
			if apart := left - last; i > 3 && apart != length {
				t.Fatalf("packet %d leaves %v after the one before", i, apart)
			}
			last = left
		}
	}
}

// Packets that wait for a part of the tick leave in their order, and without another tick.
func TestPacketsOfThirtyMilliseconds(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	m := p.media(offeranswer.SendRecv)
	m.PacketTime = 30 * time.Millisecond
	apply(t, s, m, 0)
	buf := make([]byte, 2000)
	next := func() (h rtp.Header) {
		t.Helper()
		if err := p.rtp.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
			t.Fatal(err)
		}
		n, err := p.rtp.Read(buf)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := h.Unmarshal(buf[:n]); err != nil || n != headerLength+240 {
			t.Fatalf("%d octets, %v", n, err)
		}
		return h
	}
	var last rtp.Header
	for i := range 30 {
		s.Send(make([]int16, 160))
		if i%3 == 0 {
			continue // no packet is full
		}
		h := next()
		if i > 1 && (h.SequenceNumber != last.SequenceNumber+1 || h.Timestamp != last.Timestamp+240) {
			t.Errorf("%v after %v", h, last)
		}
		last = h
	}
	for range 3 { // the last one waits when the session ends
		s.Send(make([]int16, 160))
	}
	s.Close()
}
