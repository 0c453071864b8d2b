package signature

import "time"

// Kept is the length of an ear's audio buffer.
const Kept = window * time.Second / Rate

// window is the analysis window in samples: two periods.
const window = 2 * Period

// Ear buffers a listener's last 128 ms by timestamp. A lost packet leaves the audio of two periods earlier, which is identical.
type Ear struct {
	last  [window]byte
	until uint32 // the timestamp after the latest sample
	taken int    // samples since it was started, up to all that it keeps
}

// Take takes the payload of a packet in µ-law.
func (e *Ear) Take(timestamp uint32, payload []byte) {
	end := timestamp + uint32(len(payload))
	if ahead := int32(end - e.until); ahead > window || ahead < -window {
		e.Restart() // the sender's timestamps have restarted
	}
	if e.taken == 0 || int32(end-e.until) > 0 {
		e.until = end
	}
	for i, b := range payload {
		e.last[(timestamp+uint32(i))%window] = b
	}
	e.taken = min(e.taken+len(payload), window)
}

// Restart discards the buffered audio.
func (e *Ear) Restart() { e.taken = 0 }

// Full reports whether there is enough audio for an [Analyzer].
func (e *Ear) Full() bool { return e.taken == window }
