package breaker

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// state is the breaker's pure state machine. Its owner passes in the time.
type state struct {
	config  Config
	open    bool
	since   time.Time     // of the present state
	pause   time.Duration // before the next probe
	next    time.Time     // the next probe, while open
	silence silence
}

// silence is a series of timeouts without an answer between them. The zero value is none.
type silence struct {
	from, to time.Time
	account  store.AccountID // common to all of them, or empty
	timeouts int
}

// answered ends a silence.
func (s *state) answered() { s.silence = silence{} }

// timedOut counts a query, and reports whether the store has stalled: it has been silent for long, and not only about one account.
func (s *state) timedOut(began, now time.Time, account store.AccountID) bool {
	long, q := contentionFactor*s.config.Budget, &s.silence
	if q.timeouts == 0 || began.Sub(q.to) > long {
		*q = silence{from: began, account: account}
	}
	q.to, q.timeouts = now, q.timeouts+1
	if q.account != account {
		q.account = ""
	}
	return q.timeouts > 1 && q.account == "" && now.Sub(q.from) >= long
}

// failed records an unanswered query, and reports whether that opened the breaker.
func (s *state) failed(now time.Time) bool {
	if s.open {
		return false
	}
	if s.pause == 0 || now.Sub(s.since) > s.config.Stable {
		s.pause = s.config.Probe
	} else {
		s.pause = min(2*s.pause, s.config.ProbeMost)
	}
	s.open, s.since, s.next, s.silence = true, now, now.Add(s.pause), silence{}
	return true
}

// probed records a probe's result, and reports whether that closed the breaker.
func (s *state) probed(now time.Time, ok bool) bool {
	if !s.open {
		return false
	}
	s.next = now.Add(s.pause)
	if ok {
		s.open, s.since = false, now
	}
	return ok
}
