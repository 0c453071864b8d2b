package playout

// Any delay below the target makes packets late. At least 5 ms are inserted, so that the delay does not oscillate around the target.
const (
	tooLong         = 10 // ms above the target at which audio is shortened: the longest shift
	urgent          = 40 // ms off the target from which a fair place will do
	maxSearchFrames = 50 // frames after which any place will do

	goodPlace = 0.85 // correlation of the signal with itself, one shift later
	fairPlace = 0.5

	// After shortening, wait 100 ms. Lengthening may happen in every frame, because packets are being lost meanwhile.
	pauseAfterShortening = 5
)

// stretch time-scales a frame if the delay must change and the audio is suitable. It reports whether it did.
func (b *Buffer) stretch(pcm []int16) bool {
	if b.wait > 0 {
		b.wait--
		return false
	}
	perMs := int64(b.sampleRate / 1000)
	surplus := b.latency() - b.target()
	// A schedule is met exactly. The last few milliseconds hold no pitch period, so they wait for quiet audio.
	trim := b.schedule.set && surplus > 0 && surplus <= tooLong*perMs
	shorten := trim || surplus > tooLong*perMs
	if !shorten && surplus >= 0 || b.conceal.active || b.silent {
		b.tried = 0
		return false
	}
	need := b.frame
	if shorten {
		need += min(b.shift, int(surplus))
	}
	b.decode(need)
	if b.filled < need || b.synthesized > 0 {
		return false
	}
	lag, ok := b.shift, b.quiet()
	switch {
	case trim && !ok:
		b.wait = pauseAfterShortening // music is never quiet, and looking costs CPU time
	case trim:
		lag = int(surplus)
	case !ok:
		lag, ok = b.period(max(surplus, -surplus) > urgent*perMs)
		b.tried++
	}
	if !ok {
		return false
	}
	b.tried = 0
	used := 0
	if shorten {
		used = shortenFrame(pcm, b.ahead, lag)
		b.stats.Shortened += b.duration(int64(lag))
		b.wait = pauseAfterShortening
	} else {
		used = lengthenFrame(pcm, b.ahead, lag)
		b.stats.Stretched += b.duration(int64(lag))
	}
	b.use(used)
	b.end = b.play
	b.conceal.record(pcm)
	b.dtx.played(pcm)
	return true
}

// quiet reports whether the next frame is so quiet that any shift is inaudible.
func (b *Buffer) quiet() bool {
	frame := b.ahead[:b.frame]
	energy := 0.0
	for _, s := range frame {
		energy += float64(s) * float64(s)
	}
	energy /= float64(len(frame))
	b.loud = max(energy, b.loud*0.995)
	return energy < 30*30 || energy < b.loud*0.003 // 25 dB below the recent peak
}

// period finds an inaudible shift of the next frame, in samples: a multiple of its pitch period.
func (b *Buffer) period(inNeed bool) (lag int, ok bool) {
	least := b.shift / 2
	lag, correlation := similarity(b.ahead[:b.frame], least, b.shift, b.shift, max(1, b.sampleRate/4000))
	return lag, correlation > goodPlace || inNeed && correlation > fairPlace || b.tried > maxSearchFrames
}

// shortenFrame writes a frame that fades from x to x lag samples later, and returns the samples consumed.
func shortenFrame(frame, x []int16, lag int) int {
	for i := range frame {
		frame[i] = x[lag+i]
		if i < lag {
			frame[i] = interpolate(x[i], x[lag+i], i, lag)
		}
	}
	return len(frame) + lag
}

// lengthenFrame writes a frame that repeats lag samples of x, and returns the samples consumed. lag is at most half the frame.
func lengthenFrame(frame, x []int16, lag int) int {
	for i := range frame {
		switch {
		case i < lag:
			frame[i] = x[i]
		case i < 2*lag:
			frame[i] = interpolate(x[i], x[i-lag], i-lag, lag)
		default:
			frame[i] = x[i-lag]
		}
	}
	return len(frame) - lag
}

// interpolate returns step i of n from a to b.
func interpolate(a, b int16, i, n int) int16 {
	return int16(int(a) + (int(b)-int(a))*(i+1)/(n+1))
}
