package queue

import (
	"maps"
	"time"

	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/store"
)

const (
	// shiftChange is how long callers stay after the last agent has left, so that the next one may log in just afterwards.
	shiftChange = 5 * time.Second
	// outageTime is how long they stay while no agent's phone can be reached. A restart or a short partition looks the same.
	outageTime = 45 * time.Second
	// syncTime lets a node that has just started learn the logins that it has missed.
	syncTime = 10 * time.Second
)

// withoutAgents is the reason in a call's trace.
const withoutAgents = "no agent is available"

// staffing says whether anybody takes the calls of a queue.
type staffing int

const (
	staffed     staffing = iota // also if all agents are busy, or if the queue keeps its callers anyway
	unreachable                 // agents may be there, but cannot be called at the moment
	unstaffed                   // all members have logged out, or do not want to be disturbed
)

// staffingOf reads only memory. Any goroutine may call it.
func (d *dispatcher) staffingOf(queue store.Group, members []store.SIPUser) staffing {
	if !queue.FallbackWithoutAgents {
		return staffed
	}
	result, syncing := unstaffed, d.agents.Clustered && d.node.Clock.Since(d.started) < syncTime
	if len(members) < len(queue.Members) || syncing { // the lookup of a member may have failed
		result = unreachable
	}
	for _, agent := range members {
		switch status := d.groups.Status(queue, agent); {
		case status == groups.LoggedOut, status == groups.DoNotDisturb:
		case status == groups.Idle && d.agents.Offline(queue.CustomerID, agent):
			result = unreachable
		default:
			return staffed
		}
	}
	return result
}

// absences has the queues whose callers wait without agents.
type absences map[store.GroupID]absence

type absence struct {
	staffing    staffing
	since, seen time.Time
}

// observe records a queue's staffing, and reports whether its callers have waited long enough for an agent to return.
func (all absences) observe(id store.GroupID, s staffing, now time.Time) (deserted bool) {
	if s == staffed {
		delete(all, id)
		return false
	}
	a := all[id]
	if a.staffing != s || a.isStale(now) {
		a = absence{staffing: s, since: now}
	}
	a.seen = now
	all[id] = a
	return now.Sub(a.since) >= outageTime || s == unstaffed && now.Sub(a.since) >= shiftChange
}

// isStale reports whether agents may have come and gone unseen, because nobody waited or the node stalled.
func (a absence) isStale(now time.Time) bool { return now.Sub(a.seen) >= shiftChange }

func (all absences) prune(now time.Time) {
	maps.DeleteFunc(all, func(_ store.GroupID, a absence) bool { return a.isStale(now) })
}
