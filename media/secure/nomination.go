package secure

import (
	"net/netip"
	"slices"
	"time"
)

const (
	// nominationRound is how long after the first nomination others still compete with it.
	nominationRound = 2 * time.Second
	// maxTiedPaths bounds the paths of equal priority that are remembered.
	maxTiedPaths = 8
)

// nomination is the best one of the first round. A peer that nominates aggressively, as Firefox does, nominates each path that it checks,
// and uses the first with the highest priority (RFC 5245 section 8.1.1.2). A later nomination means that the peer has moved.
type nomination struct {
	made     bool
	firstAt  time.Duration
	priority uint32
	tied     []netip.AddrPort // the round's paths with that priority, until the peer has shown which one it uses
}

// yieldsTo reports whether a further nomination decides the path.
func (n *nomination) yieldsTo(path netip.AddrPort, priority uint32, now time.Duration) bool {
	switch {
	case !n.made:
		*n = nomination{made: true, firstAt: now, priority: priority, tied: []netip.AddrPort{path}}
	case n.isOver(now):
		n.tied = nil
	case priority > n.priority:
		n.priority, n.tied = priority, []netip.AddrPort{path}
	default:
		if priority == n.priority && len(n.tied) < maxTiedPaths && !slices.Contains(n.tied, path) {
			n.tied = append(n.tied, path)
		}
		return false
	}
	return true
}

// breaksTie reports whether a check without a nomination decides the path. The responses to tied nominations may reach the peer in another
// order, or be lost. It then sends its consent checks (RFC 7675) on the path that it has chosen.
func (n *nomination) breaksTie(path netip.AddrPort, now time.Duration) bool {
	if len(n.tied) < 2 || !n.isOver(now) || !slices.Contains(n.tied, path) {
		return false
	}
	n.tied = nil
	return true
}

func (n *nomination) isOver(now time.Duration) bool { return now-n.firstAt >= nominationRound }
