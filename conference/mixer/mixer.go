package mixer

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/noise"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/vector"
	"github.com/conclave-voice/conclave/media/warm"
)

// Config configures a Mixer.
type Config struct {
	Music       Sound   // looped for ports in Mode.Music; nil: silence
	MaxSpeakers int     // simultaneous speakers in a large conference; 0: DefaultSpeakers
	AutoGain    bool    // automatic gain control brings speakers to the same loudness
	Comfort     float64 // level of the comfort noise in dBm0; 0: none
	Solo        bool    // it is one caller's own mixer, outside any conference
	Logger      hclog.Logger
}

// Mixer mixes the audio of its ports. It is an engine.Ticker.
type Mixer struct {
	config Config

	mu     sync.Mutex
	ports  []*Port
	at     int  // the port being processed
	broken bool // it mixes no more
	tap    Tap  // nil: nobody listens
	tick   uint64

	watchers []*watcher
	entrance entrance
	speakers int // participants that may speak, on all nodes

	forwarding     *forwarding // nil: it is not allowed
	heardElsewhere bool        // see SetHeardElsewhere

	// lowDelay is set if the last tick had a local port that is no party of a two-party call. Such a call needs a full jitter buffer
	// for its remote voice, which covers the gap when the other node goes over to relaying packets.
	lowDelay bool

	rate rate

	mix                // the main one
	submixes []*submix // by Bus, with gaps; empty in most conferences

	music   player
	feed    feeding           // replaces the music
	comfort *noise.Background // of the mix's rate; nil: none

	waiting bool             // somebody hears music
	lull    bool             // nobody makes a sound, and nothing is played
	scratch *session.Scratch // valid for this tick, like all samples
	trail   *warm.Trail      // of the worker
	narrow  []int16          // scratch space for one frame at any rate
	wide    []int32          // likewise
	tune    frame            // music alone
	quiet   frame
}

// mix is the state of one bus.
type mix struct {
	room       player  // its announcements
	announcing bool    // room plays in this tick
	may        []*Port // ports that may be heard in this tick
	heard      []*Port // ports in the mix
	limit      limiter
	full       frame // the output for its listeners
}

// New returns an empty mixer.
func New(c Config) *Mixer {
	if c.MaxSpeakers <= 0 {
		c.MaxSpeakers = DefaultSpeakers
	}
	m := &Mixer{config: c}
	if c.Music != nil {
		m.music.loop = true
		m.music.add(0, c.Music)
	}
	return m
}

// Add adds a port. The port neither speaks nor hears until SetMode is called.
func (m *Mixer) Add(p *Port) {
	if m.config.Music != nil && p.media != nil {
		prepare(p.media.Rate(), []Sound{m.config.Music})
	}
	p.SetMode(Mode{})
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stopForwarding(false)
	p.mu.Lock()
	p.turn, p.input.gain, p.output.gain = silent(), 0, p.hear
	p.input.toneless, p.solo = nil, m.config.Solo
	p.setToneSearch()
	p.mu.Unlock()
	m.ports = append(m.ports, p)
	if m.broken {
		m.expel(p)
	}
}

// Remove removes a port. Once it returns, the tick no longer uses the port.
func (m *Mixer) Remove(p *Port) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if slices.Contains(m.ports, p) { // an idle remote port must not interrupt a fax
		m.stopForwarding(false)
	}
	m.settleTalk(p, false)
	m.ports = without(m.ports, p)
	m.endWhispersTo(p)
	if len(m.ports) == 0 {
		// Encoders may hold memory outside the Go heap.
		for _, f := range []*frame{&m.full, &m.tune, &m.quiet} {
			f.release()
		}
		for _, s := range m.submixes {
			if s != nil {
				s.full.release()
			}
		}
	}
}

// SetSpeakers sets the number of participants who may speak into Main, on all nodes together. It determines whether only the
// loudest are mixed.
func (m *Mixer) SetSpeakers(n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.speakers = n
}

// SetAutoGain replaces Config.AutoGain. Turning it on also disallows forwarding.
func (m *Mixer) SetAutoGain(on bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.config.AutoGain = on
	if on {
		m.stopForwarding(false)
		m.forwarding = nil
	}
}

// SetMusic replaces Config.Music, and starts the new sound from its beginning.
func (m *Mixer) SetMusic(s Sound) {
	music := player{loop: true}
	if s != nil {
		m.prepare([]Sound{s})
		music.add(0, s)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.music = music
}

// Len returns the number of ports.
func (m *Mixer) Len() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.ports)
}

// Announce plays sounds over all mixes, to all ports that are not on hold.
func (m *Mixer) Announce(sounds ...Sound) {
	m.prepare(sounds)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.room.add(0, sounds...)
	for _, s := range m.submixes {
		if s != nil && !s.bus.isChannel() {
			s.room.add(0, sounds...)
		}
	}
}

// prepare converts sounds to the rate of the mix, without the lock.
func (m *Mixer) prepare(sounds []Sound) {
	m.mu.Lock()
	at := m.rate.now
	m.mu.Unlock()
	prepare(at, sounds)
}

// Tick processes one frame for every port. The ports receive and send through by, which belongs to the engine's worker. A panic
// with one port removes that port, and any other panic removes all ports. Each removed port gets an EventFailed.
func (m *Mixer) Tick(now time.Duration, by *session.Traffic) {
	warm.Use(by.Trail(), m)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.broken {
		return
	}
	if contain.Do("mix", m.config.Logger, func() error { m.process(now, by); return nil }) != nil {
		m.broken = true
		m.stopForwarding(false)
		for len(m.ports) > 0 {
			m.expel(m.ports[0])
		}
	}
}

// process is a tick. The lock is held.
func (m *Mixer) process(now time.Duration, by *session.Traffic) {
	m.tick++
	m.addPending()
	if m.forward(now, by) {
		return
	}
	m.trail = by.Trail()
	warm.UseSlice(m.trail, m.ports)
	warm.UseSlice(m.trail, m.may)
	warm.UseSlice(m.trail, m.heard)
	warm.Use(m.trail, m.comfort)
	m.scratch = by.Scratch()
	m.narrow, m.wide = m.scratch.Narrow(maxFrame), m.scratch.Wide(maxFrame)
	m.resetSubmixes()
	best := m.takeAll(now, by)
	m.selectSpeakers(m.may, m.speakers)
	for s := range m.active {
		m.selectSpeakers(s.may, 0)
	}
	m.settleRate(best)
	m.mixAll(now)
	m.sendAll(by)
	m.removeSilentRemotes()
}

// selectSpeakers selects the speakers of one mix. all counts those of other nodes too, if they are known.
func (m *Mixer) selectSpeakers(may []*Port, all int) {
	speakers := len(may)
	for _, p := range may {
		if all > 0 && p.remote != nil && !p.turn.sound { // it is in all, unless it has left
			speakers--
		}
	}
	choose(may, m.config.MaxSpeakers, max(speakers, all))
	for _, p := range may {
		m.settleTalk(p, p.turn.placed && p.input.activity.Voice)
	}
}

// takeAll receives from all ports, and returns the highest rate that any of them can hear.
func (m *Mixer) takeAll(now time.Duration, by *session.Traffic) (best int) {
	m.may, m.waiting = m.may[:0], false
	first, second := 0, 0 // of the rates of all
	forwarded, lowDelay := m.forwards(), m.lowDelay
	m.lowDelay = false
	m.eachLocked(func(p *Port) {
		m.lowDelay = m.lowDelay || p.remote == nil && p.party.route == nil
		p.input.concealed = false
		switch {
		case p.remote != nil && forwarded:
			p.takeForwarded(m.scratch)
		case forwarded:
			p.take(by, p.media.Info(now), m.scratch, false)
		case p.remote != nil:
			p.takeRemote(now-by.Lateness(), lowDelay, m.scratch)
			p.takeRelayed(m.ports, now, by, m.scratch)
		case p.media == nil && p.wire != nil:
			p.takeWire(m)
		default:
			warm.Use(m.trail, p.input.detector)
			if missed := by.Skipped(); missed > 0 && p.speaker != nil {
				p.speaker.Miss(missed)
			}
			line := by.Receive(p.media, now)
			p.take(by, line, m.scratch, m.config.AutoGain)
			p.passKeys(m.ports)
		}
		p.input.may = !p.redirect() && p.input.may
		if p.speech != nil {
			p.tapSpeech(m)
		}
		p.turn.sound = p.input.may && p.input.activity.Sound
		p.turn.level = p.input.activity.Level
		p.output.from = p.mode.From
		m.use(p.output.from)
		switch into := m.use(p.input.whisper.bus); {
		case !p.input.may:
			m.settleTalk(p, false)
			p.turn = silent()
		case p.input.whisper.one || p.input.whisper.bus == Everywhere: // takes nobody's place
			m.settleTalk(p, !p.input.whisper.one && p.input.activity.Voice)
			p.turn.note()
			p.turn.placed = true
		default:
			into.may = append(into.may, p)
		}
		m.waiting = m.waiting || p.mode.Music
		if p.remote == nil || m.tap != nil { // only local ports limit the rate, unless there is a tap
			best = max(best, p.rate)
		}
		first, second = max(first, p.rate), max(second, min(first, p.rate))
	})
	if m.tap == nil { // nobody hears their own voice, and wideband suffices for announcements
		best = min(best, max(second, 16000))
	}
	return best
}

// mixAll sums the selected speakers, and prepares the listeners' shared frames.
func (m *Mixer) mixAll(now time.Duration) {
	rate := m.rate.now
	sum := m.scratch.Wide(rate / 50)
	clear(sum)
	for s := range m.active {
		s.sum = m.scratch.Wide(len(sum))
		clear(s.sum)
	}
	m.heard = m.heard[:0]
	m.each(func(p *Port) {
		if !p.join(m.destination(p, sum), rate, m.tick, m.scratch) {
			return
		}
		into := m.use(p.input.whisper.bus)
		into.heard = append(into.heard, p)
		p.input.mixed = into == &m.mix || p.input.whisper.bus == p.output.from
	})
	var comfort []int16
	if m.comfort != nil {
		comfort = m.comfort.Next(len(sum))
	}
	m.addBackground(&m.mix, sum, comfort)
	m.rate.smooth(sum)
	m.limitMix(&m.mix, sum)
	var toneless []int32
	m.callTap(func(m *Mixer) { toneless = m.tapVoices() })
	m.mixSubmixes(comfort)
	m.callTap(func(m *Mixer) { m.tapMixes(toneless) })
	m.playMusic(now)
	clear(m.begin(&m.quiet))
}

// begin allocates a frame for this tick.
func (m *Mixer) begin(f *frame) []int16 {
	return f.begin(m.rate.now, m.scratch.Narrow(m.rate.now/50))
}

// playMusic builds the frame for waiting callers. The music advances even if there are none.
func (m *Mixer) playMusic(now time.Duration) {
	rate := m.rate.now
	out := m.begin(&m.tune)
	if !m.waiting {
		m.music.skip(rate)
		clear(out) // for a port that begins to wait within this tick
		return
	}
	tune := m.wide[:len(out)]
	clear(tune)
	if fed := m.feed.next(m, now); fed != nil {
		extend(tune, fed)
	} else {
		m.music.next(tune, rate)
	}
	m.rate.smooth(tune)
	for i, v := range tune {
		out[i] = knee(v)
	}
}

// limitMix builds the full mix and limits its level. A speaker's N-1 mix may be louder, so those count too, and one gain serves all.
func (m *Mixer) limitMix(x *mix, sum []int32) {
	all := vector.Peak(sum)
	peak := all
	for _, p := range x.heard {
		m.rate.smooth(p.input.own)
		if all+p.input.peak <= ceiling {
			continue // nor is the difference higher
		}
		for i, v := range p.input.own {
			less := int(sum[i] - v)
			peak = max(peak, less, -less)
		}
	}
	gain := x.limit.plan(peak, func(over int) int {
		first := firstOver(sum, over)
		for _, p := range x.heard {
			for i := range first {
				if less := int(sum[i] - p.input.own[i]); less > over || -less > over {
					first = i
					break
				}
			}
		}
		return first
	}, m.rate.now)
	x.full.calm = gain.still()
	gain.write(m.begin(&x.full), sum)
	for _, p := range x.heard {
		gain.apply(p.input.own)
	}
}

// callTap feeds the tap. A tap that panics is removed.
func (m *Mixer) callTap(deliver func(*Mixer)) {
	if t := m.tap; t != nil && contain.Do("tap", m.config.Logger, func() error { deliver(m); return nil }) != nil {
		m.tap = nil
		t.Lost()
	}
}
