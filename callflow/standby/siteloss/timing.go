package siteloss

import "time"

const (
	// SendInterval is the time between two batches, which are also the site's heartbeat.
	SendInterval = 250 * time.Millisecond
	// PollInterval is the time between two polls of the standby site.
	PollInterval = 500 * time.Millisecond
	// SuspicionTime is how long a site is silent until the witnesses are asked.
	SuspicionTime = time.Second
	// AliveTime is how long a poll counts as a sign of life. It is shorter than any silence before a takeover.
	AliveTime = 3 * time.Second
	// freshTime is how much later than its last batch a site may have been alive, for the copy to count as complete.
	freshTime = 3 * SendInterval
)

// Timing derives the timeouts of both sides from the protected site's site-timeout.
type Timing time.Duration

// Inquiry bounds a request to a witness.
func (t Timing) Inquiry() time.Duration { return time.Duration(t) / 4 }

// Poll bounds one poll, which may need a new connection.
func (t Timing) Poll() time.Duration { return time.Duration(t) * 2 / 3 }

// lapse is how long a node is without contact until it fences its calls.
func (t Timing) lapse() time.Duration { return time.Duration(t) + 1250*time.Millisecond }

// Takeover is how long a site must have given no sign of life. It leaves the fences time, and spans a heartbeat in the database.
func (t Timing) Takeover() time.Duration {
	return max(t.lapse()+2*time.Second, SuspicionTime+5*time.Second)
}
