package v1

import (
	"fmt"
	"time"
)

// Node is a node of the cluster, as the queried node sees it.
type Node struct {
	Site         string    `json:"site"`
	Node         string    `json:"node"`
	Alive        bool      `json:"alive" doc:"According to gossip"`
	Since        time.Time `json:"since" doc:"When alive last changed"`
	Draining     bool      `json:"draining" doc:"It accepts no new calls or conferences"`
	Revoked      bool      `json:"revoked,omitempty" doc:"Other nodes reject it because its certificate is revoked"`
	Outdated     bool      `json:"outdated,omitempty" doc:"It is running, but other nodes reject it because its release is too old"`
	Role         string    `json:"role" enum:"all,edge,processing"`
	Version      string    `json:"version,omitempty"`
	SIP          string    `json:"sip,omitempty"`
	HTTP         string    `json:"http,omitempty"`
	Participants int       `json:"participants" doc:"Participants in the conferences that it hosts"`
	Capacity     int       `json:"capacity,omitempty" doc:"Maximum number of participants. Absent: no limit"`
}

// Site is a site, as the queried node sees it.
type Site struct {
	Site    string    `json:"site"`
	Own     bool      `json:"own,omitempty" doc:"The site of the node that serves the request"`
	Verdict string    `json:"verdict" enum:"unknown,up,suspect,down,returning" doc:"Calls are sent there while it is up or suspect"`
	Since   time.Time `json:"since,omitzero"`
	Mode    string    `json:"mode" enum:"auto,up,down" doc:"up and down are forced by an operator"`
	Why     string    `json:"why,omitempty"`
	Nodes   int       `json:"nodes" doc:"Number of known nodes"`
	Alive   int       `json:"alive" doc:"According to gossip"`
	// Drain is set while the site drains.
	Drain *SiteDrain `json:"drain,omitempty" doc:"Present while the site drains"`
}

// NodeStatus is a node's self-reported status.
type NodeStatus struct {
	Ready          string    `json:"ready,omitempty" doc:"ready, or the reason why it rejects calls, as in /readyz"`
	ReadySince     time.Time `json:"readySince,omitzero" doc:"When ready last changed"`
	Calls          int       `json:"calls" doc:"Calls that entered through this node, in any state"`
	Seats          int       `json:"seats" doc:"Seats in use in its conferences"`
	Conferences    int       `json:"conferences" doc:"Conferences that it hosts"`
	Store          string    `json:"store,omitempty" enum:"ok,away" doc:"Database status as seen by this node"`
	CopyAgeSeconds float64   `json:"copyAgeSeconds,omitempty" doc:"Age of the replica that authorizes calls while the database is unavailable. Absent: no replica"`
	JournalRecords int64     `json:"journalRecords" doc:"Records queued for the database"`
	DeadLetters    int64     `json:"deadLetters" doc:"Records that the database has permanently rejected"`

	JournalOldest      time.Time   `json:"journalOldest,omitzero" doc:"When the oldest waiting record was written"`
	JournalLagSeconds  float64     `json:"journalLagSeconds,omitempty" doc:"Age of that record, by the node's clock"`
	JournalFailures    Occurrences `json:"journalFailures,omitzero" doc:"Failed deliveries to a reachable database since the journal stalled"`
	StoreTimeouts      Occurrences `json:"storeTimeouts,omitzero" doc:"Times the database was marked unavailable in the last 5 minutes"`
	OfflineStays       Occurrences `json:"offlineStays,omitzero" doc:"Stays that drew on offline credit in the last 5 minutes"`
	OfflineCreditStays int         `json:"offlineCreditStays,omitempty" doc:"Stays that hold offline credit now"`
	StoreProblem       string      `json:"storeProblem,omitempty" enum:"superseded,read-only,old-schema,replaying,held" doc:"Why a reachable database is not used"`

	LostRevocations string `json:"lostRevocations,omitempty" doc:"Revocations that the database has lost, and that this node still enforces"`

	OverloadRefusals Occurrences `json:"overloadRefusals,omitzero" doc:"New calls refused with 503 for overload in the last 5 minutes"`

	Time       time.Time   `json:"time,omitzero" doc:"The node's clock"`
	StuckCalls int         `json:"stuckCalls,omitempty" doc:"Calls of a draining node that no other node can reach; a stop ends them"`
	Continuity *Continuity `json:"continuity,omitempty" doc:"Absent if it has seen no failover, and has no service addresses or standby site"`

	Unencrypted       *Unencrypted     `json:"unencrypted,omitempty" doc:"Absent if all its calls to other nodes are encrypted"`
	Recordings        RecordingStorage `json:"recordings,omitzero" doc:"Finished recording segments on its disk"`
	Carriers          *CarrierHealth   `json:"carriers,omitempty" doc:"Absent if no carrier or push gateway fails at this node"`
	RecognizerProblem string           `json:"recognizerProblem,omitempty" doc:"Why speech recognition fails at this node. Absent if it does not"`
}

// Continuity is a node's part in keeping the calls of its site alive.
type Continuity struct {
	Failovers        []Failover       `json:"failovers,omitempty" doc:"Its part in the latest failover of each node, for a day"`
	ServiceAddresses []ServiceAddress `json:"serviceAddresses,omitempty" doc:"Its own, and those of other nodes that it serves"`
	Standby          *Standby         `json:"standby,omitempty" doc:"Absent if its site has no standby site"`
	StuckCalls       []string         `json:"stuckCalls,omitempty" doc:"Ids of the first 100 calls that a drain cannot move"`
}

// Standby is the site that takes over a site's calls, as one node sees it.
type Standby struct {
	Site             string   `json:"site"`
	Problem          string   `json:"problem,omitempty" doc:"Why it has no usable copy"`
	LagSeconds       float64  `json:"lagSeconds" doc:"Age of its copy"`
	Calls            int      `json:"calls" doc:"Call legs in its copy"`
	Room             *int     `json:"room,omitempty" doc:"Further callers that its max-calls and max-participants allow. Absent: no limit"`
	RefusingTrunks   []string `json:"refusingTrunks,omitempty" doc:"Trunks of the last day's calls that ignore its OPTIONS, or answer 403"`
	ServiceAddresses []string `json:"serviceAddresses,omitempty" doc:"Service addresses of the node's site that are there"`
}

// Standby returns that of Continuity, or nil.
func (s NodeStatus) Standby() *Standby {
	if s.Continuity == nil {
		return nil
	}
	return s.Continuity.Standby
}

// Standby returns the view of the first node that has one, or nil.
func (d SiteDetail) Standby() *Standby {
	for _, m := range d.Members {
		if s := m.Standby(); s != nil {
			return s
		}
	}
	return nil
}

// String describes it in a line.
func (s Standby) String() string {
	if s.Problem != "" {
		return s.Site + ": " + s.Problem
	}
	room := "no limit of calls"
	if s.Room != nil {
		room = fmt.Sprint("room for ", *s.Room)
	}
	return fmt.Sprintf("%s: its copy has %d call legs and is %.1f s old; it has %s", s.Site, s.Calls, s.LagSeconds, room)
}

// Failovers returns those of Continuity, if there is any.
func (s NodeStatus) Failovers() []Failover {
	if s.Continuity == nil {
		return nil
	}
	return s.Continuity.Failovers
}

// ServiceAddresses returns those of Continuity, if there is any.
func (s NodeStatus) ServiceAddresses() []ServiceAddress {
	if s.Continuity == nil {
		return nil
	}
	return s.Continuity.ServiceAddresses
}

// Failover counts what has become of a node's calls when it failed, stalled or stopped. Each call is counted at one node.
type Failover struct {
	Node    string    `json:"node" doc:"The node that had the calls"`
	Moved   int       `json:"moved" doc:"Calls that continue at the reporting node"`
	Kept    int       `json:"kept" doc:"Calls that stay where they were, because no other node reached them"`
	Lost    int       `json:"lost" doc:"Calls that have ended"`
	Revived int       `json:"revived,omitempty" doc:"Kept calls that another node had given up, and counts as lost"`
	Pending int       `json:"pending" doc:"Calls that the reporting node is still trying to reach"`
	Since   time.Time `json:"since"`
	Latest  time.Time `json:"latest" doc:"When a count last changed"`
}

// ServiceAddress is an address that moves between the nodes of a site with its calls.
type ServiceAddress struct {
	Address string `json:"address" example:"192.0.2.21"`
	Home    string `json:"home" doc:"The node that has it in its configuration"`
	Served  bool   `json:"served" doc:"Whether the reporting node serves it"`
	Problem string `json:"problem,omitempty" doc:"Why the reporting node cannot serve it, or why its hook fails"`
}

// Values of NodeStatus.StoreProblem.
const (
	StoreSuperseded = "superseded" // the server is a former primary
	StoreReadOnly   = "read-only"
	StoreOldSchema  = "old-schema"
	StoreReplaying  = "replaying" // the node delivers records again that the database has lost
	StoreHeld       = "held"      // an operator holds that replay
)

// RecentWindow is how far back NodeStatus counts timeouts, offline stays and refusals.
const RecentWindow = 5 * time.Minute

// Occurrences counts a recurring problem.
type Occurrences struct {
	Count int       `json:"count"`
	Since time.Time `json:"since" doc:"When the problem began, which may be before the counted period"`
}

// NodeDetail is a node with the status that it reports.
type NodeDetail struct {
	Node
	NodeStatus
	Problem            string  `json:"problem,omitempty" doc:"Why its status is missing"`
	ClockOffsetSeconds float64 `json:"clockOffsetSeconds,omitempty" doc:"How far its clock is ahead of the queried node's, at least"`
}

// SiteDetail is all that is known of a site.
type SiteDetail struct {
	Site
	Conferences int          `json:"conferences" doc:"Conferences that its nodes host"`
	Calls       int          `json:"calls" doc:"Calls that entered through its nodes. A draining site is empty at 0"`
	Raft        *SiteRaft    `json:"raft,omitempty" doc:"As seen by the most up-to-date node. Absent if no node responded, or without a cluster"`
	Members     []NodeDetail `json:"members" nullable:"false" doc:"Its nodes"`
	Views       []SiteView   `json:"views" nullable:"false" doc:"Its reachability from each node of the other sites; a link can fail in one direction"`
}

// SiteRaft is the Raft group of a site.
type SiteRaft struct {
	Leader  string   `json:"leader,omitempty" doc:"Absent during an election, or without a quorum"`
	Term    uint64   `json:"term"`
	Commit  uint64   `json:"commit" doc:"Index of the last committed entry"`
	Voters  []string `json:"voters"`
	Spares  []string `json:"spares,omitempty" doc:"Nodes that become voters when a voter is lost"`
	Rooms   int      `json:"rooms" doc:"Rooms assigned to nodes of the site"`
	Dialogs int      `json:"dialogs" doc:"SIP dialogs replicated for failover"`
}

// SiteView is a node's verdict on another site.
type SiteView struct {
	From    Place     `json:"from"`
	Verdict string    `json:"verdict" enum:"unknown,up,suspect,down,returning"`
	Since   time.Time `json:"since,omitzero"`
	Mode    string    `json:"mode" enum:"auto,up,down"`
	Why     string    `json:"why,omitempty"`
	Probes  []Probe   `json:"probes,omitempty"`
}

// Probe has the probe results of a site's node.
type Probe struct {
	Node        string    `json:"node"`
	Failures    int       `json:"failures" doc:"Consecutive failed probes"`
	Answered    time.Time `json:"answered,omitzero" doc:"Time of the last successful probe"`
	RoundTripMS float64   `json:"roundTripMs,omitempty" doc:"Round-trip time of that probe"`
	Failure     string    `json:"failure,omitempty" doc:"Error of the last failed probe"`
}

// SiteDrain is the drain of a site.
type SiteDrain struct {
	To    string    `json:"to,omitempty" doc:"Site that takes over its rooms. Absent: its conferences stay until they end"`
	Until time.Time `json:"until,omitzero" doc:"When the remaining calls are ended. Absent: no deadline"`
}

// SiteDraining says whether a site takes calls and conferences.
type SiteDraining struct {
	Draining bool   `json:"draining"`
	To       string `json:"to,omitempty" maxLength:"63" doc:"Site that takes over its rooms. Empty: its standby site, or the largest"`
	Within   int    `json:"withinSeconds,omitempty" minimum:"0" maximum:"604800" doc:"Seconds after which the remaining calls are ended; 0 is no deadline"`
}

// Verdict is an operator's ruling on a site's state.
type Verdict struct {
	Mode string `json:"mode" enum:"auto,up,down" doc:"auto: decided by probes"`
}

// Draining says whether a node takes calls and conferences.
type Draining struct {
	Draining bool `json:"draining"`
}

// KeysRotated says how many nodes have new keys.
type KeysRotated struct {
	Nodes int `json:"nodes"`
}

// Trust describes the certificates that a cluster's nodes trust.
type Trust struct {
	Cluster   string       `json:"cluster"`
	KeysSince time.Time    `json:"keysSince,omitzero" doc:"When the shared keys were created"`
	Revoked   []Revocation `json:"revoked" nullable:"false" doc:"Sort newest first"`
	Lists     string       `json:"lists,omitempty" doc:"The revocation lists (RFC 5280) in PEM, one per CA"`
}

// Revocation revokes one certificate, or all that a node had until then.
type Revocation struct {
	Site   string    `json:"site,omitempty"`
	Node   string    `json:"node,omitempty"`
	Serial string    `json:"serial,omitempty" doc:"Serial number of a single certificate, in hexadecimal"`
	At     time.Time `json:"at"`
}

// Revoking has revocation lists for all nodes.
type Revoking struct {
	Lists string `json:"lists" maxLength:"524288" doc:"In PEM, signed by the cluster's CA"`
}

// Revoked reports how many nodes have the revocation lists, and which lack them.
type Revoked struct {
	Nodes   int          `json:"nodes" doc:"Nodes that have the lists"`
	Lack    []SilentNode `json:"lack,omitempty" nullable:"false" doc:"Live nodes that lack them"`
	Problem string       `json:"problem,omitempty" doc:"Why the shared keys were not rotated. Absent if they were"`
}

// RemovedNode is a node that was removed.
type RemovedNode struct {
	Site  string `json:"site"`
	Stays int    `json:"stays" doc:"Its open stays that were charged"`
}
