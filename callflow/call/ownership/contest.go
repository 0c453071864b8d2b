package ownership

import "time"

const (
	// ProbeInterval is the least time between two probes, and bounds each.
	ProbeInterval = 5 * time.Second
	// contestTime is how long a call stays Contested after the last Challenged.
	contestTime = 3 * time.Second
	// aftermathTime is how long after a contest a request of the loser may still reach the endpoint.
	aftermathTime = RecoveryTimeout
	// maxRecaptures bounds the re-INVITEs in one aftermath, for an endpoint that is silent and answers each request with 500.
	maxRecaptures = 3
)

// contest is an owner's knowledge of rivals: nodes of either site that may have tried to take its call, or that it has taken the call from.
//
// The Raft group or the standby site names the winner, but the endpoint follows whichever re-INVITE it has accepted last, and that may be
// the loser's. So the winner probes a silent endpoint during the aftermath, and recaptures it.
type contest struct {
	challengedAt time.Time
	probedAt     time.Time
	reported     bool // ReportKept was sent in this drain or stop
	recordsTerm  bool // see recordTerm

	wonAt      time.Time // the beginning of the aftermath
	owed       bool      // the endpoint has not answered the Reassert yet
	leap       Leap      // of the next Reassert
	sentAt     time.Time // the last one
	recaptures int
}

func (c *contest) win(f Facts) { c.wonAt, c.recaptures = f.Now, 0 }

// winAgainstAttempt is win after a rival's re-INVITE. Even an endpoint that has refused it has its CSeq.
func (c *contest) winAgainstAttempt(f Facts) {
	c.win(f)
	c.owed, c.leap = !f.Endpoint.ChoosesNode, Near
}

func (c *contest) inAftermath(f Facts) bool {
	return !c.wonAt.IsZero() && f.Now.Sub(c.wonAt) < aftermathTime
}

// owes reports whether a Reassert is due. Without a leader, the site could not store its CSeq.
func (c *contest) owes(f Facts) bool { return c.owed && c.inAftermath(f) && !f.Leaderless }

// unsure reports whether a rival may have won without this node's knowledge.
func (m *Machine) unsure(f Facts) bool { return f.Leaderless || m.InDoubt(f) }

// MayHaveRival reports whether another node of the site may have the call's dialog too. A request for a takeover may outlast its offer.
func (m *Machine) MayHaveRival(f Facts) bool {
	return m.state == Gone || m.state == Contested || f.Superseded || f.Now.Sub(m.handover.offeredAt) < contestTime
}

// Keeps reports whether a call is to be taken back from a node whose takeover is not final. If that node has given up, the call goes on
// only if its endpoint still sends audio here.
func (m *Machine) Keeps(f Facts, givenUp bool) bool {
	return m.reclaimable() && !f.Superseded && f.Address.Holder == "" && (!givenUp || f.Endpoint.heard())
}

func (m *Machine) challenged(f Facts) {
	m.contest.challengedAt = f.Now
	if m.state == Owned {
		m.state = Contested
	}
}

// reclaimed undoes a takeover that has failed, of either site. The endpoint may have accepted a re-INVITE whose response was lost.
func (m *Machine) reclaimed(f Facts) (effects []Effect) {
	c := &m.contest
	if m.state == Yielding {
		effects = append(effects, ResumeAudio{})
	}
	m.state = m.base
	if !c.reported {
		effects = append(effects, ReportKept{})
	}
	c.reported = f.Mode != Staying
	c.winAgainstAttempt(f)
	return append(append(effects, Save{}), m.reassert(f)...)
}

// reassert sends the Reassert that is owed, unless another re-INVITE is under way.
func (m *Machine) reassert(f Facts) []Effect {
	c := &m.contest
	if m.inFlight != noFence || f.Endpoint.ChoosesNode || c.leap == NoLeap && f.Now.Sub(c.sentAt) < ProbeInterval {
		return nil
	}
	m.guard.savedLease = 0
	if m.guard.at(f) == Doubtful && c.leap != NoLeap { // the standby site will take it for a fence
		m.guard.enter(Fencing, f)
	}
	effect := Reassert{c.leap}
	m.inFlight, c.leap, c.sentAt = reassertion, NoLeap, f.Now
	return []Effect{effect}
}

func (m *Machine) reasserted(f Facts, r Response) []Effect {
	c := &m.contest
	c.owed = r == NoResponse || c.leap != NoLeap // the call may have been reclaimed again meanwhile
	if r == Outranked && !m.unsure(f) {
		return m.recapture(f)
	}
	return m.probed(f, r, true)
}

// recordTerm follows the response to a Reassert, which shows that the site has the checkpoint. Before that, a successor could resume the
// stays with a lower term than the database's, and its record would be ignored.
//
// Only the first reclaim of a contest is recorded. Two nodes may take the call from each other in turns, and each raises its own term, so
// the loser's later terms can be above the winner's.
func (c *contest) recordTerm(r Response) []Effect {
	if !c.recordsTerm || r == NoResponse || c.leap != NoLeap {
		return nil
	}
	c.recordsTerm = false
	return []Effect{RecordTerm{}}
}

func (m *Machine) recapture(f Facts) []Effect {
	c := &m.contest
	if m.unsure(f) || m.state != Owned || c.recaptures >= maxRecaptures {
		return nil
	}
	c.recaptures++
	c.owed, c.leap = true, Far
	return m.reassert(f)
}

// watchRivals probes a silent endpoint in an aftermath, and at a node that is cut off from its site. The other nodes take such a node's
// calls over and cannot tell it, so only the endpoint knows.
func (m *Machine) watchRivals(f Facts) []Effect {
	c := &m.contest
	if m.state == Contested && f.Now.Sub(c.challengedAt) > contestTime {
		m.state = Owned
	}
	if c.owed && f.Leaderless { // the time for it has not begun
		c.wonAt = f.Now
	}
	switch {
	case !m.Answered() || m.state == Yielding:
	case f.MayHaveMoved():
		return m.probe(f)
	case m.state == Contested || !c.inAftermath(f) || f.Endpoint.ChoosesNode || m.inFlight != noFence:
	case c.owes(f):
		return m.reassert(f)
	case !f.Endpoint.heard():
		return m.probe(f)
	}
	return nil
}

func (m *Machine) probe(f Facts) []Effect {
	if f.Now.Sub(m.contest.probedAt) < ProbeInterval {
		return nil
	}
	m.contest.probedAt = f.Now
	if m.guard.renews(f) {
		return m.guard.renewal(f)
	}
	return []Effect{Probe{}}
}

// probed believes the endpoint only for want of a better authority.
func (m *Machine) probed(f Facts, r Response, byInvite bool) []Effect {
	switch {
	case r != Outranked && r != Unordered, f.Endpoint.heard():
		return nil
	case r == Unordered && m.unsure(f):
		return m.stream.withhold(f)
	case m.state != Owned || m.contest.owes(f): // a rival of this site explains it
		return nil
	case r == Unordered && m.contest.recaptures >= maxRecaptures-1: // it is only muted, and a rival must be able to leap further
		return nil
	case !m.unsure(f):
		return m.recapture(f)
	case !m.InDoubt(f):
		return m.lose(f, "its endpoint talks to another node")
	case byInvite && m.guard.checkedIn == f.Standby.Lapse || f.Leaderless:
		return m.yield(f)
	}
	return m.crossCheck(f)
}
