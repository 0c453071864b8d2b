package mixer

import (
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/vector"
)

// With a stateful codec, a port that is about to use a shared encoding first encodes the same audio itself until both encoders converge,
// and then until there is silence. With G.722 the switch then adds -42 dBFS of noise for 0.1 s, as much as the codec itself, and less in a
// pause. An immediate switch would add -24 dBFS (measured with speech).
const (
	convergeTicks    = 5   // ticks, 0.1 s
	maxPauseWait     = 100 // ticks, 2 s: the longest wait for a pause
	maxPauseWaitOpus = 20  // the same for Opus with DTX, which costs ten times as much and tolerates loss
)

// sendAll sends all ports their frames. Ports with their own frame come first, because an encoder that leaves a shared one copies its
// state as of the last tick.
func (m *Mixer) sendAll(by *session.Traffic) {
	forwarded := m.forwards()
	m.eachLocked(func(p *Port) {
		p.output.shares = nil
		switch {
		case p.rate == 0 || p.remote != nil: // nothing negotiated yet, or nothing to be heard
		case forwarded && p.wire == nil:
		case m.alone(p):
			m.sendOwnMix(p, by)
		default:
			p.output.shares = m.shared(p)
		}
	})
	m.each(func(p *Port) {
		if f := p.output.shares; f != nil {
			f.send(p, by)
		}
	})
}

// shared returns the frame that the port hears, apart from its own voice and sounds.
func (m *Mixer) shared(p *Port) *frame {
	switch {
	case p.mode.Music && !p.noMusic && (!p.mode.Hears || !m.announcing):
		return &m.tune
	case p.mode.Hears && !p.mode.Private && p.mode.From == p.output.from:
		return &m.use(p.output.from).full
	default:
		return &m.quiet
	}
}

// alone reports whether a port has a frame of its own.
func (m *Mixer) alone(p *Port) bool {
	out := &p.output
	if m.differs(p) {
		out.since = 0
		return true
	}
	if out.since == maxPauseWait {
		return false
	}
	out.since++
	_, _, stateful := p.media.Sharing()
	if !stateful || out.since > convergeTicks && m.lull || out.since > maxPauseWaitOpus && p.turn.hushed > 0 {
		out.since = maxPauseWait
	}
	return out.since < maxPauseWait
}

// differs reports whether a port hears something that no other does.
func (m *Mixer) differs(p *Port) bool {
	if p.player.playing() || m.hearsWhisper(p) || p.wire != nil || len(p.overlays) > 0 {
		return true
	}
	switch m.shared(p) {
	case &m.quiet:
		return false
	case &m.tune:
	default:
		if p.input.mixed && !fault.Planted(fault.EchoHeard) {
			return true
		}
	}
	return p.hear != unity || p.output.gain != unity
}

// sendOwnMix sends a port the mix less its own voice (N-1), at its chosen volume, with its own sounds. It works at the port's rate:
// subtraction commutes with resampling, and a resampler's buffered audio is not lost when a listener begins to speak.
func (m *Mixer) sendOwnMix(p *Port, by *session.Traffic) {
	out := m.narrow[:p.rate/50]
	from := m.shared(p)
	still := p.wire == nil && !m.hearsWhisper(p) && p.hear == unity && p.output.gain == unity && !p.player.playing() && p.output.limit.idle()
	if still && len(p.overlays) == 0 && from.calm && p.input.mixed && p.rate == m.rate.now {
		// This suffices for most speakers.
		vector.Subtract(out, from.wide(), p.input.own)
	} else {
		m.compose(p, from, out)
	}
	if p.wire != nil {
		p.wire.push(m, p, out)
	}
	if p.media != nil && (p.wire == nil || p.wire.speaks || !m.forwards()) {
		by.Send(p.media, out)
	}
}

// compose builds the audio for sendOwnMix from a shared frame.
func (m *Mixer) compose(p *Port, from *frame, pcm []int16) {
	out := m.wide[:len(pcm)]
	extend(out, from.at(p.rate))
	if from != &m.tune && from != &m.quiet && p.input.mixed {
		m.add(out, p.input.own, -1, &p.output.down)
	}
	if m.hearsWhisper(p) {
		m.rate.smooth(p.output.whispers)
		m.add(out, p.output.whispers, 1, &p.output.near)
	}
	gain := p.hear
	playing := p.player.playing()
	if playing {
		gain = gain * duck / unity
	}
	fade(p.output.gain, gain, p.rate).apply(out)
	p.output.gain = gain
	if playing {
		if tag := p.player.next(out, p.rate); tag != 0 {
			p.emit(Event{Kind: EventPlayed, Tag: tag})
		}
	}
	if p.wire != nil && p.media != nil {
		for i, v := range p.wire.pull(m, p.rate) {
			out[i] += int32(v)
		}
	}
	p.addOverlays(out)
	p.output.limit.limit(out, p.rate).write(pcm, out)
}

// extend copies pcm to out, whose samples have more bits.
func extend(out []int32, pcm []int16) {
	out = out[:len(pcm)]
	for i, v := range pcm {
		out[i] = int32(v)
	}
}

// add adds a voice at the mix's rate to a port's output, or subtracts it.
func (m *Mixer) add(out, voice []int32, sign int32, down *converter) {
	if len(out) == len(voice) {
		for i, v := range voice {
			out[i] += sign * v
		}
		return
	}
	narrow, at := m.narrow[:len(voice)], m.scratch.Narrow(len(out))
	for i, v := range voice {
		narrow[i] = saturate(v)
	}
	down.run(at, narrow, m.rate.now, 50*len(out), m.tick)
	for i, v := range at {
		out[i] += sign * int32(v)
	}
}
