package gossip

import (
	"fmt"
	"net/netip"
	"time"
)

// Role restricts what a node does.
type Role uint8

const (
	RoleAll        Role = iota // everything
	RoleEdge                   // takes calls and forwards them
	RoleProcessing             // hosts conferences
)

var roleNames = []string{"all", "edge", "processing"}

func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return fmt.Sprintf("role %d", uint8(r))
}

// Addresses holds the addresses at which other nodes reach this one. Those of services that it lacks are empty.
type Addresses struct {
	SIP, RPC, HTTP string // host:port
	// LocalGossip and WideGossip are filled in by this package.
	LocalGossip, WideGossip netip.AddrPort
}

// Level is this release's protocol level. It grows when Conclave starts to use something that nodes of the previous release do not
// understand, such as new database rows or new call state for failover. Package membership has the level of each feature, and the
// lowest one that may run beside this release.
const Level = 14

// Load describes how busy a node is.
type Load struct {
	Participants uint32 // in the conferences that it hosts
	Capacity     uint32 // maximum number of participants; 0: not given
}

// Primary identifies the newest primary of a database that a node knows, by its store.Generation.
type Primary struct{ Database, Number uint64 }

// Member is the gossip state of one node.
type Member struct {
	Site, Node  string
	Incarnation uint64 // grows with each run of the node
	Role        Role
	Addresses   Addresses
	Load        Load
	Draining    bool // it takes no new conferences
	// Raft is the node's announcement to its site's Raft group; nil for nodes of other sites. It is opaque to this package.
	Raft    []byte
	Version string // of Conclave
	Level   uint64 // the node's protocol level; see Level
	Primary Primary
	Alive   bool
	Vouched bool      // it is alive only by Gossip.Vouch
	Left    bool      // it left gracefully; a dead node that has not left has failed, and may return
	Since   time.Time // when this node learned the current value of Alive
}

// ID returns the member's name in the cluster. It includes the site, because node names are unique only within a site.
func (m Member) ID() string { return m.Site + "/" + m.Node }
