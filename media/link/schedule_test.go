package link

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/testenv"
)

// phases is how many runs each simulation has.
func phases() int {
	if testenv.LongRun() {
		return 20
	}
	return 3
}

// compare returns the outcomes with the jitter buffer alone, and with the schedule.
func (s simulation) compare(t *testing.T) (buffered, scheduled outcome) {
	t.Helper()
	b, o := s.atAllPhases(t, phases(), false), s.atAllPhases(t, phases(), true)
	t.Logf("buffered / scheduled: median delay %v / %v, p99 %v / %v, concealed %d / %d, shifted %d / %d",
		b.percentile(50), o.percentile(50), b.percentile(99), o.percentile(99), b.concealed, o.concealed, b.shifted, o.shifted)
	return b, o
}

// The two directions of a link, and the links of further nodes, differ only in phase and drift.
func TestACleanLinkAddsLittleDelay(t *testing.T) {
	for name, s := range map[string]simulation{
		"equal clocks":           {},
		"slow sender":            {ppm: 200},
		"fast sender":            {ppm: -200},
		"slow sender, no pauses": {ppm: 200, fluent: true},
		"fast sender, no pauses": {ppm: -200, fluent: true},
	} {
		t.Run(name, func(t *testing.T) {
			s.length, s.network, s.sender, s.receiver = time.Minute, uniform(ms/2), uniform(ms), uniform(ms)
			if _, o := s.compare(t); o.percentile(99) > 25*ms || o.concealed > 0 {
				t.Error("want at most 25 ms, and nothing concealed")
			}
		})
	}
}

func TestABadLinkSoundsNoWorseForTheSchedule(t *testing.T) {
	for name, s := range map[string]simulation{
		"5 ms of jitter":       {network: uniform(5 * ms)},
		"60 ms of jitter":      {network: uniform(60 * ms)},
		"a short tail":         {network: exponential(ms)},
		"a long tail":          {network: exponential(5 * ms)},
		"loss":                 {network: uniform(ms), lossPercent: 5},
		"loss and jitter":      {network: uniform(30 * ms), lossPercent: 5},
		"late sender":          {sender: uniform(15 * ms).oneIn(20)},
		"late receiver":        {receiver: uniform(15 * ms).oneIn(20)},
		"receiver skips ticks": {receiver: uniform(70 * ms).oneIn(200)},
	} {
		t.Run(name, func(t *testing.T) {
			s.length = time.Minute
			if b, o := s.compare(t); o.concealed > b.concealed || o.percentile(50) > b.percentile(50) {
				t.Error("want no more concealment and no more delay")
			}
		})
	}
}

// Nothing foretells the first late packet of a steady link. It may cost what a full buffer would have held, but only once.
func TestASteadyLinkSurprisesOnlyOnce(t *testing.T) {
	for name, s := range map[string]simulation{
		"jitter begins":      {network: uniform(30*ms).between(20*time.Second, time.Hour)},
		"spikes":             {network: uniform(30 * ms).oneIn(200)},
		"sender skips ticks": {sender: uniform(70 * ms).oneIn(200)},
	} {
		t.Run(name, func(t *testing.T) {
			s.length = 2 * time.Minute
			if b, o := s.compare(t); o.concealed > b.concealed+2*phases() {
				t.Error("want at most two more concealed frames for each run")
			}
		})
	}
}

func TestALinkBecomesSteadyAgain(t *testing.T) {
	for name, network := range map[string]lateness{
		"after jitter":     uniform(30*ms).between(10*time.Second, 20*time.Second),
		"on a longer path": constant(100*ms).between(10*time.Second, time.Hour),
	} {
		s := simulation{length: 150 * time.Second, phase: 10 * ms, fluent: true, network: network}
		delays, least := s.run(t, true).delays, s.phase+network(nil, s.length)
		if wary, last := delays[len(delays)/3], delays[len(delays)-1]; wary < least+playout.Frame || last != least {
			t.Errorf("%s: the delay is %v and later %v, want a frame more than %v and later that", name, wary, last, least)
		}
	}
}

// BenchmarkVoice is the receiver's work for a packet of a clean link, in talkspurts of 3 s, or without a pause.
func BenchmarkVoice(b *testing.B) {
	for name, fluent := range map[string]bool{"talkspurts": false, "fluent": true} {
		out := simulatedLink(b, new(time.Duration), nil)
		arrivals, _ := simulation{length: time.Minute, fluent: fluent, network: uniform(ms)}.speak(out)
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				var now time.Duration
				in := simulatedLink(b, &now, out)
				v, pcm, datagram := in.hub.Expect("p", in, func() {}), make([]int16, 160), []byte(nil)
				due := playout.Frame / 2
				for _, a := range arrivals {
					for ; due < a.at; due += playout.Frame {
						v.Read(pcm, due, true)
					}
					now, datagram = a.at, append(datagram[:0], a.datagram...)
					in.hub.take(datagram, simulatedAddress)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(arrivals)), "ns/packet")
		})
	}
}
