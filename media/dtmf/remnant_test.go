package dtmf

import (
	"math"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/playout"
)

// playedOut sends audio through a jitter buffer and a filter. arrival returns the tick in which a packet arrives, or -1 if it is lost.
func playedOut(f *Filter, pcm []int16, arrival func(packet int) int) []int16 {
	const frame = 2 * blockSize
	payloads := make([]byte, len(pcm))
	_, _ = g711.MuLaw().Encode(payloads, pcm) // the lengths are equal
	buffer, out := playout.New(playout.Config{Decoder: g711.MuLaw()}), make([]int16, len(pcm))
	for tick := range len(pcm) / frame {
		for packet := range tick + 1 {
			if arrival(packet) == tick {
				buffer.Push(uint16(packet), uint32(packet*frame), payloads[packet*frame:][:frame], time.Duration(tick)*playout.Frame)
			}
		}
		if played := out[tick*frame:][:frame]; buffer.Read(played) == playout.Concealed {
			f.ProcessConcealed(played)
		} else {
			f.Process(played)
		}
	}
	return out
}

// gap is a run of packets that are lost, or that arrive together with the next one.
type gap struct {
	from, packets int
	lost          bool
}

func (g gap) arrival(packet int) int {
	switch {
	case packet < g.from || packet >= g.from+g.packets:
		return packet
	case g.lost:
		return -1
	}
	return g.from + g.packets
}

func TestAToneWithLateOrLostPacketsIsNotHeard(t *testing.T) {
	const first, maxMicroseconds = 10, 1000
	var gaps []gap
	for from := first; from <= first+6; from++ {
		for _, packets := range []int{1, 2, 6} {
			gaps = append(gaps, gap{from, packets, false}, gap{from, packets, true})
		}
	}
	for _, digit := range digitsByCode {
		tone, _ := Generate(Digit(digit), sampleRate, 100*time.Millisecond, -10)
		for _, offset := range []int{0, 4, 6, 9, 13, 14, 15, 17} {
			pcm := make([]int16, 600*ms)
			copy(pcm[(20*first+offset)*ms:], tone)
			for _, g := range gaps {
				if leak := leaked(playedOut(filterFor(t, sampleRate), pcm, g.arrival), tone, sampleRate); leak > maxMicroseconds {
					t.Errorf("key %c at %d ms with %+v: leaked %.0f µs of tone", digit, offset, g, leak)
				}
			}
		}
	}
}

func TestTheConcealmentOfOtherSoundsIsHeard(t *testing.T) {
	pcm := make([]int16, 600*ms)
	for i := 100 * ms; i < len(pcm); i++ {
		pcm[i] = int16(6000 * math.Sin(2*math.Pi*200*float64(i)/sampleRate))
	}
	heard := playedOut(filterFor(t, sampleRate), pcm, gap{from: 10, packets: 1, lost: true}.arrival)
	for at := 200 * ms; at < len(heard); at += blockSize {
		if energy(heard[at:][:blockSize]) < energy(pcm[at:][:blockSize])/4 {
			t.Errorf("the block at %d ms is blanked", at/ms)
		}
	}
}
