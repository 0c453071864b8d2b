package ownership

import "time"

const (
	// ProbeInterval is the least time between two probes, and bounds each.
	ProbeInterval = 5 * time.Second
	// contestTime is how long a call stays Contested after the last Challenged.
	contestTime = 3 * time.Second
)

// contest is an owner's knowledge of nodes that may have tried to take its call.
type contest struct {
	challengedAt time.Time
	probedAt     time.Time
	rival        rival // that the last probe has looked for
	reported     bool  // ReportKept was sent in this drain or stop
}

type rival uint8

const (
	ownSite rival = iota
	standbySite
)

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
	if m.state == Contested {
		m.state = Owned
	}
	if !m.contest.reported {
		effects = append(effects, ReportKept{})
	}
	m.contest.reported = f.Mode != Staying
	if !f.Endpoint.ChoosesNode {
		effects = append(effects, Reassert{})
	}
	return append(effects, Save{})
}

// watchRivals is for a node that is cut off from its site. The other nodes take its calls over and cannot tell it, so an endpoint would
// get audio from two nodes. Only the endpoint knows.
func (m *Machine) watchRivals(f Facts) []Effect {
	if m.state == Contested && f.Now.Sub(m.contest.challengedAt) > contestTime {
		m.state = Owned
	}
	if m.Answered() && f.Endpoint.Stopped() && f.Leaderless {
		return m.probe(f, ownSite)
	}
	return nil
}

func (m *Machine) probe(f Facts, r rival) []Effect {
	c := &m.contest
	if f.Now.Sub(c.probedAt) < ProbeInterval {
		return nil
	}
	c.probedAt, c.rival = f.Now, r
	return []Effect{Probe{}}
}

func (m *Machine) probed(f Facts, r Response) []Effect {
	switch {
	case r != Outranked:
	case m.contest.rival == ownSite:
		return m.lose(f, "its endpoint talks to another node")
	case m.InDoubt(f):
		return m.loseToStandby(f, talksToStandby)
	}
	return nil
}
