package dtmf

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pion/rtp"
	"pgregory.net/rapid"
)

// frame is 20 ms at 8 kHz.
const frame = 160

func header(sequence uint16, timestamp uint32, marker bool) *rtp.Header {
	return &rtp.Header{SequenceNumber: sequence, Timestamp: timestamp, Marker: marker}
}

// callerStream is a caller's audio and DTMF. Audio uses up sequence numbers, but has no packets here.
type callerStream struct {
	t        testing.TB
	sequence uint16
	clock    uint32 // of the audio
	packets  []numbered
}

type numbered struct {
	sent
	sequence uint16
}

// senderQuirk alters the packets of a press as some sender would; audio continues after it. first is the timestamp of the call's first
// press.
type senderQuirk func(packets []sent, first uint32) []sent

// keep is the sender without quirks.
func keep(packets []sent, _ uint32) []sent { return packets }

// every changes packet after packet.
func every(change func(i int, p *sent, first uint32)) senderQuirk {
	return func(packets []sent, first uint32) []sent {
		for i := range packets {
			change(i, &packets[i], first)
		}
		return packets
	}
}

func both(a, b senderQuirk) senderQuirk {
	return func(packets []sent, first uint32) []sent { return b(a(packets, first), first) }
}

func (p *sent) end() bool          { return p.payload[1]&0x80 != 0 }
func (p *sent) duration() uint16   { return binary.BigEndian.Uint16(p.payload[2:]) }
func (p *sent) lasts(units uint16) { binary.BigEndian.PutUint16(p.payload[2:], units) }

// senders have publicly reported quirks, and similar ones.
var senders = map[string]senderQuirk{
	"RFC 4733": keep,
	"a new timestamp with each packet": every(func(i int, p *sent, _ uint32) {
		p.timestamp += uint32(i * frame)
	}),
	"a new timestamp with each repeated end": func(packets []sent, _ uint32) []sent {
		for i := 1; i < endPackets; i++ {
			packets[len(packets)-endPackets+i].timestamp += uint32(i * frame)
		}
		return packets
	},
	"the same timestamp for all keys":            every(sameTimestamp),
	"the same timestamp for all keys, no marker": both(every(sameTimestamp), every(noMarker)),
	"no marker":                        every(noMarker),
	"a marker on each packet":          every(func(_ int, p *sent, _ uint32) { p.marker = true }),
	"a marker on each of three starts": every(func(i int, p *sent, _ uint32) { p.marker = i < 3 }),
	"an end that is shorter than the last update": every(func(_ int, p *sent, _ uint32) {
		if p.end() {
			p.lasts(p.duration() - frame - 10)
		}
	}),
	"no durations":       every(func(_ int, p *sent, _ uint32) { p.lasts(0) }),
	"no end":             every(func(_ int, p *sent, _ uint32) { p.payload[1] &^= 0x80 }),
	"nothing but an end": func(packets []sent, _ uint32) []sent { return packets[len(packets)-endPackets:] },
	"one end":            func(packets []sent, _ uint32) []sent { return packets[:len(packets)-endPackets+1] },
	"first updates, then an end": func(packets []sent, _ uint32) []sent {
		return append(packets[:2], packets[len(packets)-endPackets:]...)
	},
}

func sameTimestamp(_ int, p *sent, first uint32) { p.timestamp = first }
func noMarker(_ int, p *sent, _ uint32)          { p.marker = false }

// keys sends digits, each for some frames and followed by a pause with audio.
func (l *callerStream) keys(digits string, by senderQuirk, frames, pause func() int) {
	first := l.clock
	for _, d := range digits {
		n := uint32(frames() * frame)
		for _, p := range by(packetsOf(l.t, Digit(d), l.clock, n), first) {
			l.packets = append(l.packets, numbered{p, l.sequence})
			l.sequence++
		}
		quiet := pause()
		l.sequence += uint16(quiet)
		l.clock += n + uint32((endPackets-1+quiet)*frame)
	}
}

func (l *callerStream) heard(r *Receiver) string {
	var digits strings.Builder
	for _, p := range l.packets {
		if d, role := r.Packet(header(p.sequence, p.timestamp, p.marker), p.payload[:]); role == Begins {
			digits.WriteString(d.String())
		}
	}
	return digits.String()
}

func always(n int) func() int { return func() int { return n } }

// Each press of each sender counts once, also of the same key.
func TestEachPressCountsOnce(t *testing.T) {
	const digits = "445566#1*1*0"
	for name, by := range senders {
		t.Run(name, func(t *testing.T) {
			for _, start := range []uint32{0, 0xffffff00} {
				l := &callerStream{t: t, sequence: 65500, clock: start}
				l.keys(digits, by, always(6), always(5))
				if got := l.heard(&Receiver{}); got != digits {
					t.Errorf("received %q, want %q", got, digits)
				}
			}
		})
	}
}

// The network loses up to two packets in a row, and duplicates and reorders some.
func TestEachPressCountsOnceWhateverTheNetworkDoes(t *testing.T) {
	names := slices.Sorted(func(yield func(string) bool) {
		for name := range senders {
			if !yield(name) {
				return
			}
		}
	})
	rapid.Check(t, func(rt *rapid.T) {
		name := rapid.SampledFrom(names).Draw(rt, "sender")
		random := rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 1))
		l := &callerStream{t: t, sequence: uint16(random.Uint32()), clock: random.Uint32()}
		digits := rapid.StringOfN(rapid.SampledFrom([]rune("1234*#")), 1, 20, -1).Draw(rt, "digits")
		l.keys(digits, senders[name], func() int { return 6 + random.IntN(30) }, func() int { return 4 + random.IntN(100) })
		l.disturb(random)
		got, want := []byte(l.heard(&Receiver{})), []byte(digits)
		slices.Sort(got) // one that is late may come behind the next
		slices.Sort(want)
		if string(got) != string(want) {
			rt.Errorf("received %q, want %q", got, want)
		}
	})
}

// disturb loses, duplicates and reorders packets.
func (l *callerStream) disturb(random *rand.Rand) {
	type late struct {
		numbered
		at int
	}
	var arrive []late
	lost := 0
	for _, p := range l.packets {
		if lost < 2 && random.IntN(4) == 0 {
			lost++
			continue
		}
		lost = 0
		at := int(p.sequence - l.packets[0].sequence)
		for range 1 + random.IntN(2) {
			arrive = append(arrive, late{p, at + random.IntN(3)})
		}
	}
	slices.SortStableFunc(arrive, func(a, b late) int { return cmp.Compare(a.at, b.at) })
	l.packets = l.packets[:0]
	for _, p := range arrive {
		l.packets = append(l.packets, p.numbered)
	}
}

// A long press has segments that follow each other (RFC 4733 section 2.5.1.3), here with the last packets of
// one and the first of the next one lost; or durations that begin anew.
func TestLongPressIsOneDigit(t *testing.T) {
	const units = 3*MaxDuration + 500
	for _, lose := range []int{0, 1, 5, 50} {
		l := &callerStream{t: t, clock: 0xffff0000}
		l.keys("7", keep, always(units/frame), always(5))
		l.packets = slices.DeleteFunc(l.packets, func(p numbered) bool { return int(p.duration()) <= lose*frame })
		if got := l.heard(&Receiver{}); got != "7" {
			t.Errorf("without the first %d packets of each segment: %q", lose, got)
		}
	}
	round := &callerStream{t: t}
	round.keys("77", func(packets []sent, _ uint32) []sent {
		for i := range packets {
			packets[i].timestamp = packets[0].timestamp
		}
		return packets
	}, always(units/frame), always(5))
	if got := round.heard(&Receiver{}); got != "77" {
		t.Errorf("with durations that begin anew: %q", got)
	}
}

func TestReceiverCases(t *testing.T) {
	five := func(sequence uint16, ts uint32, marker bool, end bool, duration uint16) numbered {
		p := numbered{sent{ts, marker, [4]byte{5, 10}}, sequence}
		p.lasts(duration)
		if end {
			p.payload[1] |= 0x80
		}
		return p
	}
	other := func(code byte) numbered { return numbered{sent{1, true, [4]byte{code, 10, 0, 160}}, 1} }
	for name, c := range map[string]struct {
		packets []numbered
		want    string
	}{
		"end before start":         {[]numbered{five(5, 1, false, true, 800), five(1, 1, true, false, 160)}, "5"},
		"nothing but the starts":   {[]numbered{five(1, 1, true, false, 160), five(20, 3041, true, false, 160)}, "55"},
		"twice at once, by marker": {[]numbered{five(1, 0, true, false, 160), five(2, 160, true, false, 160)}, "55"},
		"late packet of the first": {[]numbered{five(1, 1, true, false, 160), five(50, 9000, true, false, 160), five(5, 1, false, true, 800)}, "55"},
		"numbers that come round":  {[]numbered{five(1, 1, true, false, 160), five(5, 1, false, true, 800), five(3, 1+1<<16*frame, true, false, 160)}, "55"},
		"unknown events":           {[]numbered{other(16), other(255)}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := (&callerStream{packets: c.packets}).heard(&Receiver{}); got != c.want {
				t.Errorf("received %q, want %q", got, c.want)
			}
		})
	}
}

// Known follows a key that is still held down.
func TestKnownFollowsAPress(t *testing.T) {
	l := &callerStream{t: t}
	l.keys("11", senders["a new timestamp with each packet"], always(20), always(5))
	var r Receiver
	r.Packet(header(l.packets[0].sequence, l.packets[0].timestamp, true), l.packets[0].payload[:])
	for i, p := range l.packets {
		if known := r.Known(header(p.sequence, p.timestamp, p.marker), p.payload[:]); known != (i < len(l.packets)/2) {
			t.Errorf("packet %d: %v", i, known)
		}
	}
}

func FuzzEvent(f *testing.F) {
	f.Add(uint16(0), uint32(0), true, []byte{5, 0x8a, 3, 32}, []byte{5, 10, 0, 160})
	f.Fuzz(func(t *testing.T, sequence uint16, timestamp uint32, marker bool, first, second []byte) {
		var r Receiver
		for i, payload := range [][]byte{first, second, first} {
			d, role := r.Packet(header(sequence+uint16(i%2), timestamp, marker), payload)
			ok := role == Begins
			if ok != d.Valid() {
				t.Errorf("digit %q, %v", d, ok)
			}
		}
		if d, role := r.Packet(header(sequence, timestamp, marker), first); role == Begins {
			t.Errorf("%q twice", d)
		}
	})
}

func TestEventsUnderSeveralSSRCs(t *testing.T) {
	var r Receiver
	start, update, end := []byte{5, 10, 0, 160}, []byte{5, 10, 1, 64}, []byte{5, 0x8a, 1, 224}
	for i, p := range []struct {
		ssrc     uint32
		sequence uint16
		payload  []byte
		want     Role
	}{
		{1, 0, start, Begins}, {1, 2, end, Continues},
		{2, 0, start, Begins}, // a stream for each press, all with the same numbers
		{1, 3, end, Overtaken},
		{3, 700, update, Continues}, {3, 701, end, Continues}, // a relay has changed the SSRC
		{4, 2, end, Begins},
	} {
		h := rtp.Header{SSRC: p.ssrc, SequenceNumber: p.sequence, Marker: p.sequence == 0}
		if _, role := r.Packet(&h, p.payload); role != p.want {
			t.Errorf("packet %d has the role %d, want %d", i, role, p.want)
		}
	}
}
