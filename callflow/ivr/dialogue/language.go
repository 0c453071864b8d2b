package dialogue

import "time"

// Languages is the IVR's language menu. Each option is spoken in its own language: "For English, press 1. Für Deutsch drücken Sie 2."
type Languages struct {
	offered  []Language
	deadline time.Time
	over     bool
}

// Language is an option of the menu.
type Language struct {
	Key byte
	Tag string // BCP 47
}

const (
	// maxOfferTime bounds the prompt, in case the audio stalls.
	maxOfferTime = time.Minute
	choiceTime   = 5 * time.Second
)

// NewLanguages offers languages; Begin starts it.
func NewLanguages(offered []Language) *Languages { return &Languages{offered: offered} }

// Begin plays the menu.
func (l *Languages) Begin(now time.Time) []Effect {
	l.deadline = now.Add(maxOfferTime)
	return []Effect{{Kind: Offer, Languages: l.offered}}
}

// Deadline is when Tick has something to do; zero for never.
func (l *Languages) Deadline() time.Time { return l.deadline }

// Played handles the end of the menu.
func (l *Languages) Played(now time.Time) []Effect {
	if !l.over {
		l.deadline = now.Add(choiceTime)
	}
	return nil
}

// Digit handles a DTMF digit. One that selects no language begins an access code.
func (l *Languages) Digit(_ time.Time, digit byte) []Effect {
	if l.over {
		return nil
	}
	chosen := Effect{Kind: Speak}
	for _, o := range l.offered {
		if o.Key == digit {
			chosen.Languages = []Language{o}
		}
	}
	if chosen.Languages == nil && digit >= '0' && digit <= '9' {
		chosen.Code = string(digit)
	}
	return l.end(chosen)
}

// Named does not happen: nobody is asked for a name.
func (l *Languages) Named() []Effect { return nil }

// Tick handles timeouts. A caller who does not choose gets the access number's language.
func (l *Languages) Tick(now time.Time) []Effect {
	if l.over || now.Before(l.deadline) {
		return nil
	}
	return l.end(Effect{Kind: Speak})
}

func (l *Languages) end(e Effect) []Effect {
	l.over, l.deadline = true, time.Time{}
	return []Effect{{Kind: StopSounds}, e}
}
