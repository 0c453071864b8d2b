package judge

import (
	"time"

	"github.com/conclave-voice/conclave/testenv/tone"
)

// Voices is how many tones tell speakers apart.
const Voices = 8

// Tone is the frequency, in Hz, of a voice, 0 to Voices-1. GSM 06.10 swallows a steady
// 1,400 Hz.
func Tone(voice int) float64 {
	const swallowed = 3
	if voice >= swallowed {
		voice++
	}
	return tone.Caller(voice)
}

// Nobody is the seat of a listener that has none, such as a recording.
const Nobody = -1

// Presence is a speaker's time in a room. Between Called and In, and between Out and Gone, it may or may not be heard.
type Presence struct {
	Seat      int       // of the room; a listener does not hear its own
	Voice     int       // its tone, 0 to Voices-1
	Called    time.Time // it was answered
	In        time.Time // it must be heard by now
	Out, Gone time.Time // still audible at Out, no longer at Gone; zero: not yet
}

// Room lists a room's speakers. They share voices only if there are too few.
type Room struct {
	Speakers []Presence
	// Chosen is the number of loudest speakers that the node mixes; 0: all.
	Chosen int
}

// expectation is a listener's required audio in a period.
type expectation struct {
	must  [Voices]bool
	may   [Voices]int // possible speakers per voice
	least int         // minimum number of audible voices
}

// silent reports whether silence would be right.
func (e expectation) silent() bool { return e.least == 0 }

// expect returns the expectation for a seat's listener in a period.
func (r Room) expect(seat int, from, to time.Time) (e expectation) {
	present, speaks := 0, 0
	for _, p := range r.Speakers {
		surely := !p.In.After(from) && (p.Out.IsZero() || !p.Out.Before(to))
		if p.Seat == seat {
			if surely {
				speaks = 1
			}
			continue
		}
		if p.Called.Before(to) && (p.Gone.IsZero() || p.Gone.After(from)) {
			e.may[p.Voice]++
		}
		if surely {
			e.must[p.Voice] = true
			present++
		}
	}
	if r.Chosen > 0 {
		// The listener may be a selected speaker. The node chooses them, and in a large room some share a voice.
		e.must = [Voices]bool{}
		e.least = min(r.Chosen-speaks, present)
		for _, speakers := range e.may {
			if speakers > 1 {
				e.least = min(1, e.least)
			}
		}
		return e
	}
	for _, must := range e.must {
		if must {
			e.least++
		}
	}
	return e
}
