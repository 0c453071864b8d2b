package mixer

import (
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
)

// toneFilter removes DTMF tones from the audio of a caller who sends them, instead of telephone events or, like some gateways, in
// addition. The session knows who does. Other callers are not filtered, because that costs CPU time and one frame of delay.
type toneFilter struct {
	filter *dtmf.Filter // while it is used
	rate   int
}

// bypass takes the place of process while tones pass, or nobody hears them.
func (t *toneFilter) bypass() { t.filter, t.rate = nil, 0 }

// process blanks tones in the frame if the caller has some. It returns a completed digit if the session needs the search.
func (t *toneFilter) process(frame []int16, line session.TickInfo, status playout.Status) (dtmf.Digit, bool) {
	if line.Relayed || !line.HasTones && !line.NeedsSearch {
		t.bypass()
		return 0, false
	}
	if !t.prepare(50 * len(frame)) {
		return 0, false
	}
	if !line.HasTones {
		// Blanking begins with the next frame. A shorter piece of the tone would escape the filters of taps and wires.
		var searched [maxFrame]int16
		return t.filter.Process(searched[:copy(searched[:], frame)])
	}
	if status == playout.Concealed {
		digit, found := t.filter.ProcessConcealed(frame)
		return digit, found && line.NeedsSearch
	}
	digit, found := t.filter.Process(frame)
	return digit, found && line.NeedsSearch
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

// setToneSearch tells the session what the caller's digits are needed for. The lock is held.
func (p *Port) setToneSearch() {
	switch {
	case p.media == nil:
	case p.solo:
		p.media.SearchTones(session.SearchAlways)
	case p.party.route != nil:
		p.media.SearchTones(session.SearchNever)
	default:
		p.media.SearchTones(session.SearchUntilEvent)
	}
}
