package mixer

import (
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/vector"
)

// Where the codec has memory, one who is about to share the encoding of others goes on for
// a while with its own, of the same audio, until both encoders are much alike, and then
// until nobody makes a sound. With G.722 the change adds -42 dBFS of noise for 0.1 s after
// the while, as much as the codec has by itself, and less in a pause; at once it would add
// -24 dBFS (measured under speech).
const (
	alike  = 5   // ticks, 0.1 s
	steady = 100 // ticks, 2 s, after which no pause is waited for any more
	hasty  = 20  // the same for Opus that may pause: it costs ten times as much, and is made to get over lost packets
)

// giveAll sends all ports their frames: first to those who have one of their own, for an
// encoder that goes over from a shared one takes its state as of the last tick.
func (m *Mixer) giveAll(by *session.Traffic) {
	m.eachLocked(func(p *Port) {
		p.output.shares = nil
		switch {
		case p.rate == 0 || p.far != nil: // nothing negotiated yet, or nothing to be heard
		case m.alone(p):
			m.giveAlone(p, by)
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

// shared is what the port hears, its own voice and sounds apart.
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

// alone says whether a port has a frame of its own.
func (m *Mixer) alone(p *Port) bool {
	out := &p.output
	if m.differs(p) {
		out.since = 0
		return true
	}
	if out.since == steady {
		return false
	}
	out.since++
	_, _, stateful := p.media.Sharing()
	if !stateful || out.since > alike && m.lull || out.since > hasty && p.turn.hushed > 0 {
		out.since = steady
	}
	return out.since < steady
}

// differs says whether a port hears something that nobody else does.
func (m *Mixer) differs(p *Port) bool {
	if p.player.playing() || m.isTold(p) || p.wire != nil || len(p.overlays) > 0 {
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

// giveAlone sends a port the mix less its own voice (N-1), at the volume that it chose,
// with its own sounds. All of that is at the port's rate: subtracting after resampling is
// the same as before, and what is under way in a resampler is not lost when a listener
// begins to speak.
func (m *Mixer) giveAlone(p *Port, by *session.Traffic) {
	out := m.narrow[:p.rate/50]
	from := m.shared(p)
	still := p.wire == nil && !m.isTold(p) && p.hear == unity && p.output.gain == unity && !p.player.playing() && p.output.limit.idle()
	if still && len(p.overlays) == 0 && from.calm && p.input.mixed && p.rate == m.rate.now {
		// What most speakers hear needs no more than this.
		vector.Subtract(out, from.wide(), p.input.own)
	} else {
		m.compose(p, from, out)
	}
	if p.wire != nil {
		p.wire.push(m, p, out)
	}
	if p.media != nil {
		by.Send(p.media, out)
	}
}

// compose makes what giveAlone sends, of a frame that others hear, too.
func (m *Mixer) compose(p *Port, from *frame, pcm []int16) {
	out := m.wide[:len(pcm)]
	extend(out, from.at(p.rate))
	if from != &m.tune && from != &m.quiet && p.input.mixed {
		m.add(out, p.input.own, -1, &p.output.down)
	}
	if m.isTold(p) {
		m.rate.smooth(p.output.beside)
		m.add(out, p.output.beside, 1, &p.output.near)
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

// add adds a voice at the mix's rate to what a port hears, or takes it away.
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
