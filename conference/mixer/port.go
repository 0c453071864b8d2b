package mixer

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/voice"
)

const (
	// MaxRate is the highest sample rate of a mix or a session, in Hz.
	MaxRate  = 48000
	maxFrame = MaxRate / 50 // samples of 20 ms
)

// Mode determines what a port sends into its mixer and receives from it.
type Mode struct {
	Speaks bool // is heard
	Hears  bool // hears the mix
	Music  bool // hears music
	// Into is the mix in which it is heard, and From the one that it hears, which is not Everywhere.
	Into, From Bus
	// Whisper leaves the port out of the mix, so that only To hears it. To is nil if the listener is on another node.
	Whisper bool
	To      *Port
	Private bool // hears only whispers addressed to it
}

// EventKind is the type of a port's event.
type EventKind uint8

const (
	EventDigit    EventKind = iota // Digit was pressed
	EventPlayed                    // the sounds of Tag have finished playing
	EventCaptured                  // Captured holds the recorded audio
	EventFailed                    // the port was removed after a panic; see Mixer.Tick
)

// Event is something that happened on a port during a tick.
type Event struct {
	Kind     EventKind
	Digit    dtmf.Digit
	InBand   bool // Digit was detected in the audio
	Tag      int
	Captured []int16
	Rate     int // of Captured
}

// maxEvents bounds the event queue. A full queue means that its reader has stalled; further digits are dropped and counted.
const maxEvents = 64

// Port is one caller's audio in a mixer. Its methods are safe for concurrent use.
type Port struct {
	media  *session.Session
	remote *link.Voice // set if another node mixes the caller

	mu       sync.Mutex
	mode     Mode
	player   player
	hear     int // gains that the caller chose
	speak    int
	capture  capture
	speaker  *link.Speaker // nil: not sent to other nodes
	wire     *wiring       // nil: no application's audio stream
	speech   *speechTap    // a list; nil: its speech is not recognized
	overlays []overlay
	noMusic  bool
	party    bridgeParty

	// Owned by the tick: the mixer's lock guards them.
	rate   int // of the session, this tick
	tones  toneFilter
	in     []int16 // the received audio
	input  input
	turn   turn
	output output

	// Rarely used fields come last, for the CPU cache.
	name   string // for wires
	notify func() // called when events are queued; may be nil
	// forgotten keeps a remote port from being added again. The entrance's lock guards it.
	forgotten bool
	solo      bool    // its mixer has Config.Solo; under mu
	events    []Event // at most maxEvents; under mu
	dropped   uint64  // likewise
}

// input is the processing state of a port's incoming audio.
type input struct {
	may       bool // in is of this tick, and may be heard
	ended     bool // a remote port has no more audio
	concealed bool // in is of this tick, and holds the jitter buffer's concealment
	mixed     bool // own is of this tick, and in the mix that the port hears
	activity  voice.Activity
	detector  *voice.Detector
	rate      int        // of detector
	auto      voice.Gain // brings it to the loudness of others
	aim       int        // the target gain
	gain      int        // current gain; 0: not in the mix
	up        converter  // from its rate to the mix's
	own       []int32    // as it went into the mix
	peak      int        // no sample of own has a higher magnitude
	whisper   whisper
	toneless  *tonelessVoice // nil until a tap or a wire gets the voice
}

// output is the state of a port's outgoing audio, where it differs from the shared mix.
type output struct {
	gain   int // of the mix in it
	from   Bus // that mix, as of the start of this tick
	down   converter
	limit  limiter
	shares *frame // with others, in this tick; nil: none
	// whispers is the audio whispered to the port, if whisperTick is this tick.
	whispers    []int32
	whisperTick uint64
	near        converter // for whispers
	since       int       // ticks since its output differed from the shared frame, up to maxPauseWait
}

// NewPort returns a port for a session, which neither speaks nor hears. notify, unless nil, is called when Next has an event. It
// runs in the tick, so it must not block or call the port.
func NewPort(media *session.Session, notify func()) *Port {
	return &Port{media: media, notify: notify, hear: unity, speak: unity,
		turn: silent(), output: output{gain: unity, since: maxPauseWait}}
}

// Next removes and returns the oldest event, or false if there is none.
func (p *Port) Next() (Event, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.events) == 0 {
		return Event{}, false
	}
	e := p.events[0]
	p.events = p.events[1:]
	if len(p.events) == 0 {
		p.events = nil
	}
	return e, true
}

// Media returns the port's session.
func (p *Port) Media() *session.Session { return p.media }

// SetMode sets the port's mode, from the next tick on.
func (p *Port) SetMode(m Mode) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if m != p.mode && p.media != nil {
		p.media.Interrupt() // forwarding does not wait for a tick
	}
	p.mode = m
	p.applyRoute()
}

// Play queues sounds for this caller only, and ducks the mix while they play. After the last one, an EventPlayed carries the
// tag, unless it is 0.
func (p *Port) Play(tag int, sounds ...Sound) {
	if p.media != nil {
		prepare(p.media.Rate(), sounds)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(sounds) == 0 || !p.player.add(tag, sounds...) {
		p.emit(Event{Kind: EventPlayed, Tag: tag})
	}
}

// Press sends a DTMF digit to the caller's phone: as a telephone event, or as the given tone if the phone does not accept
// events.
func (p *Port) Press(d dtmf.Digit, tone Sound) {
	if p.media != nil && !p.media.Press(d) {
		p.Play(0, tone)
	}
}

// Stop discards the sounds that Play has queued. No EventPlayed follows.
func (p *Port) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.player.stop()
}

// Playing reports whether sounds of Play are left.
func (p *Port) Playing() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.player.playing()
}

// Withdraw discards a sound that Play has queued without a tag, unless it has begun, and reports whether it did. The sound must be
// comparable.
func (p *Port) Withdraw(s Sound) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.player.withdraw(s)
}

// SetVolumes sets the caller's listening and speaking volume, in steps of 3 dB from MinVolume to MaxVolume. The speaking volume
// applies after automatic gain control.
func (p *Port) SetVolumes(hear, speak int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hear, p.speak = volumeOf(hear), volumeOf(speak)
	p.applyRoute()
}

// Capture records the caller's audio for at most d. An EventCaptured delivers it.
func (p *Port) Capture(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.capture.start(int(d / session.FrameTime))
}

// StopCapture ends a recording early; its EventCaptured follows.
func (p *Port) StopCapture() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endCapture()
}

// Dropped returns the number of events that were lost because they were not read in time.
func (p *Port) Dropped() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dropped
}

// emit never blocks: it runs in the tick. The lock is held.
func (p *Port) emit(e Event) {
	if e.Kind == EventPlayed && e.Tag == 0 {
		return
	}
	if len(p.events) >= maxEvents && e.Kind != EventFailed {
		p.dropped++
		return
	}
	p.events = append(p.events, e)
	if p.notify != nil {
		p.notify()
	}
}

func (p *Port) endCapture() {
	if pcm, rate, ok := p.capture.end(); ok {
		p.emit(Event{Kind: EventCaptured, Captured: pcm, Rate: rate})
	}
}
