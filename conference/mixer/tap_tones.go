package mixer

import "github.com/conclave-voice/conclave/media/dtmf"

// WithoutTones keeps DTMF tones from a tap, whatever their senders have negotiated. Listeners still hear them. The tap gets each voice one
// frame late. It is not for a mixer with outlets.
func WithoutTones(t Tap) Tap { return &tonelessTap{Tap: t, voices: map[*Port]*tonelessVoice{}} }

// tonelessTap filters each voice by itself, because in the mix another's speech would hide a tone from the detector.
type tonelessTap struct {
	Tap
	voices map[*Port]*tonelessVoice
	change [maxFrame]int32 // what the filters have done to this tick's voices
	frame  [maxFrame]int16
}

type tonelessVoice struct {
	filter *dtmf.Filter
	rate   int
	mixed  bool // in this tick
}

func (t *tonelessTap) Voice(p *Port, rate int, pcm []int16) {
	v := t.voices[p]
	if v == nil || v.rate != rate {
		filter, _ := dtmf.NewFilter(rate) // it knows every rate of a mix
		v = &tonelessVoice{filter: filter, rate: rate}
		t.voices[p] = v
	}
	v.mixed = true
	filtered := t.frame[:copy(t.frame[:], pcm)]
	v.filter.Process(filtered)
	for i := range pcm {
		t.change[i] += int32(filtered[i]) - int32(pcm[i])
	}
	t.Tap.Voice(p, rate, filtered)
}

func (t *tonelessTap) Frame(rate int, mix []int16) {
	for p, v := range t.voices {
		if !v.mixed { // the frame that its filter holds has only faded out
			delete(t.voices, p)
		}
		v.mixed = false
	}
	for i, sample := range mix {
		t.frame[i], t.change[i] = saturate(int32(sample)+t.change[i]), 0
	}
	t.Tap.Frame(rate, t.frame[:len(mix)])
}
