package mixer

import (
	"slices"

	"github.com/conclave-voice/conclave/media/vector"
)

// Bus names one of a mixer's mixes.
type Bus uint8

const (
	// Main is the mix of a conference without breakout rooms, and the floor of its language channels.
	Main Bus = 0
	// Everywhere is a target only: all mixes get the voice.
	Everywhere Bus = 255
	// MaxChannels is the number of buses for language channels.
	MaxChannels = int(Everywhere - firstChannel)

	firstChannel Bus = 64
)

// Group returns the bus of a breakout room from 1 to 63, or Main for 0. It has only its own speakers.
func Group(n uint8) Bus { return Bus(n) }

// Channel returns the bus of a language channel, from 0. It has its interpreters, and under them the main mix.
func Channel(index int) Bus { return firstChannel + Bus(index) }

func (b Bus) isChannel() bool { return b >= firstChannel && b != Everywhere }

const (
	// floorGain is the level of the floor under an interpreter: -15 dB.
	floorGain = unity * 178 / 1000
	// floorHold keeps the floor down through the pauses between sentences: 1.5 s, in ticks.
	floorHold = 75
	// floorRise brings it back within half a second.
	floorRise = (unity - floorGain) / 25
)

// submix is a mix beside the main one. It exists only while a port speaks into it or hears it.
type submix struct {
	mix
	bus  Bus
	used uint64  // the last tick in which it had a port
	sum  []int32 // of that tick

	// For a language channel:
	floor  int   // the gain of the main mix
	hold   int   // ticks until that rises
	outlet *Port // see Outlet; nil: it is not recorded
	tapped tonelessStream
}

// AnnounceTo plays sounds over one mix. Language channels get those of Main.
func (m *Mixer) AnnounceTo(b Bus, sounds ...Sound) {
	m.prepare(sounds)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.use(b).room.add(0, sounds...)
}

// Outlet returns the port in whose name a Tap gets a language channel, as its listeners hear it. It must not be added to a mixer.
func (m *Mixer) Outlet(channel Bus) *Port {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.use(channel)
	s := m.submixes[channel]
	if s.outlet == nil {
		s.outlet = new(Port)
	}
	return s.outlet
}

// use returns the mix of a bus, and has it mixed in this tick. The lock is held.
func (m *Mixer) use(b Bus) *mix {
	if b == Main || b == Everywhere {
		return &m.mix
	}
	if missing := int(b) + 1 - len(m.submixes); missing > 0 {
		m.submixes = append(m.submixes, make([]*submix, missing)...)
	}
	if m.submixes[b] == nil {
		m.submixes[b] = &submix{bus: b, floor: unity}
	}
	s := m.submixes[b]
	s.used = m.tick
	return &s.mix
}

// active yields the submixes of this tick.
func (m *Mixer) active(yield func(*submix) bool) {
	for _, s := range m.submixes {
		if s != nil && s.used == m.tick && !yield(s) {
			return
		}
	}
}

// resetSubmixes begins a tick, and frees the submixes that have been unused for a while.
func (m *Mixer) resetSubmixes() {
	for b, s := range m.submixes {
		switch {
		case s == nil:
			continue
		case s.outlet != nil:
			s.used = m.tick
		case m.tick-s.used > idle:
			s.full.release()
			m.submixes[b] = nil
		case s.used+1 < m.tick && m.rate.now > 0:
			s.room.skip(m.rate.now) // nobody has heard the last frame
		}
		s.may, s.heard = s.may[:0], s.heard[:0]
	}
	for len(m.submixes) > 0 && m.submixes[len(m.submixes)-1] == nil {
		m.submixes = m.submixes[:len(m.submixes)-1]
	}
}

// mixSubmixes completes the submixes, whose own speakers have joined. The main mix is complete.
//
// A port hears one mix, and its voice is subtracted from that one only. So input.own takes on the gains of that mix.
func (m *Mixer) mixSubmixes(comfort []int16) {
	if len(m.submixes) == 0 {
		return
	}
	m.spreadMainSpeakers()
	for s := range m.active {
		if s.bus.isChannel() {
			m.addFloor(s)
		} else {
			m.addBackground(&s.mix, s.sum, comfort)
		}
		m.rate.smooth(s.sum)
		m.limitMix(&s.mix, s.sum)
	}
}

// spreadMainSpeakers adds those who speak everywhere to the breakout rooms, and notes who has its own voice in the submix that it hears.
func (m *Mixer) spreadMainSpeakers() {
	for _, p := range m.heard {
		everywhere, from := p.input.whisper.bus == Everywhere, p.output.from
		for s := range m.active {
			if everywhere && !s.bus.isChannel() {
				accumulate(s.sum, p.input.own)
			}
		}
		switch {
		case from == Main:
		case everywhere || from.isChannel():
			s := m.submixes[from]
			s.heard = append(s.heard, p)
		default:
			p.input.mixed = false
		}
	}
}

// addFloor adds the main mix to a language channel: softly while an interpreter speaks, unless there is an announcement.
func (m *Mixer) addFloor(s *submix) {
	s.hold = max(s.hold-1, 0)
	if slices.ContainsFunc(s.may, (*Port).sounds) {
		s.hold = floorHold
	}
	gain := ramp{s.floor, min(s.floor+floorRise, unity), len(s.sum)}
	if s.hold > 0 && !m.announcing {
		gain.to = floorGain
	}
	s.floor = gain.to
	floor := m.wide[:len(s.sum)]
	extend(floor, m.full.wide())
	gain.apply(floor)
	accumulate(s.sum, floor)
	for _, p := range s.heard {
		if p.input.whisper.bus != s.bus {
			gain.apply(p.input.own)
		}
	}
}

func accumulate(sum, pcm []int32) {
	for i, v := range pcm {
		sum[i] += v
	}
}

// addBackground adds announcements and comfort noise to a mix. comfort may be nil.
func (m *Mixer) addBackground(to *mix, sum []int32, comfort []int16) {
	to.announcing = to.room.playing()
	if to.announcing {
		to.room.next(sum, m.rate.now)
	}
	if comfort != nil {
		vector.Mix(sum, m.wide, comfort, unity)
	}
}
