package journey

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxReturns bounds a caller's consecutive returns to one node if there is an alternative, which it then reaches within 7 s of the
	// first lost packet. Otherwise it keeps returning for returnTime.
	maxReturns = 2
	// steadyTime is how long the node's RTP must arrive to be trusted as before.
	steadyTime = 10 * time.Second
	// provenTime is how long audio must pass after a return to count, because a new link looks good at first.
	provenTime = time.Second
)

// setback records the last node that a caller has lost, and how many times in a row.
type setback struct {
	from  store.Place // zero: none
	times int
	first time.Time
	heard time.Time // when audio last passed after a return, or zero
	back  time.Time // when the caller went back to it; zero: not yet
}

// Lost records that the caller's focus has fallen silent.
func (j *Journey) Lost(node store.Place, now time.Time) {
	s := j.setback.Get()
	if s.from != node || s.back.IsZero() || now.Sub(s.back) >= steadyTime {
		s = setback{from: node, first: now}
	}
	s.times++
	j.setback.Set(s)
}

// Heard notes until when audio passed before a loss. So the interruptions of a link that flaps do not add up to returnTime.
func (j *Journey) Heard(until time.Time) {
	if s := j.setback.Get(); !s.back.IsZero() && until.Sub(s.back) >= provenTime {
		s.heard = until
		j.setback.Set(s)
	}
}

// Returned records where the caller has rejoined.
func (j *Journey) Returned(to store.Place, now time.Time) {
	if s := j.setback.Get(); to == s.from {
		s.back = now
		j.setback.Set(s)
	}
}

// Unanswered records that a node did not answer an INVITE. If it responds to pings, SIP to it is being lost, and a retry would cost the
// same delay again.
func (j *Journey) Unanswered(node store.Place, responds bool, now time.Time) {
	switch {
	case responds:
		j.setback.Set(setback{from: node, times: maxReturns + 1, first: now, back: now})
	case j.setback.Get().from != node:
		j.setback.Set(setback{from: node, times: 1, first: now})
	}
}

// suspect raises a node's loss count so that one more loss reaches the limit.
func (j *Journey) suspect(node store.Place, now time.Time) {
	s := j.setback.Get()
	if s.from != node {
		s = setback{from: node, first: now}
	}
	if s.times < maxReturns {
		s.times, s.back = maxReturns, now
	}
	j.setback.Set(s)
}
