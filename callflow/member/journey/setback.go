package journey

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxReturns is how often in a row a caller goes back to the same node, if there is another place to go
	// to: after that it is there within 7 s of the first packet that was missing. Where there is none it
	// goes back for returnTime.
	maxReturns = 2
	// steadyTime is how long the node's RTP must arrive to be trusted as before.
	steadyTime = 10 * time.Second
	// provenTime is how long audio must pass after a return to count, because a new link looks good at first.
	provenTime = time.Second
)

// setback is from which node a caller was moved last, and how often in a row.
type setback struct {
	from  store.Place // zero: none
	times int
	first time.Time
	heard time.Time // when audio last passed after a return, or zero
	back  time.Time // when the caller went back to it; zero: not yet
}

// Lost notes that the caller's node has fallen silent.
func (j *Journey) Lost(node store.Place, now time.Time) {
	s := &j.setback
	if s.from != node || s.back.IsZero() || now.Sub(s.back) >= steadyTime {
		*s = setback{from: node, first: now}
	}
	s.times++
}

// Heard notes until when audio passed before a loss. So the interruptions of a link that flaps do not add up to returnTime.
func (j *Journey) Heard(until time.Time) {
	if back := j.setback.back; !back.IsZero() && until.Sub(back) >= provenTime {
		j.setback.heard = until
	}
}

// Returned notes where the caller goes on.
func (j *Journey) Returned(to store.Place, now time.Time) {
	if to == j.setback.from {
		j.setback.back = now
	}
}

// Unanswered notes that a node did not answer a call to it. If it gives signs of life all the same, SIP gets
// lost on the way there, and to ask again would cost the caller as long again.
func (j *Journey) Unanswered(node store.Place, signs bool, now time.Time) {
	switch {
	case signs:
		j.setback = setback{from: node, times: maxReturns + 1, first: now, back: now}
	case j.setback.from != node:
		j.setback = setback{from: node, times: 1, first: now}
	}
}

// doubt has a node count as lost so often that once more is enough.
func (s *setback) doubt(node store.Place, now time.Time) {
	if s.from != node {
		*s = setback{from: node, first: now}
	}
	if s.times < maxReturns {
		s.times, s.back = maxReturns, now
	}
}
