package selection

import "time"

const (
	// takeoverTime keeps a cough or a "yes" from changing the picture.
	takeoverTime = 700 * time.Millisecond
	// incumbency is by how many dB somebody must be louder than the dominant speaker to interrupt.
	incumbency = 6
)

// Voice is a participant who speaks now.
type Voice struct {
	Participant string
	Level       float64 // dBFS
}

// Speakers finds the dominant speaker. The zero value is ready.
type Speakers struct {
	dominant, challenger string
	since                time.Duration
}

// Observe takes the current voices several times a second. It returns the participant who has just become dominant, or "".
func (s *Speakers) Observe(voices []Voice, now time.Duration) string {
	var loudest Voice
	for i, v := range voices {
		if v.Participant == s.dominant {
			v.Level += incumbency
		} else if v.Participant == s.challenger { // two equal voices must not keep each other out
			v.Level += incumbency / 3
		}
		if i == 0 || v.Level > loudest.Level {
			loudest = v
		}
	}
	if loudest.Participant != s.challenger {
		s.challenger, s.since = loudest.Participant, now
	}
	if s.challenger == "" || s.challenger == s.dominant || now-s.since < takeoverTime {
		return ""
	}
	s.dominant = s.challenger
	return s.dominant
}
