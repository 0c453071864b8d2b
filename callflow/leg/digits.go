package leg

import "time"

// Method is how a digit reached us.
type Method uint8

const (
	ByEvent Method = iota // RFC 4733
	ByInfo                // SIP INFO
	ByTone                // in the audio
)

// sameDigit is how far apart one key press can arrive by two methods.
const sameDigit = 500 * time.Millisecond

// longestKey replaces it for an INFO, which is sent when the key is released.
const longestKey = 3 * time.Second

// Digits drops the second copy of a digit that a phone sends in two ways. It
// is pure. Once a phone has used INFO, tones in its audio are copies.
type Digits struct {
	info  bool
	digit byte
	how   Method
	at    time.Time
}

// Take reports whether a digit is new, and not a duplicate.
func (s *Digits) Take(d byte, how Method, now time.Time) bool {
	s.info = s.info || how == ByInfo
	within := sameDigit
	if how == ByInfo && s.how == ByEvent {
		within = longestKey
	}
	copied := how != s.how && d == s.digit && now.Sub(s.at) < within
	if copied || (how == ByTone && s.info) {
		return false
	}
	s.digit, s.how, s.at = d, how, now
	return true
}
