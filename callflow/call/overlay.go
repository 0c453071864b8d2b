package call

import "github.com/conclave-voice/conclave/conference/mixer"

// Overlay plays a sound on top of all that the caller hears, at a gain in dB. Unless it loops, Played follows with the tag.
func (a *Audio) Overlay(tag int, sound mixer.Sound, loop bool, gain float64) {
	a.call.Leg.Port().Overlay(tag, sound, loop, gain)
}

// StopOverlay ends the overlay with a tag.
func (a *Audio) StopOverlay(tag int) { a.call.Leg.Port().StopOverlay(tag) }

// MuteMusic keeps the music of the caller's conference from it.
func (a *Audio) MuteMusic(on bool) { a.call.Leg.Port().MuteMusic(on) }
