package playout

import (
	"bytes"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/codectest"
)

func TestSequenceNumbers(t *testing.T) {
	var s sequence
	steps := []struct {
		number   uint16
		extended int64
		what     arrival
	}{
		{65534, 65534, fresh},
		{65535, 65535, fresh},
		{1, 65537, fresh}, // across the wrap, one missing
		{65535, 65535, duplicate},
		{0, 65536, fresh}, // late, and no longer missing
		{0, 65536, duplicate},
		{65533, 65533, fresh}, // from before the first
	}
	for i, step := range steps {
		extended, what := s.take(step.number)
		if what != step.what || extended != step.extended {
			t.Errorf("step %d, %d: %d, %v; want %d, %v", i, step.number, extended, what, step.extended, step.what)
		}
	}
	if s.missing(65533, 65537) {
		t.Error("something is missing where all has come")
	}
	if n, what := s.take(200); what != fresh || n != 65736 {
		t.Errorf("%d, %v after a gap", n, what)
	}
	if !s.missing(65700, 65736) || !s.missing(65000, 65736) {
		t.Error("nothing is missing in a gap")
	}
	if _, what := s.take(72); what != stray {
		t.Error("took a packet that is older than the window")
	}
}

func TestRestartNeedsTwoPackets(t *testing.T) {
	var s sequence
	for n := range uint16(10) {
		s.take(n)
	}
	if _, what := s.take(40000); what != stray {
		t.Error("believed one packet")
	}
	if n, what := s.take(10); what != fresh || n != 10 {
		t.Error("a stray packet stopped the stream")
	}
	if _, what := s.take(40001); what != stray {
		t.Error("believed two packets that were apart")
	}
	if n, what := s.take(40002); what != restart || n != 40002 {
		t.Error("did not begin anew")
	}
	if lost := s.lost(); lost != 0 {
		t.Errorf("lost %d", lost)
	}
}

// TestRTCPJitter: RFC 3550 appendix A.8 by hand.
func TestRTCPJitter(t *testing.T) {
	var j jitter
	for i, arrival := range []int{0, 20, 50, 60, 80} { // the third is 10 ms late, 80 units
		j.observe(uint32(i*160), time.Duration(arrival)*time.Millisecond, 8000)
	}
	// 80/16 = 5, then 5+(80-5)/16, then a sixteenth less.
	if got := j.value >> 4; got != 9 {
		t.Errorf("jitter %d", got)
	}
	j.observe(1<<31, time.Second, 8000) // a jump of the timestamps
	if got := j.value >> 4; got != 9 {
		t.Errorf("after a jump %d", got)
	}
}

// TestTargetFollowsTheNetwork: up with the first late packet, down within seconds,
// and after a longer path no further than it was.
func TestTargetFollowsTheNetwork(t *testing.T) {
	e := newEstimator(8000, 20*time.Millisecond, 200*time.Millisecond)
	clock := int64(0)
	run := func(seconds int, transit int64) {
		for range seconds * 50 {
			clock += 160
			e.observe(transit, clock, false)
		}
	}
	run(20, 1000)
	if e.required != 160 {
		t.Errorf("%d samples without jitter", e.required)
	}
	e.observe(1000+800, clock, true)
	if e.required != 800 {
		t.Errorf("%d samples after one packet that was 100 ms late", e.required)
	}
	run(30, 1000)
	if e.required != 160 {
		t.Errorf("%d samples half a minute later", e.required)
	}
	run(10, 1000+400)
	run(10, 1000+400)
	if e.base != 1400 || e.required != 160 {
		t.Errorf("base %d, target %d samples on a longer path", e.base, e.required)
	}
	run(1, 1000-4000) // half a second of our own clock was missed
	if e.base != -3000 || e.required != 160 {
		t.Errorf("base %d, target %d samples after a stall", e.base, e.required)
	}
}

// TestNoStepAtTheSeams: where a gap begins and ends, and where a pitch period
// is taken out or put in, a tone has no step that it does not have itself.
func TestNoStepAtTheSeams(t *testing.T) {
	for _, rate := range []int{8000, 16000} {
		for f := 90.0; f < 1000; f *= 1.13 {
			tone := make([]int16, rate)
			for i := range tone {
				tone[i] = int16(10000 * math.Sin(2*math.Pi*f*float64(i)/float64(rate)))
			}
			limit := int(10000*2*math.Pi*f/float64(rate)) + 1500
			c := newConcealer(rate)
			n := rate / 50
			out := append([]int16(nil), tone[:4*n]...)
			c.record(out)
			for range 2 {
				gap := make([]int16, n)
				if !c.fill(gap) {
					t.Errorf("%d Hz of %.0f Hz: nothing made up", rate, f)
				}
				out = append(out, gap...)
			}
			back := append([]int16(nil), tone[6*n:8*n]...)
			c.join(back)
			out = append(out, back...)
			if at, step := steepest(out); step > limit {
				t.Errorf("%d Hz of %.0f Hz: a step of %d at sample %d, %d are its own", rate, f, step, at-4*n, limit-1500)
			}
			for _, change := range []func(frame, x []int16, lag int) int{shortenFrame, lengthenFrame} {
				lag, _ := similarity(tone[:n], n/4, n/2, n/2, rate/4000)
				frame := make([]int16, n)
				used := change(frame, tone, lag)
				if at, step := steepest(append(frame, tone[used:used+n]...)); step > limit {
					t.Errorf("%d Hz of %.0f Hz: a step of %d at sample %d", rate, f, step, at)
				}
			}
		}
	}
}

func steepest(pcm []int16) (at, step int) {
	for i := 1; i < len(pcm); i++ {
		if d := max(int(pcm[i])-int(pcm[i-1]), int(pcm[i-1])-int(pcm[i])); d > step {
			at, step = i, d
		}
	}
	return at, step
}

func TestConcealmentEndsWithin60ms(t *testing.T) {
	c := newConcealer(8000)
	c.record(speech(1)[4000:5000])
	frame := make([]int16, 160)
	for i := range 3 {
		if !c.fill(frame) {
			t.Errorf("nothing in frame %d", i)
		}
	}
	if c.fill(frame) || frame[0] != 0 {
		t.Error("still heard after 60 ms")
	}
	fresh := newConcealer(8000)
	if fresh.fill(frame) {
		t.Error("made something out of nothing")
	}
}

// TestConcealsRealSpeech: through each codec, with one packet in 12 lost, what
// is made up has the level of what was lost, and is nearer to it than silence.
func TestConcealsRealSpeech(t *testing.T) {
	for _, c := range codec.Standard().Codecs() {
		rate := map[int]string{8000: "8000", 16000: "16000"}[c.SampleRate]
		pcm := codectest.Speech(t, "flite", "We were away a year ago, you know, and all our women are in Rome now. "+
			"Please say your name after the tone, and then press the pound key to join the others in the room.", rate)
		voiced, level := concealed(t, c, pcm)
		t.Logf("%s: %d voiced frames, level off by %.1f dB", c.Name, voiced, level)
		most := 5.0
		if c.Name == "G726-40" {
			// A loss puts the predictor of G.726 out of step, and it forgets that at this
			// rate half as fast as at the others (leak of 2^-9, not 2^-8): what is repeated
			// is itself off until some ten packets after the loss before.
			most = 6
		}
		if voiced < 10 || level > most {
			t.Errorf("%s: the level of %d made-up frames is off by %.1f dB", c.Name, voiced, level)
		}
	}
}

// concealed counts the made-up frames that stand for loud ones, and by how much
// their level is off on average, in dB.
func concealed(t *testing.T, c codec.Codec, pcm []int16) (count int, off float64) {
	t.Helper()
	encoder, err := c.NewEncoder(c.Format)
	if err != nil {
		t.Fatal(err)
	}
	decoder, err := c.NewDecoder(c.Format)
	if err != nil {
		t.Fatal(err)
	}
	b := New(Config{Decoder: decoder, ClockRate: c.ClockRate, SampleRate: c.SampleRate, MinDelay: 40 * time.Millisecond, MaxDelay: 40 * time.Millisecond})
	random := rand.New(rand.NewPCG(5, 5))
	n := c.SampleRate / 50
	frame, payload := make([]int16, n), make([]byte, 200)
	for i := 0; (i+1)*n <= len(pcm); i++ {
		size, _ := encoder.Encode(payload, pcm[i*n:(i+1)*n])
		if i < 5 || random.IntN(12) > 0 {
			b.Push(uint16(i), uint32(i*c.ClockRate/50), payload[:size], time.Duration(i)*Frame)
		}
		if b.Read(frame) != Concealed || i < 5 {
			continue
		}
		in, out := energy(pcm[(i-2)*n:(i-1)*n]), energy(frame) // the delay is two frames
		if in > float64(n)*500*500 {
			count++
			off += math.Abs(10 * math.Log10((out+1)/in))
		}
	}
	return count, off / float64(max(count, 1))
}

func energy(pcm []int16) float64 {
	sum := 0.0
	for _, s := range pcm {
		sum += float64(s) * float64(s)
	}
	return sum
}

// native is a decoder that conceals by itself.
type native struct{ linear }

func (native) Conceal(pcm []int16) int {
	for i := range pcm {
		pcm[i] = 7777
	}
	return len(pcm)
}

func TestCodecConcealsItself(t *testing.T) {
	b := New(Config{Decoder: native{}, BitRate: 128000})
	frame := make([]int16, 160)
	asked := 0
	for i, p := range stream(counting(16000), 160, onTime) {
		if i%10 != 9 { // ten losses, 200 ms in all
			b.Push(p.seq, p.ts, p.payload, p.arrives)
		}
		if b.Read(frame) == Concealed && frame[80] == 7777 {
			asked++
		}
	}
	if asked < 9 {
		t.Errorf("the codec was asked %d times", asked)
	}
}

func TestShortReadDoesNothing(t *testing.T) {
	b := newBuffer()
	b.Push(1, 1, encode(counting(160)), 0)
	frame := []int16{1, 2, 3}
	if b.Read(frame) != Silence || frame[0] != 0 || b.clock != 0 {
		t.Error("read 20 ms into three samples")
	}
}

// The queue frees a burst's memory when the network is calm again, and loses nothing.
func TestQueueShrinks(t *testing.T) {
	q := newQueue(64000)
	number := int64(0)
	push := func() {
		payload := bytes.Repeat([]byte{byte(number)}, 160)
		q.insert(number, 160*number, payload)
		number++
	}
	push()
	usual := len(q.bytes)
	for range 11 {
		push()
	}
	burst := len(q.bytes)
	for range 10 {
		q.pop()
	}
	for range 5 * calmPackets {
		push()
		if p := q.front(); p.sequence != number-3 || !bytes.Equal(q.payload(p), bytes.Repeat([]byte{byte(p.sequence)}, 160)) {
			t.Fatalf("packet %d holds %v after %d were taken", p.sequence, q.payload(p), number)
		}
		q.pop()
	}
	if now := len(q.bytes); now >= burst || now >= 2*usual {
		t.Errorf("%d octets at first, %d in a burst, %d long after it", usual, burst, now)
	}
}
