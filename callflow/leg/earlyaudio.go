package leg

import (
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/session"
)

const (
	// audibleLevel is the peak, about -45 dBFS, above which a frame is more than an idle line.
	audibleLevel = 180
	// longestPause exceeds the pauses of ringback tones. After so much silence, early media is over.
	longestPause = 6 * time.Second
	// stoppedTime without RTP ends early media too, unless the callee has announced the pause.
	stoppedTime = time.Second
	// keyTime is the length of a DTMF tone and of the pause after it. keyLevel is in dBm0.
	keyTime, keyLevel = 100 * time.Millisecond, -10
)

// EarlyListener hears a callee before the answer (RFC 3960).
type EarlyListener interface {
	// Prepare is called on the goroutine of Dial when a callee has sent SDP, so that audio may follow. It may be called again, and
	// must not block.
	Prepare()
	// Hear is called in each media tick from then on, with 20 ms of audio, or with nil if there is no early media. missed counts the
	// ticks that a busy node has left out. It must not block or retain the frame.
	Hear(frame []int16, now time.Duration, missed int)
}

// earlyAudio is the engine.Ticker of a leg before the answer. The callee is sent the caller's keys, and otherwise silence, which opens the
// way through NATs and media relays. Its own DTMF is discarded.
type earlyAudio struct {
	media    *session.Session
	listener EarlyListener // may be nil
	until    time.Duration // of early media, unless there is another sound

	mu    sync.Mutex
	tones []int16 // still to be sent
}

func (l *Leg) startEarlyAudio(listener EarlyListener) *earlyAudio {
	if listener != nil {
		listener.Prepare()
	}
	a := &earlyAudio{media: l.media, listener: listener}
	l.config.Media.Add(a)
	return a
}

func (a *earlyAudio) Tick(now time.Duration, by *session.Traffic) {
	line := by.Receive(a.media, now)
	for more := line.Digits; more; {
		_, _, more = a.media.Digit()
	}
	frame := by.Scratch().Narrow(line.Rate / 50)
	if a.listener == nil {
		a.media.Skip()
	} else {
		n, _ := a.media.Read(frame)
		a.listener.Hear(a.audible(frame[:n], now), now, by.Skipped())
	}
	clear(frame)
	a.mu.Lock()
	a.tones = a.tones[copy(frame, a.tones):]
	a.mu.Unlock()
	by.Send(a.media, frame)
}

// press sends a key as a telephone event or, if the callee has none, as a tone.
func (a *earlyAudio) press(key dtmf.Digit) {
	if a.media.Press(key) {
		return
	}
	if tone, err := dtmf.Generate(key, a.media.Rate(), keyTime, keyLevel); err == nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.tones = slices.Concat(a.tones, tone, make([]int16, len(tone)))
	}
}

// audible returns the frame if it is early media, and otherwise nil. That begins with the first sound: many gateways send SDP and
// then no RTP, or only silence, and leave the ringback tone to us.
func (a *earlyAudio) audible(frame []int16, now time.Duration) []int16 {
	if slices.ContainsFunc(frame, func(v int16) bool { return v > audibleLevel || v < -audibleLevel }) {
		a.until = now + longestPause
	}
	if _, pauses := a.media.Quiet(now); !pauses && a.media.Silence(now) > stoppedTime {
		a.until = 0
	}
	if now >= a.until || len(frame) == 0 {
		return nil
	}
	return frame
}
