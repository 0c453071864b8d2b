package standby

import "time"

const (
	// sendInterval is the time between two batches, which are also the site's heartbeat.
	sendInterval = 250 * time.Millisecond
	// pollInterval is the time between two polls of a guard.
	pollInterval = 500 * time.Millisecond
	// freshTime is how much later than its last batch a site may have been alive, for the copy to count as complete.
	freshTime = 3 * sendInterval
	// suspicionTime is how long a site is silent until the witnesses are asked.
	suspicionTime = time.Second
	// rpcTimeout bounds a request that no decision waits for.
	rpcTimeout = 5 * time.Second
)

// timing derives the timeouts of both sides from the protected site's site-timeout.
type timing time.Duration

// inquiry bounds a request to a witness.
func (t timing) inquiry() time.Duration { return time.Duration(t) / 4 }

// poll bounds one poll, which may need a new connection.
func (t timing) poll() time.Duration { return time.Duration(t) * 2 / 3 }

// lapse is how long a node is without contact until it fences its calls.
func (t timing) lapse() time.Duration { return time.Duration(t) + 1250*time.Millisecond }

// takeover is how long a site must have given no sign of life. It leaves the fences time, and spans a heartbeat in the database.
func (t timing) takeover() time.Duration {
	return max(t.lapse()+2*time.Second, suspicionTime+5*time.Second)
}
