package mixer

import (
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/voice"
)

// take reads one received frame, through the tone filter, into in. A frame that nobody needs is not decoded.
func (p *Port) take(by *session.Traffic, line session.TickInfo, scratch *session.Scratch, autoGain bool) {
	if line.Digits {
		p.takeDigits()
	}
	p.party.relayed, p.party.exported = line.Relayed, line.Relayed && p.party.route.Link != nil
	p.party.monitorable = line.Monitorable
	p.input.may = p.mode.Speaks && !line.Held
	// A caller muted in mid-word is heard for one more frame, fading out.
	fading := p.input.gain != 0
	if !p.input.may && !fading && p.capture.left == 0 && p.wire == nil && p.speech == nil && !line.NeedsSearch {
		p.tones.bypass()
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
	if d, found := p.tones.process(frame, line, status); found {
		p.media.FoundTone(d)
		p.takeDigits()
	}
	p.input.concealed = status == playout.Concealed && !line.HasTones // a filtered frame is the previous one
	if p.wire != nil {
		p.wire.said = frame
	}
	if p.capture.left > 0 && p.capture.add(frame, p.rate) {
		p.endCapture()
	}
	p.turn.hushed++
	if !line.Pauses || !codec.IsSilent(frame) {
		p.turn.hushed = 0
	}
	if p.input.may {
		p.input.listen(frame, p.rate, status, autoGain)
		p.input.aim = int(float32(p.input.aim) * float32(p.speak) / unity)
	}
}

// takeDigits reports the digits that the session has found.
func (p *Port) takeDigits() {
	for d, how, ok := p.media.Digit(); ok; d, how, ok = p.media.Digit() {
		p.emit(Event{Kind: EventDigit, Digit: d, InBand: how == dtmf.ByTone})
	}
}

// listen runs voice detection and automatic gain control.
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

// join adds in to the mix or to a whisper, at its rate and the port's volume, and stores the added audio as own. It reports whether the
// port is in this tick's mix.
func (p *Port) join(sum []int32, rate int, tick uint64, scratch *session.Scratch) bool {
	in := &p.input
	to := 0
	if in.may && p.turn.placed {
		to = in.aim
	}
	sounds := (to != 0 || in.gain != 0) && len(p.in) > 0 && p.rate > 0
	in.mixed = sounds && !in.whisper.one
	p.sendToNodes(sounds, to, scratch)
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
