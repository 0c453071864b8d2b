package topology

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

// Verdicts has this node's verdicts on other sites; a probe.Prober.
type Verdicts interface {
	Verdict(site string) reach.Verdict
	Cut(site string) bool
}

// Map has no state of its own, and is safe for concurrent use.
type Map struct {
	View     *membership.View
	Verdicts Verdicts
}

// PlaceOf converts a node's identity.
func PlaceOf(id certs.Identity) store.Place { return store.Place{Site: id.Site, Node: id.Node} }

// Identity converts a place in this cluster.
func (t Map) Identity(node store.Place) certs.Identity { return t.View.Identity(node.Site, node.Node) }

// SIP is the address at which a node accepts forwarded calls.
func (t Map) SIP(node store.Place) (netip.AddrPort, bool) {
	m, known := t.View.Find(node.Site, node.Node)
	if !known {
		return netip.AddrPort{}, false
	}
	addr, err := netip.ParseAddrPort(m.Addresses.SIP)
	return addr, err == nil
}

// SIPAddresses lists the source addresses of forwarded calls. It includes dead nodes, which may only seem dead.
func (t Map) SIPAddresses() (list []netip.Addr) {
	for _, m := range t.View.Members() {
		if addr, err := netip.ParseAddrPort(m.Addresses.SIP); err == nil && !m.Left && !t.View.Revoked(m) {
			list = append(list, addr.Addr().Unmap())
		}
	}
	return list
}

// Alive reports whether gossip considers a node alive.
func (t Map) Alive(node store.Place) bool {
	m, known := t.View.Find(node.Site, node.Node)
	return known && m.Alive
}

// Watch returns a test for whether a live node has fallen silent since now, or is gone for certain because it has stopped or restarted.
// Neither is ever true of a node that gossip has yet to find, as after a partition.
func (t Map) Watch(node store.Place) func() (silent, gone bool) {
	was, known := t.View.Find(node.Site, node.Node)
	return func() (silent, gone bool) {
		if !known || !was.Alive {
			return false, false
		}
		is, _ := t.View.Find(node.Site, node.Node)
		return !is.Alive, is.Left || is.Incarnation != was.Incarnation
	}
}

// Cut reports whether this node's own probes find a site unreachable.
func (t Map) Cut(site string) bool { return t.Verdicts.Cut(site) }

// Silent reports whether no node of a site answers this node's probes. It is true some seconds before Cut.
func (t Map) Silent(site string) bool {
	return t.Verdicts.Verdict(site) == reach.Suspect || t.Cut(site)
}

// Partitioned reports whether another site is cut off or in its hold-down, or this node lacks the majority of its own site.
// Lost nodes look the same.
func (t Map) Partitioned() bool {
	own, lead := t.View.Self().Site, 0
	for _, m := range t.View.Reported() {
		switch {
		case m.Left:
		case m.Site != own:
			if t.Cut(m.Site) || t.Verdicts.Verdict(m.Site) == reach.Returning {
				return true
			}
		case m.Alive:
			lead++
		default:
			lead--
		}
	}
	return lead <= 0
}

// Usable reports whether callers may be moved to a site. A site that has not been probed yet is worth a try.
func (t Map) Usable(site string) bool {
	v := t.Verdicts.Verdict(site)
	return v.Usable() || v == reach.Unknown
}

// Others lists the other live nodes.
func (t Map) Others() (list []store.Place) {
	for _, id := range t.View.Peers() {
		list = append(list, PlaceOf(id))
	}
	return list
}

// Reachable lists the other live nodes, except those of sites that are down.
func (t Map) Reachable() []certs.Identity {
	return slices.DeleteFunc(t.View.Peers(), func(node certs.Identity) bool {
		return node.Site != t.View.Self().Site && t.Verdicts.Verdict(node.Site) == reach.Down
	})
}

// Elsewhere lists the least loaded node of each other reachable site.
func (t Map) Elsewhere() (list []store.Place) {
	for site, nodes := range t.View.OtherSites() {
		nodes = slices.DeleteFunc(nodes, func(m gossip.Member) bool { return m.Draining })
		if len(nodes) == 0 || t.Cut(site) {
			continue
		}
		m := slices.MinFunc(nodes, func(a, b gossip.Member) int { return cmp.Compare(a.Load.Participants, b.Load.Participants) })
		list = append(list, store.Place{Site: m.Site, Node: m.Node})
	}
	return list
}

// Candidates lists the nodes for the placement of conferences.
func (t Map) Candidates() (list []sites.Node) {
	for _, m := range t.View.Members() {
		if !m.Left {
			list = append(list, sites.Node{Place: store.Place{Site: m.Site, Node: m.Node}, Incarnation: m.Incarnation, Alive: m.Alive,
				Draining: m.Draining, Hosts: m.Role != gossip.RoleEdge, Seats: int(m.Load.Participants), Capacity: int(m.Load.Capacity)})
		}
	}
	return list
}

// FailoverTargets lists the nodes of this site that can take over calls. Draining nodes count only if all are draining.
func (t Map) FailoverTargets() []string {
	var active, draining []string
	for _, m := range t.View.LiveAt(t.View.Self().Site) {
		switch {
		case m.Role == gossip.RoleProcessing:
		case m.Draining:
			draining = append(draining, m.Node)
		default:
			active = append(active, m.Node)
		}
	}
	if len(active) == 0 {
		return draining
	}
	return active
}

// HasActiveTarget reports whether another node of this site takes over calls, and does not drain.
func (t Map) HasActiveTarget() bool {
	return slices.ContainsFunc(t.View.LiveAt(t.View.Self().Site), func(m gossip.Member) bool {
		return m.Node != t.View.Self().Node && m.Role != gossip.RoleProcessing && !m.Draining
	})
}

// Edges lists the edges that place the outbound calls of a node with a role. If there are none, it places them itself.
func (t Map) Edges(site string, role gossip.Role) (edges []string) {
	if role != gossip.RoleProcessing {
		return nil
	}
	for _, m := range t.View.LiveAt(site) {
		if m.Role == gossip.RoleEdge && !m.Draining {
			edges = append(edges, m.Node)
		}
	}
	return edges
}

// Rank returns this node's position by name among the live nodes that talk to carriers, and their number.
// The rank of a node behind an edge is -1.
func (t Map) Rank() (rank, nodes int) {
	self := t.View.Self().Site + "/" + t.View.Self().Node
	hidden := false
	for _, m := range t.View.Reported() {
		if behind := len(t.Edges(m.Site, m.Role)) > 0; !m.Alive || behind {
			hidden = hidden || behind && m.ID() == self
			continue
		}
		nodes++
		if m.ID() < self {
			rank++
		}
	}
	if hidden {
		return -1, nodes
	}
	return rank, nodes
}
