package session

import (
	"testing"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
)

// A stall causes a gap, not a lasting delay: timestamps follow the clock, and sequence numbers stay contiguous.
func TestMissedTicksAreNoDelay(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	by := NewTraffic(sockets.OneByOne)
	defer by.Close()
	shared, err := s.NewShared()
	if err != nil {
		t.Fatal(err)
	}
	defer shared.Close()
	frame := make([]int16, 160)
	by.Send(s, frame)
	by.Missed(2)
	by.Send(s, frame)
	by.Missed(3)
	if err := shared.Encode(frame); err != nil || !by.SendShared(s, shared) {
		t.Fatal("not shared", err)
	}
	by.Missed(0)
	by.Send(s, frame)
	var at []uint32
	var marked []bool
	for i, b := range p.receive(p.rtp) {
		var packet rtp.Packet
		if err := packet.Unmarshal(b); err != nil {
			t.Fatal(err)
		}
		at, marked = append(at, packet.Timestamp), append(marked, packet.Marker)
		if first := packet.SequenceNumber - uint16(i); i > 0 && first != s.encode.header.SequenceNumber-4 {
			t.Errorf("packet %d has the number %d", i, packet.SequenceNumber)
		}
	}
	if len(at) != 4 || at[1]-at[0] != 3*160 || at[2]-at[1] != 4*160 || at[3]-at[2] != 160 || !marked[1] || !marked[2] || marked[3] {
		t.Errorf("timestamps %v, markers %v", at, marked)
	}
}

// Audio received during a stall is dropped, because the node's calls have failed over by then. DTMF digits are still delivered.
func TestNothingOldIsHeardAfterAStall(t *testing.T) {
	r := newRelayPair(t)
	voice := make([]byte, 160) // full scale
	said := func() {
		for range 2 * maxDrain {
			r.caller.send(r.a, 0, voice)
		}
		for range 3 {
			r.caller.send(r.a, 101, []byte{5, 0x8a, 0, 160})
		}
	}

	said()
	r.by.Missed(int(stall / FrameTime))
	r.tick()
	r.by.Missed(0)
	r.caller.send(r.a, 0, voice)
	r.tick()
	heard := r.got(r.focus)
	if len(heard) != 4 || heard[0].PayloadType != 96 || heard[3].PayloadType != 0 {
		t.Errorf("relayed: %v", heard)
	}

	said()
	r.by.Missed(int(stall / FrameTime))
	r.by.Receive(r.a, tick(r.now))
	r.by.Missed(0)
	for n, pcm := 0, make([]int16, 160); n < 20; n++ {
		if _, status := r.a.Read(pcm); status == playout.Voice {
			t.Fatalf("something old is played %d frames after the stall", n)
		}
		r.now++
		r.by.Receive(r.a, tick(r.now))
	}
	if digit, _, pressed := r.a.Digit(); !pressed || digit != '5' {
		t.Errorf("pressed 5, got %q %t", digit, pressed)
	}
}
