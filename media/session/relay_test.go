package session

import (
	"slices"
	"sync/atomic"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// relayPair is two sessions with a relay between them.
type relayPair struct {
	t      *testing.T
	caller *peer // at a
	focus  *peer // at b
	a, b   *Session
	relay  *Relay
	by     *Traffic
	now    int
}

func newRelayPair(t *testing.T) *relayPair {
	a, ports := open(t)
	b, err := Open(ports, a.registry)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	r := &relayPair{t: t, caller: newPeer(t), focus: newPeer(t), a: a, b: b, relay: NewRelay(a, b, new(atomic.Uint64))}
	r.by = newTraffic(t)
	apply(t, a, r.caller.media(offeranswer.SendRecv), 0)
	m := r.focus.media(offeranswer.SendRecv)
	m.DTMF = 96 // the two sides number telephone events differently
	apply(t, b, m, 0)
	return r
}

func (r *relayPair) tick() {
	r.relay.Tick(tick(r.now), r.by)
	r.by.Flush()
	r.now++
}

// got are the packets that arrived at a peer.
func (r *relayPair) got(p *peer) (list []rtp.Packet) {
	r.t.Helper()
	for _, b := range p.receive(p.rtp) {
		var packet rtp.Packet
		if err := packet.Unmarshal(b); err != nil {
			r.t.Fatal(err)
		}
		packet.Payload = slices.Clone(packet.Payload)
		list = append(list, packet)
	}
	return list
}

// continuous checks one stream: one SSRC, numbers without gaps, a clock that does not
// go back.
func continuous(t *testing.T, list []rtp.Packet) {
	t.Helper()
	for i, p := range list[1:] {
		last := list[i]
		if p.SSRC != last.SSRC || p.SequenceNumber != last.SequenceNumber+1 || int32(p.Timestamp-last.Timestamp) < 0 {
			t.Errorf("packet %d: %v after %v", i+1, p.Header, last.Header)
		}
	}
}

// Relayed audio arrives unchanged, in one stream with the mixed audio before and after it, even when another node continues it.
func TestRelayedAudioIsOneStream(t *testing.T) {
	r := newRelayPair(t)
	frame, voice := make([]int16, 160), []byte{1, 2, 3, 4}
	r.a.Send(frame) // a prompt of ours
	for range 3 {
		r.focus.send(r.b, 0, voice)
		r.caller.send(r.a, 0, voice)
		r.tick()
	}
	r.a.Send(frame)
	r.a.Send(frame)
	r.focus.seq, r.focus.ts = 60000, 1<<31 // the focus has restarted
	for range 3 {
		r.focus.send(r.b, 0, voice)
		r.tick()
	}
	heard := r.got(r.caller)
	if len(heard) != 9 || !slices.Equal(heard[1].Payload, voice) || !heard[1].Marker || heard[2].Marker {
		t.Fatalf("the caller got %v", heard)
	}
	continuous(t, heard)
	if sent := r.got(r.focus); len(sent) != 3 || !slices.Equal(sent[0].Payload, voice) {
		t.Errorf("the focus got %v", sent)
	}
	if n := r.relay.passed.Load(); n != 9 {
		t.Errorf("%d packets counted of 9 that were passed on", n)
	}
}

// Loss on the one side is seen on the other, and nothing else is.
func TestRelayKeepsGapsAndOrder(t *testing.T) {
	r := newRelayPair(t)
	for i := range 6 {
		switch i {
		case 2:
			r.caller.seq, r.caller.ts = r.caller.seq+1, r.caller.ts+160 // lost
		case 4:
			r.caller.seq, r.caller.ts = r.caller.seq-3, r.caller.ts-480 // comes late
		case 5:
			r.caller.seq, r.caller.ts = r.caller.seq+2, r.caller.ts+320
		}
		r.caller.send(r.a, 0, []byte{byte(i)})
		r.tick()
	}
	var numbers []int
	got := r.got(r.focus)
	for _, p := range got {
		numbers = append(numbers, int(p.SequenceNumber-got[0].SequenceNumber))
	}
	if want := []int{0, 1, 3, 4, 2, 5}; !slices.Equal(numbers, want) {
		t.Errorf("numbers %v, want %v", numbers, want)
	}
}

// A PBX may begin a new clock under its old SSRC, as when it connects another party. Some listeners would drop all that follows.
func TestRelayHidesJumpsOfItsSource(t *testing.T) {
	for name, c := range map[string]struct {
		sequence        uint16
		timestamp, step uint32
		marked          bool
	}{
		"the clock goes back":    {timestamp: 1<<32 - 80000, step: 160, marked: true},
		"the clock leaps ahead":  {timestamp: 1 << 30, step: 160, marked: true},
		"the numbers go back":    {sequence: 1<<16 - 9000, timestamp: 1<<32 - 80000, step: 160, marked: true},
		"a pause keeps its time": {timestamp: 8000, step: 8160},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRelayPair(t)
			for i := range 8 {
				if i == 3 {
					r.caller.seq, r.caller.ts = r.caller.seq+c.sequence, r.caller.ts+c.timestamp
				}
				r.caller.send(r.a, 0, []byte{byte(i)})
				r.tick()
			}
			got := r.got(r.focus)
			if len(got) < 6 {
				t.Fatalf("the focus got %v", got)
			}
			continuous(t, got)
			if step := got[3].Timestamp - got[2].Timestamp; step != c.step || got[3].Marker != c.marked || got[4].Marker {
				t.Errorf("the clock advances by %d, want %d: %v", step, c.step, got)
			}
		})
	}
}

// Digits pass as events, numbered as the other side has it.
func TestRelayTranslatesEvents(t *testing.T) {
	r := newRelayPair(t)
	r.caller.send(r.a, 0, []byte{1})
	r.caller.send(r.a, 101, []byte{5, 0x0a, 0, 160})
	r.tick()
	got := r.got(r.focus)
	if len(got) != 2 || got[1].PayloadType != 96 || got[0].PayloadType != 0 || got[1].Payload[0] != 5 {
		t.Errorf("the focus got %v", got)
	}
	m := r.focus.media(offeranswer.SendRecv)
	m.DTMF = 0
	apply(t, r.b, m, tick(r.now))
	r.caller.send(r.a, 101, []byte{5, 0x8a, 0, 160})
	r.caller.send(r.a, 0, []byte{1})
	r.tick()
	more := r.got(r.focus)
	if len(more) != 1 || more[0].SequenceNumber != got[1].SequenceNumber+1 {
		t.Errorf("an event that the other side cannot take: %v after %v", more, got[1].Header)
	}
}

// Events in a stream of their own keep one timestamp for each key, and take nothing from the audio between them.
func TestRelayMergesEventsOfAnotherSSRC(t *testing.T) {
	r := newRelayPair(t)
	r.caller.send(r.a, 0, []byte{1})
	for i := range 6 {
		event := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: 101, SSRC: 99, SequenceNumber: uint16(i), Timestamp: uint32(i / 3 * 480)},
			Payload: []byte{4, byte(i % 3 / 2 * eventEnd), 0, byte(80 * (i%3 + 1))}}
		b, _ := event.Marshal()
		if _, err := r.caller.rtp.WriteToUDPAddrPort(b, r.a.Addr()); err != nil {
			t.Fatal(err)
		}
		r.caller.send(r.a, 0, []byte{1})
		r.tick()
	}
	got := r.got(r.focus)
	var starts []uint32
	for i, p := range got {
		if p.SequenceNumber != got[0].SequenceNumber+uint16(i) || p.PayloadType == 0 && p.Timestamp != got[0].Timestamp+uint32(i/2*160) {
			t.Errorf("packet %d is %+v, which does not continue %+v", i, p.Header, got[0].Header)
		}
		if p.PayloadType != 0 {
			starts = append(starts, p.Timestamp-got[0].Timestamp)
		}
	}
	if want := []uint32{160, 160, 160, 640, 640, 640}; !slices.Equal(starts, want) {
		t.Errorf("the events have the timestamps %v, want %v", starts, want)
	}
	if lost := r.a.Stats().Playout.Lost; lost != 0 {
		t.Errorf("%d packets count as lost, want none", lost)
	}
}

// The end packets of the access code's last digit do not reach the conference, and a digit that the conference consumed is not delivered
// again afterwards.
func TestRelayTakesEachDigitOnce(t *testing.T) {
	r := newRelayPair(t)
	event := []byte{11, 0x0a, 0, 160} // the pound key
	r.caller.send(r.a, 101, event)
	r.a.Receive(tick(r.now))
	if _, _, ok := r.a.Digit(); !ok {
		t.Fatal("no digit here")
	}
	r.relay = NewRelay(r.a, r.b, new(atomic.Uint64))
	r.caller.send(r.a, 101, event)
	r.tick()
	if got := r.got(r.focus); len(got) != 0 {
		t.Errorf("the key was passed on: %v", got)
	}
	r.caller.ts += 800
	r.caller.send(r.a, 101, event)
	r.caller.send(r.a, 101, event)
	r.tick()
	if got := r.got(r.focus); len(got) != 2 {
		t.Errorf("another key: %v", got)
	}
	r.caller.send(r.a, 101, event)
	r.a.Receive(tick(r.now))
	if d, _, ok := r.a.Digit(); ok {
		t.Errorf("after the relay it is taken again: %v", d)
	}
}

// Neither strays nor the packets of a held call are relayed.
func TestRelayPassesOnOnlyThePeers(t *testing.T) {
	r := newRelayPair(t)
	stranger := newPeer(t)
	r.caller.send(r.a, 0, []byte{1})
	r.tick()
	for range 3 {
		stranger.send(r.a, 0, []byte{2})
	}
	r.tick()
	apply(t, r.a, r.caller.media(offeranswer.Inactive), tick(r.now))
	r.caller.send(r.a, 0, []byte{3})
	r.focus.send(r.b, 0, []byte{4})
	r.tick()
	if got := r.got(r.focus); len(got) != 1 {
		t.Errorf("the focus got %v", got)
	}
	if got := r.got(r.caller); len(got) != 0 {
		t.Errorf("the caller on hold got %v", got)
	}
	if st := r.a.Stats(); st.Strays != 3 || st.Received != 2 {
		t.Errorf("%+v", st)
	}
}

// Both sides get reports of what this node received from them.
func TestRelayReports(t *testing.T) {
	r := newRelayPair(t)
	for range 500 {
		r.caller.send(r.a, 0, []byte{1})
		r.focus.send(r.b, 0, []byte{1})
		r.tick()
	}
	for name, p := range map[string]*peer{"caller": r.caller, "focus": r.focus} {
		reports := p.receive(p.rtcp)
		if len(reports) == 0 {
			t.Fatalf("no report for the %s", name)
		}
		packets, err := rtcp.Unmarshal(reports[len(reports)-1])
		if err != nil {
			t.Fatal(err)
		}
		report, ok := packets[0].(*rtcp.SenderReport)
		if !ok || len(report.Reports) != 1 || report.Reports[0].SSRC != 7 || report.Reports[0].TotalLost != 0 || report.PacketCount == 0 {
			t.Errorf("%s: %v", name, packets)
		}
	}
}

func TestRelayAllocatesNothing(t *testing.T) {
	r := newRelayPair(t)
	for range 6 * maxDrain {
		r.caller.send(r.a, 0, []byte{1})
	}
	allocations := testing.AllocsPerRun(5, func() { r.tick() })
	if got := len(r.got(r.focus)); allocations > 0 || got != 6*maxDrain {
		t.Errorf("%v allocations in a tick, %d packets passed on", allocations, got)
	}
}
