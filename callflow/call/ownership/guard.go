package ownership

import "time"

// Guard is a call's protection against its standby site. The package's documentation explains each value.
type Guard uint8

// The values.
const (
	InContact Guard = iota
	Doubtful
	Fencing
	Fenced
	Uncopied
)

func (g Guard) String() string {
	return [...]string{"in contact", "doubtful", "fencing", "fenced", "uncopied"}[g]
}

type fenceKind uint8

const (
	noFence fenceKind = iota
	lapseFence
	arrivalFence
	reassertion
)

// yieldTime is how long a call waits for the standby site to confirm that it has the endpoint.
const yieldTime = 30 * time.Second

// guard keeps a call from having an owner at each of two sites.
type guard struct {
	// state holds only during lapse. Each later lapse begins as Doubtful, because the standby site has got a new copy between them.
	state Guard
	lapse uint64

	// withheld is set if the last checkpoint is not for the standby site, which must not learn the CSeq of a fence.
	withheld bool
	// leased is set once the endpoint has answered the fence of this lapse. Even a refusal leaves it with the new CSeq.
	leased bool
	// savedLease is the Lease that the checkpoint has.
	savedLease uint32
	// attempt is the last SiteOutcome.Attempt that was undone.
	attempt uint64
	// arrivedAt is when the call came from another site. It is zero once the call is fenced against that site.
	arrivedAt time.Time
	yieldedAt time.Time
	// crossChecks counts those of the lapse checkedIn.
	crossChecks int
	checkedIn   uint64
}

// Guard returns the call's protection.
func (m *Machine) Guard(f Facts) Guard { return m.guard.at(f) }

func (g *guard) at(f Facts) Guard {
	switch f.Standby.Lapse {
	case 0:
		return InContact
	case g.lapse:
		return g.state
	}
	return Doubtful
}

func (g *guard) enter(state Guard, f Facts) {
	g.state, g.lapse, g.leased, g.savedLease = state, f.Standby.Lapse, false, 0
}

func (g *guard) saved(f Facts) {
	g.withheld = g.at(f) != InContact && g.at(f) != Doubtful
}

// Copied reports whether the standby site may have a copy of the checkpoint of the last Saved.
func (m *Machine) Copied() bool { return !m.guard.withheld }

// InDoubt reports whether the call may be the standby site's. Its endpoint then gets no BYE, and its records are provisional.
func (m *Machine) InDoubt(f Facts) bool {
	switch guard := m.guard.at(f); {
	case f.Standby.Moved || m.state == Yielding:
		return true
	case guard == InContact || guard == Uncopied || m.tooEarly(f) || !m.Answered():
		return false
	case guard == Fenced: // the endpoint may ignore the CSeq, or the standby site have passed it
		return f.Endpoint.Stopped()
	}
	return !f.Endpoint.heard() || m.internal
}

func (m *Machine) watchStandby(f Facts) []Effect {
	g := &m.guard
	switch guard := g.at(f); {
	case !m.Answered():
	case f.Standby.Moved:
		return m.loseToStandby(f, "the standby site has taken it over")
	case m.state == Yielding:
		return m.watchYield(f)
	case g.withheld && guard == InContact:
		return []Effect{Save{}}
	case f.Releasing || f.Endpoint.ChoosesNode || m.inFlight != noFence:
	case !g.arrivedAt.IsZero():
		if f.Now.Sub(g.arrivedAt) >= SettleTime {
			g.arrivedAt, m.inFlight = time.Time{}, arrivalFence
			return []Effect{Fence{Leap: Far}}
		}
	case guard == InContact && f.Standby.Attempt > g.attempt:
		g.attempt = f.Standby.Attempt
		return m.reclaimed(f)
	case guard == InContact || guard == Uncopied || m.contest.owes(f):
	case guard == Doubtful && m.certainlyHere(f) && !f.Address.Follows: // once, because more leaps would pass the other site's
		g.enter(Fencing, f)
		m.inFlight = lapseFence
		return []Effect{Fence{}}
	case f.Endpoint.Stopped(), guard != Fenced && !f.Endpoint.heard(), g.renews(f):
		return m.probe(f)
	}
	return nil
}

// tooEarly reports whether the standby site cannot have begun a takeover. It does not wait for a call that it has been offered.
func (m *Machine) tooEarly(f Facts) bool {
	offerIsOpen := m.handover.toStandby && f.Now.Sub(m.handover.offeredAt) < f.Standby.Silence+reconnectTime
	return f.Standby.Early && !offerIsOpen
}

// certainlyHere reports whether a fence cannot steal the call back. RTP proves nothing just after a stall, in which it may have waited.
func (m *Machine) certainlyHere(f Facts) bool {
	return m.tooEarly(f) || f.Endpoint.heard() && m.stall.since.IsZero()
}

func (m *Machine) fenceAnswered(f Facts, r Response) []Effect {
	kind := m.inFlight
	m.inFlight = noFence
	if g := &m.guard; g.state == Fencing && (r == Accepted || r == Refused || r == Outranked && f.Endpoint.heard()) {
		g.leased = true
	}
	switch {
	case r == NoSuchCall && f.Endpoint.Stopped() && f.Endpoint.Confirmed && !f.Releasing:
		return m.endAsHungUp()
	case kind == reassertion:
		return append(m.contest.recordTerm(r), m.reasserted(f, r)...)
	case kind == arrivalFence:
	case r == Accepted:
		m.guard.state = Fenced
	case r == Outranked:
		return m.probed(f, r, true)
	}
	return nil
}

// maxCrossChecks bounds the re-INVITEs to an endpoint that answers each probe with 500.
const maxCrossChecks = 3

// crossCheck follows an outranked probe, which shows at most that the standby site has tried: the endpoint may have refused it. A Near
// leap passes such an attempt, but not the fence of a call that has arrived there.
func (m *Machine) crossCheck(f Facts) []Effect {
	g, c := &m.guard, &m.contest
	if g.checkedIn != f.Standby.Lapse {
		g.checkedIn, g.crossChecks, c.leap = f.Standby.Lapse, 0, Near
	}
	if g.crossChecks >= maxCrossChecks || m.inFlight != noFence {
		return nil
	}
	g.crossChecks++
	c.sentAt = time.Time{}
	return m.reassert(f)
}

// yield follows the endpoint's word that a rival has taken it. That rival may yet fail.
func (m *Machine) yield(f Facts) []Effect {
	m.state, m.guard.yieldedAt = Yielding, f.Now
	return []Effect{WithholdAudio{}}
}

func (m *Machine) watchYield(f Facts) []Effect {
	switch {
	case f.Endpoint.heard():
		m.state = Owned
		return []Effect{ResumeAudio{}}
	case f.Standby.Lapse == 0 && !f.Leaderless: // and the standby site does not have the call
		m.state = Owned
		m.contest.win(f)
		return append([]Effect{ResumeAudio{}}, m.recapture(f)...)
	case !f.Leaderless && m.guard.checkedIn != f.Standby.Lapse:
		m.state = Owned
		return append([]Effect{ResumeAudio{}}, m.crossCheck(f)...)
	case f.Now.Sub(m.guard.yieldedAt) > yieldTime:
		return m.loseToStandby(f, "its endpoint talks to another site")
	}
	return nil
}
