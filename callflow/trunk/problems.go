package trunk

import (
	"strconv"
	"strings"
	"time"
)

// rejectionsKept is how long rejected calls are reported after the last one. The carrier may get no further call that would clear them.
const rejectionsKept = 5 * time.Minute

// Cause is the kind of a Problem.
type Cause string

// The causes, as the API names them.
const (
	Down         Cause = "down"         // it is marked down
	Rejecting    Cause = "rejecting"    // it answers probes, but has rejected the last calls
	Unregistered Cause = "unregistered" // this node should be registered there, and is not
)

// Problem is a reason why calls to or from a carrier fail at this node.
type Problem struct {
	Carrier string // its name
	Cause   Cause
	Since   time.Time
	Detail  string
}

// streak counts failures in a row.
type streak struct {
	count       int
	since, last time.Time
	reason      string // of the last one
}

func (s *streak) add(now time.Time, reason string) {
	s.count++
	if s.count == 1 {
		s.since = now
	}
	s.last, s.reason = now, reason
}

// failure describes a failed attempt, with its status if it has one.
func (t Try) failure() string {
	if t.Status == 0 {
		return t.Reason
	}
	return strings.TrimSpace(strconv.Itoa(t.Status) + " " + t.Reason)
}

// Problems lists the problems of the enabled carriers. It does not query the store.
func (d *CarrierHealth) Problems() (list []Problem) {
	k := d.latest.Load()
	if k == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.Now()
	for _, c := range k.carriers {
		if c.Off {
			continue
		}
		s := d.of(c)
		switch calls := s.rejectedCalls; {
		case !s.downSince.IsZero():
			list = append(list, Problem{c.Name, Down, s.downSince, s.problem})
		case calls.count >= downAfter && now.Sub(calls.last) < rejectionsKept:
			list = append(list, Problem{c.Name, Rejecting, calls.since, calls.reason})
		}
		if failed := s.failedRegistrations; failed.count > 0 && !now.Before(s.until) {
			list = append(list, Problem{c.Name, Unregistered, failed.since, failed.reason})
		}
	}
	return list
}
