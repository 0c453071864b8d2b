package ownership

import "time"

const (
	// RecoveryTimeout is how long a takeover tries to reach its endpoint. It outlasts a stall of the old node of 30 s, and the
	// 32 s for which an endpoint answers 491 while a request of its own waits at that node.
	RecoveryTimeout = 40 * time.Second
	// StallGrace is how long ringing calls wait for a node that counts as failed.
	StallGrace = 5 * time.Second
	// attemptTimeout bounds one attempt, and attemptPause is the least time from one to the next.
	attemptTimeout, attemptPause = 10 * time.Second, time.Second
	// reclaimTime is how long an old node that is alive has to take a call back.
	reclaimTime = 6 * time.Second
	// maxOutranked is how often an endpoint may refuse the CSeq of a migration before the call counts as fenced by its old site.
	maxOutranked = 3
	// addressTime is how long a call at a service address that has followed it is tried, even if its old site is back.
	addressTime = 15 * time.Second
)

// takeover is the progress in the state Taking.
type takeover struct {
	Restored
	began time.Time
	// absentAt is when the old node was last seen to be down, or began.
	absentAt time.Time

	// The last attempt; sentAt is zero before the first.
	sentAt, endedAt time.Time
	response        Response

	outranked int
	leapt     bool // an attempt was Far
	withdrawn bool
}

func (m *Machine) restored(f Facts, e Restored) []Effect {
	m.enter(Taking)
	m.internal, m.takeover = e.Internal, takeover{Restored: e, began: f.Now, absentAt: f.Now}
	return m.pursue(f, false)
}

// Withdraws reports whether a takeover must stop, because the call is the other site's. Ask it repeatedly during an Attempt.
func (m *Machine) Withdraws(f Facts) bool {
	switch t := &m.takeover; {
	case !t.Migrating: // this site may have been lost for long enough
		return f.Standby.Moved
	case t.Internal: // both ends must move, and they do so at once
		return false
	case !t.OfferEnds.IsZero():
		return f.Now.After(t.OfferEnds)
	default:
		return f.Predecessor.SiteAlive && (!t.WithAddress || f.Now.Sub(t.began) > addressTime)
	}
}

// MayReturn reports whether a ringing call still waits for its node, which takes it back if it has only stalled.
func (p Predecessor) MayReturn(waited time.Duration) bool {
	return !p.Restarted && (waited < StallGrace || p.Alive && waited < StallGrace+reclaimTime)
}

// pursue chooses the next step of a takeover whose endpoint has not accepted.
func (m *Machine) pursue(f Facts, newRoute bool) []Effect {
	t := &m.takeover
	took, tried := f.Now.Sub(t.began), !t.sentAt.IsZero()
	mayReturn := !t.NoGrace && f.Predecessor.MayReturn(took)
	t.withdrawn = t.withdrawn || m.Withdraws(f)
	if !f.Predecessor.Alive || f.Leaderless {
		t.absentAt = f.Now
	}
	switch {
	case t.withdrawn || f.Superseded || f.Stopping:
		return m.conclude(f)
	case t.Ringing:
		return m.waitIf(f, mayReturn)
	case !tried && !t.Migrating && f.Standby.Pending && took < ownerTime:
		return []Effect{Wait{}}
	case tried && t.Unanswered && (t.response != NoResponse || took >= StallGrace): // without a response, other routes are tried first
		if mayReturn && took < StallGrace {
			return []Effect{Wait{}}
		}
		t.Unanswered, t.endedAt = false, f.Now
		return []Effect{RejectInvite{}, Wait{}}
	case t.response == NoSuchCall:
		return m.waitIf(f, t.mayBeRefusedAsAStranger(f) && f.Now.Sub(t.endedAt) < reclaimTime)
	case f.Now.Sub(t.sentAt) < attemptPause && !newRoute:
		return []Effect{Wait{}}
	case took >= t.Timeout || t.Migrating && t.outranked >= maxOutranked:
		return m.conclude(f)
	}
	far := t.passesLoser(f)
	t.sentAt, t.leapt = f.Now, t.leapt || far
	return []Effect{Attempt{Until: earliest(f.Now.Add(attemptTimeout), t.began.Add(t.Timeout)), Far: far}}
}

// mayBeRefusedAsAStranger reports whether the old node may keep a call that the endpoint has denied. Some endpoints deny it to any server
// but their own. The node that serves the call's service address is their own.
func (t *takeover) mayBeRefusedAsAStranger(f Facts) bool {
	hasAddress := f.Address.Used && !f.Address.Missing
	return !t.Migrating && f.Predecessor.Alive && !hasAddress && !f.Endpoint.HungUp
}

// passesLoser reports whether the endpoint follows a node that does not have the call, such as one of a migration that was withdrawn.
// A 500 alone does not show that, and an old node that has only stalled must still be able to outrank this one.
func (t *takeover) passesLoser(f Facts) bool {
	mayReclaim := f.Predecessor.Alive && f.Now.Sub(t.absentAt) < reclaimTime
	unrivalled := !t.Migrating && f.Standby.Lapse == 0 && !mayReclaim && !f.Leaderless
	return unrivalled && t.response == Outranked && !t.leapt && (f.Standby.Attempt > 0 || f.Predecessor.Restarted)
}

func (m *Machine) waitIf(f Facts, waits bool) []Effect {
	if waits {
		return []Effect{Wait{}}
	}
	return m.conclude(f)
}

func (m *Machine) attempted(f Facts, e Attempted) []Effect {
	t := &m.takeover
	t.response, t.endedAt, t.withdrawn = e.Response, f.Now, e.Withdrawn
	if e.Response == Outranked {
		t.outranked++
	}
	if e.Response == Accepted || f.Endpoint.ChoosesNode {
		return m.conclude(f)
	}
	return m.pursue(f, false)
}

const leftToAnother = "its takeover has been left to another node"

// conclude ends the attempts. Both to continue the call and to end it, this node needs the group's confirmation.
func (m *Machine) conclude(f Facts) []Effect {
	t := &m.takeover
	accepted := t.response == Accepted
	if t.Migrating {
		if accepted && !f.Superseded { // even if the old site has just returned
			return []Effect{Confirm{}}
		}
		return m.leaveToSite(f)
	}
	m.guard.attempt = f.Standby.Attempt
	switch {
	case t.withdrawn || f.Standby.Lapse != 0 && t.response == Outranked:
		return append([]Effect{Discard{}}, m.withdraw("the standby site has taken it over")...)
	case t.response == WentElsewhere || f.Superseded || !accepted && f.Stopping:
		return m.withdraw(leftToAnother)
	}
	return []Effect{Confirm{}}
}

func (m *Machine) confirmed(f Facts, granted bool) []Effect {
	t := &m.takeover
	switch {
	case !granted && t.Migrating:
		return m.leaveToSite(f)
	case !granted:
		return m.withdraw(leftToAnother)
	case t.Ringing:
		return []Effect{Terminate{}}
	case t.response != Accepted:
		return []Effect{GiveUp{HungUp: t.response == NoSuchCall}}
	}
	m.enter(Owned)
	if m.contest.win(f); f.Standby.Attempt > 0 {
		m.contest.winAgainstAttempt(f)
	}
	m.stream.safeAt = f.Now
	if t.Migrating {
		m.guard.enter(Uncopied, f)
		m.guard.arrivedAt = f.Now
	}
	return []Effect{Resume{}}
}

// leaveToSite ends a migration that has failed. The call's site may be alive, so there is no BYE and no record.
func (m *Machine) leaveToSite(f Facts) []Effect {
	t := &m.takeover
	if f.Superseded || f.Stopping { // another node of this site goes on trying
		return m.withdraw(leftToAnother)
	}
	report := ReportUnmigrated{
		Lost:   !t.withdrawn && t.response != Outranked,
		HungUp: !t.withdrawn && t.response == NoSuchCall && t.OfferEnds.IsZero(),
	}
	return append([]Effect{Discard{}, report}, m.withdraw(leftToAnother)...)
}

func (m *Machine) withdraw(why string) []Effect { return m.drop(Drop{Kind: Withdrawn, Why: why}) }
