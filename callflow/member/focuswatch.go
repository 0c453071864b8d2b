package member

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const (
	// watchInterval is how often a remote focus is checked.
	watchInterval = 250 * time.Millisecond
	// defaultFocusTimeout applies without Config.FocusTimeout.
	defaultFocusTimeout = 1500 * time.Millisecond
	// deadFocusTimeout applies instead once gossip has declared the focus dead.
	deadFocusTimeout = 200 * time.Millisecond
	// partitionTimeout is how long a focus that is still heard must be unreachable before it counts as lost. It outlasts a
	// wrong verdict of the probes that an overloaded machine has caused.
	partitionTimeout = 5 * time.Second
)

// focusHealth is the evidence about a remote focus. Except for lagging, the call's turn owns it.
type focusHealth struct {
	monitor          *monitor // nil before the first use
	unreachableSince time.Time
	wasAlive         bool
	lagging          atomic.Bool // the focus reports that its roster updates do not arrive here
}

// died takes gossip's verdict. It counts only if the node was alive before: after a partition, gossip finds a node later than
// its callers do.
func (h *focusHealth) died(alive bool) bool {
	h.wasAlive = h.wasAlive || alive
	return h.wasAlive && !alive
}

func (l *focusLeg) due() time.Time { return l.member.call.Now().Add(watchInterval) }

// timeout returns how long the focus may be silent.
func (l *focusLeg) timeout() time.Duration {
	if timeout := l.member.service.config.FocusTimeout; timeout != nil {
		return timeout(l.node.Site)
	}
	return defaultFocusTimeout
}

// watchFocus ends the seat if the focus is lost. silence is how long it has given no sign of life, and unheard how long the
// caller's audio has not reached it.
func (l *focusLeg) watchFocus(silence, unheard time.Duration) {
	c := l.member.call
	died := l.health.died(l.foci().Alive(l.node))
	oneWay, lagging := unheard > l.timeout() || l.partitioned(), l.health.lagging.Load()
	lost := silence > l.timeout() || silence > deadFocusTimeout && died || oneWay || lagging
	if lost && !fault.Planted(fault.FocusUnwatched) && l.release(store.CauseLost) {
		c.Log().Warn("the conference's node is lost",
			"node", l.node.Node, "at", l.node.Site, "silence", silence, "deaf", oneWay, "behind", lagging)
		l.member.route.journey.Lost(l.node, c.Now())
		l.member.route.journey.Heard(c.Now().Add(-max(silence, unheard)))
	}
}

// partitioned reports whether the focus has been unreachable for partitionTimeout, and fails a ping.
func (l *focusLeg) partitioned() bool {
	h, now := &l.health, l.member.call.Now()
	if !l.unreachable() {
		h.unreachableSince = time.Time{}
		return false
	}
	h.unreachableSince = cmp.Or(h.unreachableSince, now)
	if now.Sub(h.unreachableSince) < partitionTimeout {
		return false
	}
	h.unreachableSince = now // limits the pings
	return !l.member.service.ping(l.node)
}

// unreachable judges another site as a whole, by the probes, and a node of this site by its RPCs.
func (l *focusLeg) unreachable() bool {
	silence := l.rpcSilence() // the polls also find a focus that has been replaced
	if l.node.Site != l.member.call.Node.Place.Site {
		return l.foci().Cut(l.node.Site)
	}
	return silence > l.timeout()
}

// rpcSilence returns how long the focus has not answered RPCs. The first call starts polling it.
func (l *focusLeg) rpcSilence() time.Duration {
	l.member.service.monitors.add(l)
	return l.health.monitor.silence()
}

// significant returns 0 for a silence so short that the focus has heard the caller until it released it.
func significant(silence time.Duration) time.Duration {
	if silence <= deadFocusTimeout {
		return 0
	}
	return silence
}
