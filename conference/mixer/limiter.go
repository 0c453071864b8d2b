package mixer

import "github.com/conclave-voice/conclave/media/vector"

const (
	// ceiling is the limiter's threshold, -1.9 dBFS. Above it the whole mix is attenuated.
	ceiling = 26_300
	// recovery is the gain's release per frame: 0.9 dB, 45 dB/s.
	recovery = unity * 109 / 100
	// holdFrames is how many frames a reduced gain is held, so that a low note constantly above the ceiling is attenuated evenly.
	holdFrames = 5
	// quickest is the minimum attack time as a fraction of a second: 1 ms. Samples above the ceiling during the attack are soft-clipped
	// (see knee).
	quickest = 1000
)

// limiter attenuates a mix that would clip. It looks ahead within the frame: the gain falls from the frame's start to its first sample
// over the ceiling, and then stays, which preserves the waveform. The zero value is ready.
type limiter struct {
	lowered int // unity minus the gain
	hold    int // frames before it may rise
}

// plan returns the gain for a frame with the given peak; first returns the index of its first sample over a limit. If the gain is
// constant, no sample exceeds the ceiling.
func (l *limiter) plan(peak int, first func(over int) int, rate int) ramp {
	gain := unity - l.lowered
	need := unity
	if peak > ceiling {
		need = ceiling * unity / peak
	}
	switch {
	case need < gain:
		l.lowered, l.hold = unity-need, holdFrames
		return ramp{gain, need, max(first(ceiling*unity/gain), rate/quickest)}
	case gain == unity:
		return ramp{unity, unity, 0}
	case l.hold > 0:
		l.hold--
		return ramp{gain, gain, 0}
	}
	up := min(gain*recovery/unity, need)
	l.lowered = unity - up
	return ramp{gain, up, rate / 50}
}

// idle reports whether there is no attenuation.
func (l *limiter) idle() bool { return l.lowered == 0 }

// limit is plan for one signal.
func (l *limiter) limit(pcm []int32, rate int) ramp {
	return l.plan(vector.Peak(pcm), func(over int) int { return firstOver(pcm, over) }, rate)
}

// firstOver returns the index of the first sample whose magnitude exceeds a limit, or len(pcm).
func firstOver(pcm []int32, over int) int {
	for i, v := range pcm {
		if int(v) > over || int(-v) > over {
			return i
		}
	}
	return len(pcm)
}

// write puts pcm into out at the gain that plan gave.
func (r ramp) write(out []int16, pcm []int32) {
	pcm = pcm[:len(out)]
	if r.still() {
		vector.Narrow(out, pcm)
		return
	}
	slope := r.slope()
	for i, v := range pcm {
		out[i] = knee(int32(int(v) * r.at(i, slope) >> 16))
	}
}

// knee soft-clips a sample above the ceiling, so that it never reaches full scale.
func knee(v int32) int16 {
	const room = 32_767 - ceiling
	switch {
	case v > ceiling:
		over := v - ceiling
		return int16(ceiling + room*int(over)/int(over+room))
	case v < -ceiling:
		over := -v - ceiling
		return int16(-ceiling - room*int(over)/int(over+room))
	}
	return int16(v)
}
