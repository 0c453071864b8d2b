package radius

import "time"

// maxWait is the longest pause between two transmissions (MRT of RFC 5080 section 2.2.1).
const maxWait = 16 * time.Second

// nextWait returns the retransmission timeout (RFC 5080 section 2.2.1). before is the previous one, or 0; jitter is uniform in -0.1 to
// 0.1.
func nextWait(before, first time.Duration, jitter float64) time.Duration {
	spread := func(d time.Duration) time.Duration { return d + time.Duration(jitter*float64(d)) }
	if before == 0 {
		return spread(first)
	}
	if next := before + spread(before); next <= maxWait {
		return next
	}
	return spread(maxWait)
}

// health is a server's state, derived from the results of requests.
type health struct {
	downUntil time.Time // zero: not marked down
	tried     bool      // the dead time is over, and one trial request is in flight
	answered  time.Time // when the last request was answered
}

// take reports whether a request may go to the server. If so, the caller must report the result.
func (h *health) take(now time.Time) bool {
	if h.downUntil.IsZero() {
		return true
	}
	if h.tried || now.Before(h.downUntil) {
		return false
	}
	h.tried = true
	return true
}

// answer records a response.
func (h *health) answer(now time.Time) { *h = health{answered: now} }

// revive marks the server up.
func (h *health) revive() { h.downUntil, h.tried = time.Time{}, false }

// silence records the timeout of a request first sent at since. It marks the server down, unless that has answered another request
// meanwhile and may have ignored only this one. It reports whether the dead time begins.
func (h *health) silence(since, now time.Time, rest time.Duration) (begins bool) {
	h.tried = false
	if h.answered.After(since) {
		return false
	}
	begins = h.downUntil.IsZero()
	h.downUntil = now.Add(rest)
	return begins
}

// unknown records that a request was abandoned without a result.
func (h *health) unknown() { h.tried = false }
