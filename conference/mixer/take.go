package mixer

import (
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/voice"
)

// take takes one frame of what has arrived, through the tone filter, into in. Where nobody
// has a use for it, it is not decoded.
func (p *Port) take(by *session.Traffic, line session.Line, scratch *session.Scratch, autoGain bool) {
	if line.Digits {
		for d, ok := p.media.Digit(); ok; d, ok = p.media.Digit() {
			p.tones.keyed()
			p.emit(Event{Kind: EventDigit, Digit: d})
		}
	}
	p.input.may = p.mode.Speaks && !line.Held
	// Who was muted in the middle of a word is heard for one frame more, fading out.
	fading := p.input.gain != 0
	if !p.input.may && !fading && p.capture.left == 0 && p.wire == nil && p.speech == nil && !line.InBand && !p.tones.watching() {
		p.rate = p.media.Skip() * 50
		return
	}
	p.in = scratch.Narrow(line.Rate / 50)
	n, status := by.Read(p.media, p.in)
	p.rate = n * 50
	if n == 0 {
		p.input.may = false
		return
	}
	frame := p.in[:n]
	if d, ok := p.tones.process(frame, p.rate, line.InBand); ok {
		p.emit(Event{Kind: EventDigit, Digit: d, InBand: true})
	}
	if p.wire != nil {
		p.wire.said = frame
	}
	if p.capture.left > 0 && p.capture.add(frame, p.rate) {
		p.endCapture()
	}
	if p.turn.hushed++; !line.Pauses || !codec.Hushed(frame) {
		p.turn.hushed = 0
	}
	if p.input.may {
		p.input.listen(frame, p.rate, status, autoGain)
		p.input.aim = int(float32(p.input.aim) * float32(p.speak) / unity)
	}
}

// listen finds out whether there is voice, and how loud it should be.
func (in *input) listen(frame []int16, rate int, status playout.Status, autoGain bool) {
	in.aim = unity
	if in.rate != rate {
		in.detector, _ = voice.NewDetector(rate) // nil for a rate that it does not know
		in.rate = rate
	}
	switch {
	case in.detector == nil:
		in.activity = voice.Activity{Sound: true, Voice: true}
		return
	case status == playout.Silence:
		in.activity = in.detector.Silence()
	default:
		in.activity = in.detector.Process(frame)
	}
	if autoGain {
		in.aim = int(in.auto.Next(in.activity, in.detector.Noise()) * unity)
	}
}

// join adds in to the mix, or to what one other hears, at its rate and the port's volume, and keeps what it added as own.
// It says whether the port is in the mix in this tick.
func (p *Port) join(sum []int32, rate int, tick uint64, scratch *session.Scratch) bool {
	in := &p.input
	to := 0
	if in.may && p.turn.placed {
		to = in.aim
	}
	sounds := (to != 0 || in.gain != 0) && len(p.in) > 0 && p.rate > 0
	in.mixed = sounds && !in.aside.one
	p.tell(sounds, to, scratch)
	if !sounds {
		in.gain = 0
		return false
	}
	frame := p.in[:p.rate/50]
	if p.rate != rate {
		narrow := frame
		frame = scratch.Narrow(rate / 50)
		in.up.run(frame, narrow, p.rate, rate, tick)
	}
	in.own = scratch.Wide(len(frame))
	in.peak = fade(in.gain, to, rate).mix(sum, in.own, frame)
	in.gain = to
	return in.mixed
}
