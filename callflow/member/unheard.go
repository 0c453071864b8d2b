package member

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// maxUnheard digits are kept, which is more than anybody presses during a move.
const maxUnheard = 32

// unheardDTMF has the digits that no conference has heard. Those that a relayed caller presses while its focus is being lost
// go to the next conference before anybody there hears the caller, because one of them may be a mute. For a caller whom this
// node mixes, commandQueue does that job.
type unheardDTMF struct {
	pressed   []timedDTMF
	heardAt   time.Time // of the last state change, which proves that the focus heard all earlier digits
	deafSince time.Time
	// unconfirmed is set until the conference sends a state. Before that it may have heard nothing at all.
	unconfirmed bool
}

type timedDTMF struct {
	call.DTMF
	at time.Time
}

func (u *unheardDTMF) press(e call.DTMF, now time.Time) {
	u.pressed = append(u.pressed[max(0, len(u.pressed)+1-maxUnheard):], timedDTMF{e, now})
}

func (u *unheardDTMF) take() []timedDTMF {
	all := u.pressed
	u.pressed = nil
	return all
}

// lost notes how long the focus had been silent, and the digits that were relayed to it as RTP events.
func (u *unheardDTMF) lost(now time.Time, silence time.Duration, relayed []timedDTMF) {
	u.deafSince = now.Add(-silence)
	if u.deafSince.Before(u.heardAt) {
		u.deafSince = u.heardAt // repeating a *6 that was heard would unmute the caller
	}
	if u.unconfirmed {
		u.deafSince = time.Time{}
	}
	u.pressed = append(u.pressed, relayed...)
	slices.SortStableFunc(u.pressed, func(a, b timedDTMF) int { return cmp.Compare(a.at.UnixNano(), b.at.UnixNano()) })
}

// digits returns the digits for the next conference of a room.
func (u *unheardDTMF) digits(room conference.Spec, now time.Time) string {
	var once dtmf.Presses // an endpoint may send a digit in two ways
	var list []conference.Press
	for _, p := range u.pressed {
		if once.Take(dtmf.Digit(p.Digit), p.Method, p.at) {
			list = append(list, conference.Press{Digit: p.Digit, At: p.at})
		}
	}
	return conference.Unheard(room, list, u.deafSince, now)
}
