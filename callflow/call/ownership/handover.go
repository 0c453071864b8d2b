package ownership

import "time"

const (
	// OfferTime is how long another node has to reach the endpoint: for an INVITE and two retransmissions.
	OfferTime = 2500 * time.Millisecond
	// SettleTime is how long a call is left alone after its answer or its arrival, so that it can connect its audio.
	SettleTime = time.Second
	// offerInterval is how often a call that could not be moved is offered again, unless its phone has a new flow.
	offerInterval = time.Minute
	// reconnectTime is how long after the close of its connection a phone may still be on its way to another node.
	reconnectTime = 5 * time.Second
)

// handover is the progress of moving a call away in a drain, a stop or an overload, or after its service address.
type handover struct {
	why       string
	toStandby bool
	final     bool // the node's time is up
	served    bool // the endpoint has its audio from this node until it has accepted the other one

	tried     Mode // in which the call was last considered
	offeredAt time.Time
	unreached bool      // by the last offer
	stuck     bool      // so a stop would end the call
	closedAt  time.Time // when the stop closed the phone's connection, or zero

	missedAt time.Time // since when the service address of a ringing call is missing, or zero
}

// Reason is why a node hands a call over. It is empty for a failover. Its values are a format between nodes.
type Reason string

// The reasons.
const (
	ForOverload Reason = "overload"
	ForDrain    Reason = "drain"
	ForStop     Reason = "stop"
	ForAddress  Reason = "address" // the call follows its service address
)

const (
	nodeOverloaded = "this node is overloaded"
	nodeStops      = "this node stops"
	addressMoved   = "its service address has moved"
)

// Reason returns why the call is being handed over, or "" if it is not.
func (m *Machine) Reason(mode Mode) Reason {
	switch h := &m.handover; {
	case m.state != Offering:
		return ""
	case h.final || mode == Leaving:
		return ForStop
	case mode == Staying && h.why == addressMoved:
		return ForAddress
	case mode == Staying && h.why == nodeOverloaded:
		return ForOverload
	}
	return ForDrain
}

// ServesOffered reports whether the call is offered to another node, and served here until that has reached its endpoint.
func (m *Machine) ServesOffered() bool { return m.state == Offering && m.handover.served }

// Tried reports whether the call has had its chance to move in a mode.
func (m *Machine) Tried(mode Mode) bool { return m.handover.tried == mode && m.state != Offering }

// Stuck reports whether no other node reaches the call's endpoint.
func (m *Machine) Stuck() bool { return m.handover.stuck }

// Movable reports whether the call may be handed over now.
func (m *Machine) Movable(f Facts) bool {
	return f.Movable && m.Answered() && m.state != Yielding && !f.Releasing && !f.Endpoint.HungUp
}

func (m *Machine) watchHandover(f Facts, canMove bool) (effects []Effect) {
	h := &m.handover
	awaitsAddress := f.Address.Used && !f.Exit.Evacuates && (f.Mode == Draining || f.Address.Missing)
	switch {
	case m.base == Ringing && h.outwaitsAddress(f):
		return []Effect{EndRinging{}}
	case f.Address.Holder != "":
		return m.give(f, addressMoved, f.Address.Holder)
	case f.Mode == Staying:
		h.stuck, h.unreached = false, false
	case !m.Answered(), f.Mode == Draining && m.settling(f), awaitsAddress && f.Mode == Leaving && !f.Releasing:
		return nil // its chance is still to come
	case awaitsAddress:
	case f.Mode == Draining && !canMove:
		h.stuck = h.stuck || f.Exit.Evacuates
	case h.tried != f.Mode || f.Now.Sub(h.offeredAt) >= offerInterval || f.Exit.NewFlow:
		effects = m.offer(f, "this node drains or stops")
	}
	h.tried = f.Mode
	return effects
}

// outwaitsAddress reports whether a ringing call has lacked its service address for too long. The caller's CANCEL cannot arrive, so
// phones would ring on, and a mobile that answers would be charged.
func (h *handover) outwaitsAddress(f Facts) bool {
	if !f.Address.Missing || f.Releasing {
		h.missedAt = time.Time{}
		return false
	}
	h.missedAt = earliest(h.missedAt, f.Now)
	return f.Now.Sub(h.missedAt) >= StallGrace
}

// settling reports whether the call needs its next turns, which an offer would hold: to connect its audio, to show that it has
// survived a stall, or to finish a re-INVITE that would cross the other node's.
func (m *Machine) settling(f Facts) bool {
	thawing := !m.stall.since.IsZero() && !f.Address.Missing && f.Now.Sub(m.stall.until) < SilentTime
	return thawing || m.inFlight != noFence || f.Now.Sub(f.AnsweredAt) < SettleTime
}

// offer returns nil if the call cannot be offered.
func (m *Machine) offer(f Facts, why string) []Effect {
	h := &m.handover
	if !m.Movable(f) || f.Endpoint.ChoosesNode && !f.Exit.Evacuates {
		return nil
	}
	m.state, h.why, h.toStandby, h.served = Offering, why, f.Exit.Evacuates, !f.Endpoint.ChoosesNode
	switch {
	case !h.toStandby:
		return []Effect{Save{}, Offer{Within: OfferTime}}
	case (f.Exit.Reconnects || h.unreached) && h.mayDisconnect(f):
		return []Effect{Disconnect{}}
	}
	return m.offerToStandby(f)
}

func (m *Machine) offerToStandby(f Facts) []Effect {
	h := &m.handover
	h.why = "this site is evacuated"
	switch {
	case f.Endpoint.ChoosesNode && h.unreached: // it loses its audio while it tries, so it is asked only once
		return m.offerEnded(f, NotReached)
	case f.Endpoint.ChoosesNode || !h.closedAt.IsZero():
		return []Effect{Offer{ToStandby: true, Within: reconnectTime}}
	}
	return []Effect{Offer{ToStandby: true, Within: OfferTime}}
}

func (m *Machine) offerEnded(f Facts, result OfferResult) []Effect {
	h := &m.handover
	m.state, h.offeredAt, h.unreached = m.base, f.Now, result == NotReached
	switch {
	case result == Moved && h.toStandby:
		return append([]Effect{Discard{}}, m.given(true)...)
	case result == Moved:
		return m.given(true)
	case h.toStandby:
		h.stuck, h.unreached = true, true
		if result == NotReached { // that site may restart before a poll has brought its result
			m.contest.winAgainstAttempt(f)
		}
	case h.unreached || f.Exit.Hidden:
		h.stuck = !f.Exit.Reconnects
		if h.mayDisconnect(f) {
			return []Effect{Disconnect{}}
		}
	}
	return m.lastResort(f)
}

// mayDisconnect reports whether a phone is to look for another node while a stopping one still carries its audio. Without an instance id,
// nothing else tells whether it will. One that does not gets no BYE, but hears the announcement at the end.
func (h *handover) mayDisconnect(f Facts) bool { return f.Mode == Leaving && h.closedAt.IsZero() }

func (m *Machine) disconnected(f Facts, hadConnection bool) []Effect {
	if hadConnection {
		m.handover.closedAt = f.Now
	}
	if m.state == Offering {
		return m.offerToStandby(f)
	}
	return m.lastResort(f)
}

func (m *Machine) timeUp(f Facts) []Effect {
	m.handover.final = f.Movable
	if m.handover.tried != Leaving {
		if effects := m.offer(f, nodeStops); effects != nil {
			return effects
		}
	}
	return m.lastResort(f)
}

// lastResort gives the call away when the node's time is up. If only this node reaches the endpoint, the call stays for its BYE.
func (m *Machine) lastResort(f Facts) []Effect {
	h := &m.handover
	if !h.final {
		return nil
	}
	mayReconnect := !h.closedAt.IsZero() && (f.Now.Sub(h.closedAt) < reconnectTime || f.Exit.NewFlow)
	if h.stuck && h.unreached && !mayReconnect && !f.Releasing {
		return []Effect{ReportStranded{}}
	}
	return m.give(f, nodeStops, "")
}

func (m *Machine) give(f Facts, why, to string) []Effect {
	if !m.Movable(f) {
		return nil
	}
	m.state, m.handover.why, m.handover.served = Offering, why, false
	return []Effect{Save{}, Give{To: to}}
}

func (m *Machine) given(accepted bool) []Effect {
	if !accepted {
		m.state = m.base
		return nil
	}
	m.handover.stuck = false
	return m.drop(Drop{Kind: HandedOver, Why: m.handover.why})
}
