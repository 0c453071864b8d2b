package mixer

import "github.com/conclave-voice/conclave/media/vector"

// unity is a gain of 0 dB; gains are in 1/65536.
const unity = 1 << 16

// duck is the gain of the mix while a port plays its own sound: -12 dB.
const duck = unity / 4

// MaxVolume and MinVolume bound a caller's listening and speaking volume, in
// steps of 3 dB.
const (
	MaxVolume = 4
	MinVolume = -4
)

// volumeOf returns the gain of a volume step.
func volumeOf(step int) int {
	up := [...]int{unity, 92_572, 130_762, 184_706, 260_904}
	down := [...]int{unity, 46_396, 32_846, 23_253, 16_462}
	if step < 0 {
		return down[min(-step, -MinVolume)]
	}
	return up[min(step, MaxVolume)]
}

// ramp is a gain that changes linearly over the first samples of a frame and then stays, to avoid clicks.
type ramp struct{ from, to, over int }

// fadeTime is the duration of a gain change, as a divisor of a second: 5 ms.
const fadeTime = 200

func fade(from, to, rate int) ramp { return ramp{from, to, rate / fadeTime} }

// slope returns the gain change per sample, in 1/65536. It is computed once per frame, because a division per sample would dominate the
// cost.
func (r ramp) slope() int { return (r.to - r.from) << 16 / max(r.over, 1) }

// at returns the gain of a sample.
func (r ramp) at(i, slope int) int {
	if i >= r.over-1 {
		return r.to
	}
	return r.from + slope*(i+1)>>16
}

// still reports whether the gain is unity throughout.
func (r ramp) still() bool { return r.from == unity && r.to == unity }

func (r ramp) apply(pcm []int32) {
	if r.still() {
		return
	}
	slope := r.slope()
	for i, v := range pcm {
		pcm[i] = int32(int(v) * r.at(i, slope) >> 16)
	}
}

// scale puts pcm into out at the gain.
func (r ramp) scale(out, pcm []int16) {
	slope := r.slope()
	for i, v := range pcm {
		out[i] = saturate(int32(int(v) * r.at(i, slope) >> 16))
	}
}

// mix writes pcm to out at the gain, adds that to sum, and returns its peak magnitude.
func (r ramp) mix(sum, out []int32, pcm []int16) int {
	if r.from == r.to {
		return vector.Mix(sum, out, pcm, r.to)
	}
	n, slope := min(r.over, len(pcm)), r.slope()
	for i, v := range pcm[:n] {
		out[i] = int32(int(v) * r.at(i, slope) >> 16)
		sum[i] += out[i]
	}
	return max(vector.Peak(out[:n]), vector.Mix(sum[n:], out[n:], pcm[n:], r.to))
}

// settling is the last part of a frame, 2.5 ms, that a fade to silence leaves empty, because a resampler may buffer that much.
const settling = 400

// fadeOut brings a frame to silence before its end.
func fadeOut(pcm []int32, rate int) {
	n := len(pcm) - rate/settling
	clear(pcm[n:])
	from := n - rate/fadeTime
	ramp{unity, 0, rate / fadeTime}.apply(pcm[from:n])
}

func saturate(v int32) int16 {
	return int16(min(max(v, -32768), 32767))
}
