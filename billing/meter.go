package billing

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Meter is the credit control of one active stay: it decides when to reserve more, warn the participant, or end the stay. It is
// pure: its owner passes in the time and the outcome of each request.
//
// A stay ends when its reservation is used up. While the database is unavailable, the end moves back by the offline allowance,
// unless the database has already refused more. Warnings count back from the end, and are given only when the end is in sight: the
// funds are used up, or the database is failing.
type Meter struct {
	policy   Policy
	tab      tab
	start    time.Time
	reserved money.Amount
	covered  time.Duration // how long reserved lasts
	ask      time.Duration // size of the next extension
	asked    money.Amount  // total of the last request
	usedUp   bool          // the store last refused even one more interval
	failures int           // consecutive failed requests
	notUntil time.Time     // earliest time of the next request
	warned   int           // warnings given
	ended    bool
	unsure   bool          // reserved is a lower bound until the store is queried
	resumed  time.Duration // how long the stay had lasted then
	most     time.Duration // maximum duration, regardless of funds; 0: no limit
	unserved time.Time     // see Stay.Unserved
}

// ActionKind is the kind of action that a Meter requests from its owner.
type ActionKind uint8

const (
	Nothing ActionKind = iota
	Extend             // raise the reservation to Total; then call Extended, Refused or Failed
	Warn               // warn the participant that Left remains
	End                // release the participant: the funds are used up
)

// Action is a request from a Meter to its owner.
type Action struct {
	Kind  ActionKind
	Total money.Amount
	Left  time.Duration
}

// NewMeter returns the meter of a stay that began with the given reservation. It takes the start time and the prices from p.
func NewMeter(policy Policy, p store.Participant, reserved money.Amount) *Meter {
	m := &Meter{policy: policy, tab: tabOf(p), start: p.JoinedAt, ask: policy.Share}
	m.set(reserved)
	return m
}

// Resumed records a failover of the stay to this node. start is the stay's beginning by this node's clock. The known reservation is
// now only a lower bound, so the meter requests more before it warns or ends the stay.
func (m *Meter) Resumed(start, now time.Time) {
	m.start, m.unsure, m.resumed = start, true, now.Sub(start)
}

// outlasted reports whether a stay that ends at a time has gone on after a failover to this node.
func (m *Meter) outlasted(end time.Time) bool { return m.resumed > 0 && end.Sub(m.start) > m.resumed }

// Pays applies a change of the participant's free time: the end of its waiting, or a gap.
func (m *Meter) Pays(p store.Participant) {
	m.tab, m.ask, m.usedUp, m.notUntil = tabOf(p), m.policy.Share, false, time.Time{}
	m.set(m.reserved)
}

// Limited caps the duration of the stay, without its gaps, at most.
func (m *Meter) Limited(most time.Duration) { m.most = most }

// allowed returns how long the stay may last by Limited, with its gaps.
func (m *Meter) allowed() time.Duration { return m.tab.gaps.Elapsed(m.tab.start, m.most) }

func (m *Meter) set(reserved money.Amount) {
	m.reserved = reserved
	// It is 0 after an error, and the grace time if the money is insufficient.
	m.covered, _, _ = m.tab.covered(reserved)
}

// Covered returns the duration that the reservation pays for.
func (m *Meter) Covered() time.Duration { return m.covered }

// Reserved returns the reserved amount.
func (m *Meter) Reserved() money.Amount { return m.reserved }

// Next returns the action that is due now. Call it until it returns Nothing.
func (m *Meter) Next(now time.Time) Action {
	used := now.Sub(m.start)
	left := m.end() - used
	if m.ended {
		return Action{}
	}
	if left <= 0 && m.unserved.IsZero() {
		m.ended = true
		return Action{Kind: End}
	}
	if (m.unsure || m.covered-used <= m.policy.Margin) && !now.Before(m.notUntil) {
		if total, ok := m.more(used); ok {
			m.asked = total
			return Action{Kind: Extend, Total: total}
		}
		m.usedUp, m.unsure, m.notUntil = true, false, now.Add(m.policy.Retry)
		return m.Next(now)
	}
	if !m.unserved.IsZero() {
		return Action{}
	}
	return m.warn(left)
}

// warn returns a warning with the remaining time, if one is due. Of several it picks the nearest to the end.
func (m *Meter) warn(left time.Duration) Action {
	warnings := m.policy.Warnings
	for m.warned > 0 && left > warnings[m.warned-1] {
		m.warned-- // the end was postponed
	}
	if !m.endInSight() || m.warned == len(warnings) || left > warnings[m.warned] {
		return Action{}
	}
	for m.warned < len(warnings) && left <= warnings[m.warned] {
		m.warned++
	}
	return Action{Kind: Warn, Left: left}
}

func (m *Meter) endInSight() bool {
	return m.usedUp || m.failures > 0 || m.most > 0 && m.end() == m.allowed()
}

// end returns the stay's maximum total duration. Time spent at another node was allowed there.
func (m *Meter) end() time.Duration {
	end := m.paid()
	if m.most > 0 {
		end = min(m.allowed(), end)
	}
	return max(end, m.resumed)
}

// paid returns the duration that the money covers.
func (m *Meter) paid() time.Duration {
	switch {
	case m.unsure && m.failures > 0:
		return max(m.covered, m.resumed) + m.policy.Offline
	case m.unsure:
		return rating.MaxStay
	case m.failures > 0 && !m.usedUp:
		return m.covered + m.policy.Offline
	}
	return m.covered
}

// more returns the total cost if the stay lasts m.ask beyond now or beyond the covered time. ok is false at the limit of a year, or if the
// price is out of range.
func (m *Meter) more(used time.Duration) (total money.Amount, ok bool) {
	total, err := m.tab.cost(max(m.covered, used) + m.ask)
	return total, err == nil && total > m.reserved
}

// Extended records that total is now reserved.
func (m *Meter) Extended(total money.Amount) {
	m.set(total)
	m.unsure = false
	m.ask, m.usedUp, m.failures, m.notUntil = m.policy.Share, false, 0, time.Time{}
}

// Refused records that the account cannot cover the request. The meter then requests less, down to the cost of the next second; if
// that is refused too, the funds count as used up for now.
func (m *Meter) Refused(now time.Time) {
	for m.ask > time.Second {
		m.ask = max(m.ask/2, time.Second)
		if total, ok := m.more(now.Sub(m.start)); ok && total < m.asked {
			// An allowance in use lasts until the last response.
			return
		}
	}
	m.usedUp, m.unsure, m.failures = true, false, 0
	m.notUntil = now.Add(m.policy.Retry)
}

// Failed records that the request to the database failed or timed out.
func (m *Meter) Failed(now time.Time) {
	m.failures++
	m.notUntil = now.Add(pacing.Backoff(m.policy.Retry, max(m.policy.RetryMost, m.policy.Retry), m.failures))
}

// Limit returns the time at which the stay must end unless its reservation grows. Time beyond it, caused by a late release, must
// not be charged.
func (m *Meter) Limit() time.Time { return m.start.Add(m.end()) }

// Deadline returns the time at which Next may have an action; zero once the stay has ended.
func (m *Meter) Deadline() time.Time {
	if m.ended {
		return time.Time{}
	}
	ask := m.start.Add(m.covered - m.policy.Margin)
	if m.unsure {
		ask = m.start
	}
	if ask.Before(m.notUntil) {
		ask = m.notUntil
	}
	if !m.unserved.IsZero() {
		return ask
	}
	times := []time.Time{m.Limit(), ask}
	if m.endInSight() && m.warned < len(m.policy.Warnings) {
		times = append(times, m.start.Add(m.end()-m.policy.Warnings[m.warned]))
	}
	return slices.MinFunc(times, time.Time.Compare)
}
