package membership

import (
	"errors"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

// ErrNotNow means that the cluster's present state does not allow an operation.
var ErrNotNow = errors.New("this cannot be done now")

// FanOut is how many nodes are contacted at once when a request goes to all of them.
const FanOut = 32

// typicalSite is the number of nodes for which LiveAt allocates at first.
const typicalSite = 10

// Source reports the members of the cluster; a gossip.Gossip. The list must not be modified.
type Source interface {
	Members() []gossip.Member
}

// View is safe for concurrent use.
type View struct {
	self   certs.Identity
	source Source

	mu       sync.Mutex
	revoked  map[string]uint64 // by Member.ID: the incarnation that presented a revoked certificate
	recorded []gossip.Member   // see SetRecorded
}

// New returns the view of the node self.
func New(self certs.Identity, source Source) *View {
	return &View{self: self, source: source, revoked: map[string]uint64{}}
}

// Self is this node's identity.
func (v *View) Self() certs.Identity { return v.self }

// Identity is the identity of a node of this cluster.
func (v *View) Identity(site, node string) certs.Identity {
	return certs.Identity{Cluster: v.self.Cluster, Site: site, Node: node}
}

// Reported lists the members as gossip reports them, so a revoked or outdated node may be alive. The list must not be modified.
func (v *View) Reported() []gossip.Member { return v.source.Members() }

// Members lists all known nodes, including this one. A revoked or outdated node is not alive.
func (v *View) Members() []gossip.Member {
	list := slices.Clone(v.source.Members())
	for i, m := range list {
		list[i].Alive = v.isAlive(m)
	}
	return list
}

// Live lists the members that are alive and have not left, including this one.
func (v *View) Live() []gossip.Member {
	return slices.DeleteFunc(slices.Clone(v.Reported()), func(m gossip.Member) bool { return !v.isLive(m) })
}

// LiveAt is Live for one site. Its cost hardly depends on the other sites, which matters because Raft needs it for each message.
func (v *View) LiveAt(site string) []gossip.Member {
	all := v.Reported()
	list := make([]gossip.Member, 0, min(len(all), typicalSite))
	for i := range all {
		if all[i].Site == site && v.isLive(all[i]) {
			list = append(list, all[i])
		}
	}
	return list
}

func (v *View) isAlive(m gossip.Member) bool { return m.Alive && m.Level >= MinLevel && !v.Revoked(m) }

func (v *View) isLive(m gossip.Member) bool { return !m.Left && v.isAlive(m) }

// Peers lists the other live nodes.
func (v *View) Peers() (list []certs.Identity) {
	for _, m := range v.Reported() {
		if id := v.Identity(m.Site, m.Node); id != v.self && v.isLive(m) {
			list = append(list, id)
		}
	}
	return list
}

// SitePeers lists the other live nodes of this site.
func (v *View) SitePeers() (list []certs.Identity) {
	for _, m := range v.LiveAt(v.self.Site) {
		if m.Node != v.self.Node {
			list = append(list, v.Identity(m.Site, m.Node))
		}
	}
	return list
}

// OtherSites lists the live nodes of the other sites, by site.
func (v *View) OtherSites() map[string][]gossip.Member {
	sites := map[string][]gossip.Member{}
	for _, m := range v.Live() {
		if m.Site != v.self.Site {
			sites[m.Site] = append(sites[m.Site], m)
		}
	}
	return sites
}

// Find looks a member up, alive or not.
func (v *View) Find(site, node string) (gossip.Member, bool) {
	m, known := v.reported(site, node)
	m.Alive = v.isAlive(m)
	return m, known
}

func (v *View) reported(site, node string) (gossip.Member, bool) {
	for _, m := range v.Reported() {
		if m.Site == site && m.Node == node {
			return m, true
		}
	}
	return gossip.Member{}, false
}

// RPCAddress implements rpc.Addresses. An outdated node has none.
func (v *View) RPCAddress(node certs.Identity) (string, bool) {
	m, _ := v.reported(node.Site, node.Node)
	return m.Addresses.RPC, m.Addresses.RPC != "" && !Outdated(m)
}

// Revoked reports whether this incarnation of a member has presented a revoked certificate.
func (v *View) Revoked(m gossip.Member) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.revoked) == 0 {
		return false
	}
	incarnation, found := v.revoked[m.ID()]
	return found && incarnation == m.Incarnation
}

// SetRevoked records whether a member has presented a revoked certificate or a valid one.
func (v *View) SetRevoked(m gossip.Member, revoked bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if revoked {
		v.revoked[m.ID()] = m.Incarnation
	} else {
		delete(v.revoked, m.ID())
	}
}
