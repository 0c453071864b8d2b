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

const talksToStandby = "its endpoint talks to another site"

// guard keeps a call from having an owner at each of two sites.
type guard struct {
	// state holds only during lapse. Each later lapse begins as Doubtful, because the standby site has got a new copy between them.
	state Guard
	lapse uint64

	// inFlight is set while a fence has no response. Another request might overtake it.
	inFlight bool
	// withheld is set if the last checkpoint is not for the standby site, which must not learn the CSeq of a fence.
	withheld bool
	// attempt is the last SiteOutcome.Attempt that was undone.
	attempt uint64
	// arrivedAt is when the call came from another site. It is zero once the call is fenced against that site.
	arrivedAt time.Time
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

func (g *guard) enter(state Guard, f Facts) { g.state, g.lapse = state, f.Standby.Lapse }

func (g *guard) saved(f Facts) { g.withheld = g.at(f) != InContact && g.at(f) != Doubtful }

// Copied reports whether the standby site may have a copy of the checkpoint of the last Saved.
func (m *Machine) Copied() bool { return !m.guard.withheld }

// InDoubt reports whether the call may be the standby site's. Its endpoint then gets no BYE, and its records are provisional.
func (m *Machine) InDoubt(f Facts) bool {
	switch guard := m.guard.at(f); {
	case f.Standby.Moved:
		return true
	case guard == InContact || guard == Uncopied || f.Standby.Early || !m.Answered():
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
	case g.withheld && guard == InContact:
		return []Effect{Save{}}
	case f.Releasing || f.Endpoint.ChoosesNode || g.inFlight:
	case !g.arrivedAt.IsZero():
		if f.Now.Sub(g.arrivedAt) >= SettleTime {
			g.arrivedAt, g.inFlight = time.Time{}, true
			return []Effect{Fence{Arrival: true}}
		}
	case guard == InContact && f.Standby.Attempt > g.attempt:
		g.attempt = f.Standby.Attempt
		return m.reclaimed(f)
	case guard == InContact || guard == Uncopied:
	case guard == Doubtful && m.certainlyHere(f) && !f.Address.Follows: // once, because more leaps would pass the other site's
		g.enter(Fencing, f)
		g.inFlight = true
		return []Effect{Fence{}}
	case f.Endpoint.Stopped() || guard != Fenced && !f.Endpoint.heard():
		return m.probe(f, standbySite)
	}
	return nil
}

// certainlyHere reports whether a fence cannot steal the call back. RTP proves nothing just after a stall, in which it may have waited.
func (m *Machine) certainlyHere(f Facts) bool {
	return f.Standby.Early || f.Endpoint.heard() && m.stall.since.IsZero()
}

func (m *Machine) fenceAnswered(f Facts, r Response) []Effect {
	g := &m.guard
	g.inFlight = false
	switch {
	case g.state != Fencing: // it was the fence of an arrival
	case r == Accepted:
		g.state = Fenced
	case r == Outranked && f.Endpoint.Stopped() && m.InDoubt(f):
		return m.loseToStandby(f, talksToStandby)
	}
	return nil
}
