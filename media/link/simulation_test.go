package link

import (
	"cmp"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/playout"
)

const ms = time.Millisecond

// lateness draws how late something is that was due at a time.
type lateness func(r *rand.Rand, at time.Duration) time.Duration

func (l lateness) draw(r *rand.Rand, at time.Duration) time.Duration {
	if l == nil {
		return 0
	}
	return l(r, at)
}

func constant(d time.Duration) lateness {
	return func(*rand.Rand, time.Duration) time.Duration { return d }
}

func uniform(most time.Duration) lateness {
	return func(r *rand.Rand, _ time.Duration) time.Duration { return time.Duration(r.Int64N(int64(most))) }
}

func exponential(mean time.Duration) lateness {
	return func(r *rand.Rand, _ time.Duration) time.Duration {
		return time.Duration(r.ExpFloat64() * float64(mean))
	}
}

// oneIn makes a lateness rare.
func (l lateness) oneIn(n int) lateness {
	return func(r *rand.Rand, at time.Duration) time.Duration {
		if r.IntN(n) > 0 {
			return 0
		}
		return l(r, at)
	}
}

func (l lateness) between(from, to time.Duration) lateness {
	return func(r *rand.Rand, at time.Duration) time.Duration {
		if at < from || at >= to {
			return 0
		}
		return l(r, at)
	}
}

// simulation is one direction of a link in injected time. A real speaker says words, and a real voice plays them.
type simulation struct {
	seed   uint64
	length time.Duration
	phase  time.Duration // of the receiver's ticks, after the sender's
	ppm    time.Duration // by which the sender's clock is slow
	fluent bool          // the speaker never pauses for long enough to end the talkspurt

	network, sender, receiver lateness // of datagrams, and of the nodes' ticks
	lossPercent               int
}

// A word is a tone, and then silence. Their lengths are in ticks.
const toneTicks, wordTicks = 14, 20

// outcome is what the listener has heard.
type outcome struct {
	delays    []time.Duration // of each word, from the sender's tick to the receiver's
	concealed int             // audible frames that were made up
	shifted   int             // audible frames that were lengthened or shortened
}

type arrival struct {
	at       time.Duration
	datagram []byte
}

// ticks reports when a node's ticks are due and when they begin. Like the engine, it skips those that are a frame late.
func (s simulation) ticks(r *rand.Rand, first, interval time.Duration, late lateness, tick func(due, begun time.Duration, missed int)) {
	for due := first; due < s.length; due += interval {
		begun := due + late.draw(r, due)
		missed := (begun - due) / interval
		due += missed * interval
		tick(due, begun, int(missed))
	}
}

var simulatedAddress = netip.MustParseAddrPort("192.0.2.1:1")

// simulatedLink returns a link of a hub that does not run. It opens the datagrams of another link, if one is given.
func simulatedLink(t testing.TB, now *time.Duration, from *Link) *Link {
	h := NewHub(Config{Conn: &tap{}, Address: simulatedAddress, Now: func() time.Duration { return *now }})
	l, err := h.link("other")
	if err == nil {
		err = l.learn(cmp.Or(from, l).ours)
	}
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// speak returns the datagrams in the order of their arrival, and when each word began.
func (s simulation) speak(l *Link) (arrivals []arrival, words []time.Duration) {
	r, speaker := rand.New(rand.NewPCG(s.seed, 1)), l.hub.Speaker("p")
	speaker.To([]*Link{l})
	speaker.ticks = math.MaxUint32/160 - r.Uint32N(1000) // the timestamps wrap
	word := make([]int16, 160*wordTicks)
	for i := range 160 * toneTicks {
		word[i] = int16(8000 * math.Cos(2*math.Pi*140*float64(i)/8000))
	}
	at := 0 // the tick within the word; below 0 in a pause
	s.ticks(r, 0, playout.Frame+playout.Frame*s.ppm/1e6, s.sender, func(due, begun time.Duration, missed int) {
		speaker.Miss(missed)
		if at == 0 {
			words = append(words, due)
		}
		if at < 0 {
			speaker.Pause()
		} else if speaker.Say(word[160*at:][:160], 8000, FrameInfo{}); r.IntN(100) >= s.lossPercent {
			arrivals = append(arrivals, arrival{begun + s.network.draw(r, due), slices.Clone(l.hub.config.Conn.(*tap).last)})
		}
		if at++; at == wordTicks {
			at = 0
			if !s.fluent && r.IntN(8) == 0 {
				at = -r.IntN(100)
			}
		}
	})
	slices.SortStableFunc(arrivals, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })
	return arrivals, words
}

// run plays the words. Without lowDelay, the jitter buffer alone chooses the delay.
func (s simulation) run(t testing.TB, lowDelay bool) (o outcome) {
	const uptime = 1000 * time.Hour // of the receiver
	var now time.Duration
	out := simulatedLink(t, new(time.Duration), nil)
	in := simulatedLink(t, &now, out)
	arrivals, words := s.speak(out)
	v, pcm, zeros := in.hub.Expect("p", in, func() {}), make([]int16, 160), math.MaxInt32/2
	s.ticks(rand.New(rand.NewPCG(s.seed, 2)), s.phase, playout.Frame, s.receiver, func(due, begun time.Duration, _ int) {
		for ; len(arrivals) > 0 && arrivals[0].at < begun; arrivals = arrivals[1:] {
			now = uptime + arrivals[0].at
			in.hub.take(arrivals[0].datagram, simulatedAddress)
		}
		o.read(v, pcm, uptime+due, lowDelay)
		for i, sample := range pcm {
			if zeros++; sample == 0 {
				continue
			}
			if zeros > len(pcm) {
				next, _ := slices.BinarySearch(words, begun)
				o.delays = append(o.delays, due+time.Duration(i)*ms/8-words[next-1])
			}
			zeros = 0
		}
	})
	return o
}

// read reads a frame, and counts its flaws.
func (o *outcome) read(v *Voice, pcm []int16, due time.Duration, lowDelay bool) {
	clear(pcm)
	b := v.buffer
	if b == nil {
		return
	}
	before := b.Stats()
	v.Read(pcm, due, lowDelay)
	switch after := b.Stats(); {
	case slices.Max(pcm) == 0:
	case after.Concealed > before.Concealed:
		o.concealed++
	case after.Stretched+after.Shortened > before.Stretched+before.Shortened:
		o.shifted++
	}
}

// atAllPhases sums up a run for each of some phases, without the words that a new link needs to settle.
func (s simulation) atAllPhases(t testing.TB, phases int, lowDelay bool) (sum outcome) {
	for i := range phases {
		s.seed, s.phase = uint64(i), playout.Frame*time.Duration(i)/time.Duration(phases)
		o := s.run(t, lowDelay)
		sum = outcome{append(sum.delays, o.delays[15:]...), sum.concealed + o.concealed, sum.shifted + o.shifted}
	}
	slices.Sort(sum.delays)
	return sum
}

func (o outcome) percentile(p int) time.Duration {
	return o.delays[(len(o.delays)-1)*p/100].Round(ms / 10)
}
