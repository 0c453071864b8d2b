package ownership

import "time"

const (
	// backlogTime is how long after a stall the packets that have waited in the sockets may still be read.
	backlogTime = time.Second
	// SilentTime is how long after a stall a BYE may still arrive that a silent endpoint has sent during it.
	SilentTime = 5 * time.Second
	// ownerPause is the time between two queries for a call's owner.
	ownerPause = 200 * time.Millisecond
	// ownerTime is how long a call waits for the site, or for the standby site, before it trusts its endpoint.
	ownerTime = 3 * time.Second
)

// stall is a time in which the node did not run, or lacked the call's service address. It leaves two questions. Whether the call has
// failed over is answered in the state Stalled. Whether the endpoint has hung up may stay open for longer, and matters only to the charge.
type stall struct {
	since time.Time // zero once the call is known to have survived
	until time.Time
	asked time.Time // the until of the stall after which the endpoint was last asked
}

// Stall returns the last stall. since is zero if the call is known to have survived it.
func (m *Machine) Stall() (since, until time.Time) { return m.stall.since, m.stall.until }

// StalledSince is the beginning of Stall for a call that ends now. It is zero if RTP has arrived since, even though no tick has seen that.
func (m *Machine) StalledSince(f Facts) time.Time {
	if m.stall.outlived(f.Now, f.Endpoint) && !f.Address.Missing {
		return time.Time{}
	}
	return m.stall.since
}

// outlived reports whether the endpoint has sent RTP that cannot have waited in a socket during the stall.
func (s *stall) outlived(now time.Time, e Endpoint) bool {
	return now.Sub(s.until)-backlogTime > e.Quiet
}

func (s *stall) note(since, until time.Time) { s.since, s.until = earliest(s.since, since), until }

func (m *Machine) thawed(f Facts, since time.Time) []Effect {
	m.stall.note(since, f.Now)
	m.state = Stalled
	return []Effect{WithholdAudio{}, AskOwner{}}
}

func (m *Machine) ownerKnown(f Facts, owner Owner) []Effect {
	agreed := owner == ThisNode && !f.Standby.Pending
	talksHere := f.Endpoint.heard() && f.Now.Sub(m.stall.until) > ownerTime
	switch {
	case f.Standby.Moved:
		return m.loseToStandby(f, "the standby site took it over while this one was stalled")
	case owner == OtherNode || f.Superseded:
		return m.lose(f, "another node took it over while this one was stalled")
	case agreed || talksHere || f.Endpoint.HungUp:
		m.state = m.base
		return []Effect{ResumeAudio{}}
	case f.Stopping:
		return m.lose(f, "this node stops before it knows the owner")
	case f.Endpoint.Stopped(): // it may have been heard since the thaw, and have moved afterwards
		return []Effect{WithholdAudio{}, AskOwner{After: ownerPause}}
	}
	return []Effect{AskOwner{After: ownerPause}}
}

// tick looks for evidence that the call has survived, and asks a silent endpoint, whose BYE the stall may have swallowed.
func (s *stall) tick(f Facts, turnBegan time.Time) []Effect {
	e := f.Endpoint
	if f.Address.Missing { // it was there for as long as RTP arrived
		s.note(f.Now.Add(-min(e.Quiet, f.Now.Sub(turnBegan))), f.Now)
	}
	knowsDialog := e.Confirmed && turnBegan.Sub(f.AnsweredAt) > backlogTime // a request that overtakes the answer would get a 481
	switch after := turnBegan.Sub(s.until); {
	case s.since.IsZero():
	case s.outlived(turnBegan, e) || e.Excused && after > SilentTime:
		s.since = time.Time{}
	case after > backlogTime && e.Quiet > backlogTime && !s.asked.Equal(s.until) && knowsDialog:
		s.asked = s.until
		return []Effect{Verify{s.since, s.until}}
	}
	return nil
}

func (m *Machine) verified(f Facts, e Verified) []Effect {
	switch s := &m.stall; {
	case e.Exists && s.until.Equal(e.Until):
		s.since = time.Time{}
	case !e.Exists && !f.Releasing && f.Endpoint.Quiet > backlogTime:
		s.since = earliest(s.since, e.Since)
		return m.endAsHungUp()
	}
	return nil
}

func (m *Machine) endAsHungUp() []Effect {
	// A rival may have served the call during the stall. Its record must then correct this node's.
	if since := m.stall.since; !since.IsZero() && m.contest.challengedAt.After(since) {
		m.state = Yielding
	}
	return []Effect{EndAsHungUp{}}
}
