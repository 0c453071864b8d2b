package crowd

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/pcap"
)

// seated is a crowd of callers who sit in rooms, three in the first and one in the second,
// and one more in the first who only listens. They have no calls.
func seated(t *testing.T) (*Crowd, []*Caller) {
	c := &Crowd{rooms: map[string]*room{}, signatures: signature.NewRegistry(1)}
	var callers []*Caller
	for _, s := range []Seat{{Code: "1"}, {Code: "1"}, {Code: "1"}, {Code: "2"}, {Code: "1", Role: history.Listener}} {
		who, err := c.seat(s)
		if err != nil {
			t.Fatal(err)
		}
		who.answer(&caller.Call{}, at(0))
		who.keyed(at(0))
		callers = append(callers, who)
	}
	return c, callers
}

// Bursty or late packets play without a gap once the jitter buffer has adapted. Missing ones cause a gap.
func TestPlayout(t *testing.T) {
	var p playout
	const samples = 160
	breaks := func(from, to int, comes func(n int) time.Duration, stamp func(n int) int) (breaks int) {
		for n := from; n < to; n++ {
			if !p.take(1, uint32(1<<32-1000+samples*stamp(n)), samples, at(0).Add(comes(n))) {
				breaks++
			}
		}
		return breaks
	}
	even, same := func(n int) time.Duration { return time.Duration(n) * frame }, func(n int) int { return n }
	for _, test := range []struct {
		what     string
		from, to int
		comes    func(int) time.Duration
		stamp    func(int) int
		breaks   int
	}{
		{"the first packet", 0, 1, even, same, 1},
		{"an even stream", 1, 100, even, same, 0},
		{"bursts of five", 100, 200, func(n int) time.Duration { return even(n/5*5 + 4) }, same, 0},
		{"half a second late", 200, 201, func(n int) time.Duration { return even(n + 25) }, same, 1},
		{"late as before", 201, 300, func(n int) time.Duration { return even(n + 25) }, same, 0},
		{"two of three are lost", 300, 400, func(n int) time.Duration { return even(300 + 3*(n-300) + 25) }, func(n int) int { return 300 + 3*(n-300) }, 0},
		{"four of five are never sent", 400, 410, func(n int) time.Duration { return even(700 + 5*(n-400)) }, func(n int) int { return 600 + n - 400 }, 10},
	} {
		if got := breaks(test.from, test.to, test.comes, test.stamp); got != test.breaks {
			t.Errorf("%s: %d breaks, want %d", test.what, got, test.breaks)
		}
	}
	if p.take(2, 5, samples, p.last.Add(frame)) != true || p.take(3, 5, samples, p.last.Add(time.Second)) != false {
		t.Error("another source goes on at once, or after a break")
	}
}

// A caller who hears nobody counts as joined after a while, and sooner in a room without speakers.
func TestAlone(t *testing.T) {
	crowd, callers := seated(t)
	crowd.options.MediaTimeout = time.Hour
	callers[0].join(at(1))
	for _, test := range []struct {
		who   *Caller
		since time.Duration
		in    bool
	}{{callers[3], alone - time.Second, false}, {callers[3], alone, true}, {callers[1], alone, false}, {callers[1], unsure, true}} {
		pressed := time.Now().Add(-test.since)
		test.who.pressed = time.Time{} // it calls anew
		test.who.keyed(pressed)
		test.who.wait(time.Now())
		if in := test.who.in(); in.IsZero() == test.in || test.in && !in.Equal(pressed.Add(alone)) {
			t.Errorf("caller %d, %v after its code: in since %v", test.who.id, test.since, in)
		}
	}
}

// mix returns the nth frame of the speakers' mix.
func mix(n int, speakers ...*Caller) []byte {
	var sum [160]int
	for _, s := range speakers {
		loop := s.pair.Loop()
		for i := range sum {
			sum[i] += int(pcap.PCMU.Decode(loop[(160*n+i)%signature.Period]))
		}
	}
	packet := make([]byte, len(sum))
	for i, v := range sum {
		packet[i] = pcap.PCMU.Encode(int16(v))
	}
	return packet
}

// packet returns the nth packet of the speakers' mix.
func packet(n int, speakers ...*Caller) []byte {
	header := []byte{0x80, 0, 0, 0, 0, byte(160 * n >> 16), byte(160 * n >> 8), byte(160 * n), 1, 2, 3, 4}
	return append(header, mix(n, speakers...)...)
}

// A prompt may briefly resemble a signature. That counts neither as hearing a caller nor as joining.
func TestSpeechMatchesNoCaller(t *testing.T) {
	crowd, callers := seated(t)
	l, listener := &callAudio{caller: callers[0], last: at(0)}, newListener(crowd)
	for n := range 50 {
		var sound []*Caller
		if n%20 < 8 {
			sound = callers[1:2]
		}
		listener.take(l, packet(n, sound...), at(0).Add(time.Duration(n)*frame))
	}
	if got := callers[0].snapshot(at(1)); len(got.Hears) > 0 || !got.Joined.IsZero() {
		t.Errorf("%+v", got)
	}
}

// A caller records, with durations: joins and leaves, a speaker's gap, missing packets, an echo, a caller of another room, and a
// listen-only caller, unless that was only a similar sound.
func TestWhatIsHeardAndForHowLong(t *testing.T) {
	crowd, callers := seated(t)
	self, one, other, stranger, quiet := callers[0], callers[1], callers[2], callers[3], callers[4]
	l, listener := &callAudio{caller: self, last: at(0)}, newListener(crowd)
	const second = 50
	begin := at(0)
	for n := range 8 * second {
		var speakers []*Caller
		for _, s := range []struct {
			*Caller
			from, to int
		}{{one, 0, 8 * second}, {other, 0, 60}, {other, 70, 8 * second}, {self, 200, 250}, {stranger, 300, 350}, {quiet, 270, 275}, {quiet, 360, 390}} {
			if n >= s.from && n < s.to {
				speakers = append(speakers, s.Caller)
			}
		}
		if n >= 120 && n < 140 {
			continue // nothing is sent for 0.4 s
		}
		if n == 160 {
			continue // a packet is lost
		}
		listener.take(l, packet(n, speakers...), begin.Add(time.Duration(n)*frame))
	}
	got := self.snapshot(begin.Add(8 * time.Second))
	want := []struct{ who, from, to int }{{one.id, 0, 120}, {other.id, 0, 60}, {other.id, 70, 120}, {one.id, 140, 400}, {other.id, 140, 400},
		{self.id, 200, 250}, {stranger.id, 300, 350}, {quiet.id, 360, 390}}
	near := func(at time.Time, n int) bool {
		return at.Sub(begin.Add(time.Duration(n)*frame)).Abs() <= 130*time.Millisecond
	}
	for _, w := range want {
		if !slices.ContainsFunc(got.Hears, func(s history.Span) bool { return s.Who == w.who && near(s.From, w.from) && near(s.To, w.to) }) {
			t.Errorf("caller %d is not heard from %v to %v", w.who, time.Duration(w.from)*frame, time.Duration(w.to)*frame)
		}
	}
	if len(got.Hears) != len(want) || t.Failed() {
		for _, s := range got.Hears {
			t.Errorf("hears %d from %v to %v", s.Who, s.From.Sub(begin), s.To.Sub(begin))
		}
	}
	if s := got.Silent; len(s) != 1 || s[0].From != begin.Add(120*frame) || s[0].To != begin.Add(140*frame) {
		t.Errorf("silent: %v", s)
	}
	if got.Joined.IsZero() || one.in().IsZero() || !stranger.in().IsZero() {
		t.Error("who is heard, and who hears, is in")
	}
}
