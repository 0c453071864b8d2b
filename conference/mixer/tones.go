package mixer

import "github.com/conclave-voice/conclave/media/dtmf"

const (
	// watchedKeys is for how many DTMF events a caller's audio is checked for tones: those of an access code.
	watchedKeys = 6
	// watchedTicks is how long each check lasts: a second, within which the tone has passed the jitter buffer.
	watchedTicks = 50
)

// toneFilter removes DTMF tones from the audio of a caller who sends them in-band, instead of telephone events or, like some gateways, in
// addition. The first digits reveal such callers, before others hear them. Other callers are not filtered, because that costs CPU time and
// one frame of delay.
type toneFilter struct {
	filter *dtmf.Filter // while it is used
	rate   int
	keys   int  // digits received as events
	left   int  // ticks for which the audio is still watched
	beside bool // tones accompany the events
}

// keyed counts a digit received as an event.
func (t *toneFilter) keyed() {
	t.keys = min(t.keys+1, watchedKeys+1)
	t.left = 0
	if t.keys <= watchedKeys {
		t.left = watchedTicks
	}
}

// watching reports whether the audio must be checked, even if nobody hears the caller.
func (t *toneFilter) watching() bool { return t.left > 0 }

// bypass takes the place of process while tones pass.
func (t *toneFilter) bypass() { t.filter, t.rate, t.left = nil, 0, 0 }

// process blanks tones in the frame. With in-band DTMF, it returns a completed digit.
func (t *toneFilter) process(frame []int16, rate int, inBand bool) (dtmf.Digit, bool) {
	blanks := inBand || t.beside
	watches := t.left > 0
	t.left = max(t.left-1, 0)
	if !blanks && !watches {
		t.filter, t.rate = nil, 0 // a caller who has dialled needs none for the rest of the call
		return 0, false
	}
	if !t.prepare(rate) {
		return 0, false
	}
	if blanks {
		digit, ok := t.filter.Process(frame)
		return digit, ok && inBand
	}
	var looked [maxFrame]int16
	copy(looked[:], frame)
	// Blanking begins with the next frame. A shorter piece of the tone would escape the filters of taps and wires.
	_, t.beside = t.filter.Process(looked[:len(frame)])
	return 0, false
}

// prepare creates the filter. It returns false for a rate that no mix has.
func (t *toneFilter) prepare(rate int) bool {
	if t.rate == rate {
		return true
	}
	filter, err := dtmf.NewFilter(rate)
	if err != nil {
		return false
	}
	t.filter, t.rate = filter, rate
	return true
}
