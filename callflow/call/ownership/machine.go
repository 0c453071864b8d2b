package ownership

import (
	"slices"
	"time"
)

// State is a node's claim to a call. The package's documentation explains each.
type State uint8

// The states.
const (
	Ringing State = iota
	Answering
	Owned
	Stalled
	Contested
	Yielding
	Offering
	Taking
	Gone
)

func (s State) String() string {
	return [...]string{"ringing", "answering", "owned", "stalled", "contested", "yielding", "offering", "taking", "gone"}[s]
}

// Machine is one node's claim to one call. The zero value is a new call that rings.
type Machine struct {
	state State
	// base is the last of Ringing, Answering, Owned and Taking. The states between those return to it.
	base State
	// internal is set for a leg between two calls of one node. It has no endpoint that could choose between two owners.
	internal bool
	// inFlight is the re-INVITE that has no response yet. Another request might overtake it.
	inFlight fenceKind

	stall    stall
	contest  contest
	stream   stream
	guard    guard
	handover handover
	takeover takeover
}

// Step takes an event, and returns the effects to carry out, in order. A call that is gone ignores all events.
func (m *Machine) Step(f Facts, event Event) []Effect {
	if m.state == Gone {
		return nil
	}
	switch e := event.(type) {
	case AnswerSaved:
		m.enter(Answering)
	case Saved:
		m.saved(f, e)
	case Rerouted:
		m.state = Gone

	case Paused:
		m.stall.note(e.Since, f.Now)
	case Thawed:
		return m.thawed(f, e.Since)
	case OwnerKnown:
		return m.ownerKnown(f, e.Owner)
	case Verified:
		return m.verified(f, e)

	case Challenged:
		m.challenged(f)
	case Reclaimed:
		m.contest.recordsTerm = !m.contest.inAftermath(f)
		return append([]Effect{RaiseTerm{}}, m.reclaimed(f)...)
	case Lost:
		return m.lose(f, e.Why)
	case EndpointTick:
		return slices.Concat(m.stall.tick(f, e.TurnBegan), m.watchStream(f), m.watchRivals(f))
	case Probed:
		return m.probed(f, e.Response, false)

	case StandbyTick:
		return m.watchStandby(f)
	case FenceAnswered:
		return m.fenceAnswered(f, e.Response)

	case HandoverTick:
		return m.watchHandover(f, e.CanMove)
	case Overloaded:
		return m.offer(f, nodeOverloaded)
	case TimeUp:
		return m.timeUp(f)
	case Disconnected:
		return m.disconnected(f, e.HadConnection)
	case OfferEnded:
		return m.offerEnded(f, e.Result)
	case Given:
		return m.given(e.Accepted)

	case Restored:
		return m.restored(f, e)
	case Waited:
		return m.pursue(f, e.NewRoute)
	case Attempted:
		return m.attempted(f, e)
	case Confirmed:
		return m.confirmed(f, e.Granted)
	}
	return nil
}

// State returns the current state.
func (m *Machine) State() State { return m.state }

// Answered reports whether this node has owned the answered call. It is false for a call that rings, and during a takeover.
func (m *Machine) Answered() bool { return m.base == Owned }

// reclaimable reports whether an endpoint has, or is about to get, an answered dialog with this node.
func (m *Machine) reclaimable() bool { return m.base == Answering || m.base == Owned && !m.internal }

func (m *Machine) enter(s State) { m.state, m.base = s, s }

func (m *Machine) saved(f Facts, e Saved) {
	if m.base == Ringing || m.base == Answering {
		m.enter(Owned)
		m.internal = e.Internal
		m.guard.enter(Uncopied, f)
	}
	m.guard.saved(f)
}

// drop is the only way in which a call ends at one node without ending for its caller.
func (m *Machine) drop(d Drop) []Effect {
	m.state = Gone
	return []Effect{d}
}

// lose drops a call that another node has taken without this node's consent. The endpoint gets a BYE only if nobody continues the call:
// that node has ended it, or it has never been answered.
func (m *Machine) lose(f Facts, why string) []Effect {
	return m.drop(Drop{Kind: TakenAway, Why: why, Bye: m.base == Ringing || f.EndedElsewhere && m.reclaimable()})
}

// loseToStandby also deletes the checkpoint, because the site's Raft group knows nothing of the other site.
func (m *Machine) loseToStandby(f Facts, why string) []Effect {
	return append([]Effect{Discard{}}, m.lose(f, why)...)
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
