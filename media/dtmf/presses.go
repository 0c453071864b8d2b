package dtmf

import (
	"slices"
	"time"
)

// Method is how a digit reached us.
type Method uint8

const (
	ByEvent Method = iota // RFC 4733
	ByInfo                // SIP INFO
	ByTone                // in the audio
)

const (
	// MaxSkew is how far apart one press can arrive by two methods. An INFO may be sent when the key is released, and of its events only
	// the end may arrive.
	MaxSkew = 3 * time.Second
	// maxRecent presses are remembered. The methods of an endpoint are never further apart than that.
	maxRecent = 8
)

// Presses counts each key press of an endpoint once, although it may arrive by two or three methods. The zero value is ready for use.
type Presses struct {
	recent []countedPress // the oldest first
	first  time.Time      // of the first press
	// tonesAreCopies is set once a press has come as a tone and by another method. Tones are the least reliable one, and no longer count.
	tonesAreCopies bool

	info   Info // the last one
	infoAt time.Time
}

type countedPress struct {
	at    time.Duration // since Presses.first
	digit Digit
	by    [ByTone + 1]bool
}

// Take reports whether a digit is a new press, and not the copy of one that has come by another method.
func (s *Presses) Take(d Digit, how Method, now time.Time) bool {
	if how == ByTone && s.tonesAreCopies {
		return false
	}
	if p := s.original(d, how, now); p != nil {
		p.by[how] = true
		s.tonesAreCopies = s.tonesAreCopies || p.by[ByTone]
		return false
	}
	if s.recent == nil {
		s.first = now
	}
	p := countedPress{digit: d, at: now.Sub(s.first)}
	p.by[how] = true
	s.recent = appendRecent(s.recent, p, maxRecent)
	return true
}

// appendRecent appends to a list of at most limit elements, and drops the oldest if it is full.
func appendRecent[T any](list []T, newest T, limit int) []T {
	return append(slices.Delete(list, 0, max(0, len(list)+1-limit)), newest)
}

// original returns the press that a digit is a copy of, or nil. Each method keeps the order of the presses, so the search begins after the
// last press that has come by this one.
func (s *Presses) original(d Digit, how Method, now time.Time) (oldest *countedPress) {
	for i := len(s.recent) - 1; i >= 0 && !s.recent[i].by[how]; i-- {
		if p := &s.recent[i]; p.digit == d && now.Sub(s.first)-p.at < MaxSkew {
			oldest = p
		}
	}
	return oldest
}

// TakeInfo is Take for an INFO, of which a press may have several.
func (s *Presses) TakeInfo(info Info, now time.Time) bool {
	continues := info.Continues(s.info, now.Sub(s.infoAt))
	s.info, s.infoAt = info, now
	return !continues && s.Take(info.Digit, ByInfo, now)
}
