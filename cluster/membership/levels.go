package membership

import (
	"fmt"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

const (
	// MinLevel is the lowest gossip level that may run beside this release.
	MinLevel = 12
	// MinRelease is the first release of that level. Earlier builds report the same version, so it names the commit.
	MinRelease = "0.1.0 (commit 08d754c)"
)

// Feature is something that a node must not use until all live nodes understand it. Its value is its name in messages.
type Feature string

// Coherence has nodes announce their changes to one another, and deliver their journals on request.
const Coherence Feature = "announced changes"

// TentativeFailover lets a node take a call back from a node that has not reached its endpoint.
const TentativeFailover Feature = "tentative failover"

// ServiceAddresses has nodes keep the leases of service addresses in their site's Raft log.
const ServiceAddresses Feature = "service addresses"

// FraudLimits are an account's longest call and limit of inbound calls, a reseller's ceiling, and the records of call links.
const FraudLimits Feature = "fraud limits"

// ShortNumbers are the routes of emergency numbers and other short numbers, and the locations of phones.
const ShortNumbers Feature = "emergency calls and short numbers"

// Employees are people with the role member or receptionist, whom an older node neither signs in nor serves.
const Employees Feature = "members and receptionists"

// RecordingLinks need every node to serve their page, and to accept their secrets from other nodes.
const RecordingLinks Feature = "links to recordings"

// CommandBatches lets a focus execute several conference commands as one.
const CommandBatches Feature = "batches of conference commands"

// HandsAndStatus lets a moderator lower hands, and a browser's node report its connection to the focus.
const HandsAndStatus Feature = "lowering of hands, and the status of browsers"

// JournalCopies has nodes keep one another's configuration changes, payments and charges.
const JournalCopies Feature = "copies of journals"

// StandbySites has a site copy its calls and registrations to another, which takes them over.
const StandbySites Feature = "standby sites"

// SharedQueues has the queues of applications on the activity board, and gives office queues announcements and callbacks.
const SharedQueues Feature = "announcements and callbacks in office queues"

// HoursAndMenus are kinds of groups that an older node takes for ring groups without members.
const HoursAndMenus Feature = "opening hours and menus"

// RoomSubscriptions lets a node pass a subscription to a room's conference on to another.
const RoomSubscriptions Feature = "failover of subscriptions to rooms"

// Bridges pass media and its negotiation from one leg of a two-party call to the other.
const Bridges Feature = "media relayed between two parties"

// Mobiles ring with their users' phones. An older node would connect one without its key, and show its number.
const Mobiles Feature = "mobiles of users"

// ChatFiles are messages of a chat that stand for files, which nodes copy from one another.
const ChatFiles Feature = "files in the chat"

// CompressedLog has nodes compress the checkpoints and events in their site's Raft log.
const CompressedLog Feature = "a compressed Raft log"

// PhoneTickets are SIP credentials that last as long as a session with the API.
const PhoneTickets Feature = "signing in to the softphone by a session"

// PhoneKeys are settings that an older node would ignore or drop.
const PhoneKeys Feature = "intercom, shared mailboxes and the newer feature codes"

// PushGateways wake mobile apps, whose tokens an older node would drop from their registrations.
const PushGateways Feature = "push gateways"

// RollCall has nodes ask other sites for their live nodes by RPC.
const RollCall Feature = "roll calls"

// Erasures need every node to keep their tombstones, and to report the records that it delivers late.
const Erasures Feature = "erasure of personal data"

// featureLevels has the gossip level that introduced each feature. To add one, raise gossip.Level once for the release, declare the
// Feature here, and call Supports before using it. Delete it when MinLevel reaches its level.
var featureLevels = map[Feature]uint64{
	Employees: 13, ShortNumbers: 13, Mobiles: 13, HoursAndMenus: 13,
	Coherence: 13, TentativeFailover: 13, ServiceAddresses: 13, FraudLimits: 13, CommandBatches: 13, JournalCopies: 13, StandbySites: 13,
	SharedQueues: 13, RoomSubscriptions: 13, Bridges: 13, ChatFiles: 13, CompressedLog: 13, RollCall: 13, Erasures: 13, HandsAndStatus: 13,
	PushGateways:   13,
	RecordingLinks: 13,
	PhoneTickets:   13,
	PhoneKeys:      13,
}

// Supports returns an error that names a live node without the feature, if there is one.
func (v *View) Supports(feature Feature) error {
	level, known := featureLevels[feature]
	if !known {
		return fmt.Errorf("the feature %q has no gossip level", feature)
	}
	for _, m := range v.Reported() {
		if m.Level < level && v.isLive(m) {
			return fmt.Errorf("node %s at site %s runs a release without %s: upgrade it first", m.Node, m.Site, feature)
		}
	}
	return nil
}

// Outdated reports whether a member is running, and is below MinLevel.
func Outdated(m gossip.Member) bool { return m.Level < MinLevel && m.Alive && !m.Left }

// CheckLevel returns an error with the fix if a member is outdated.
func CheckLevel(m gossip.Member) error {
	if !Outdated(m) {
		return nil
	}
	return fmt.Errorf("node %s at site %s runs a release that is too old for this one (protocol level %d, at least %d is needed): "+
		"upgrade it to %s first, or stop it", m.Node, m.Site, m.Level, MinLevel, MinRelease)
}

// CheckPeer is CheckLevel for the other end of a connection. A node that gossip has not reported yet passes.
func (v *View) CheckPeer(node certs.Identity) error {
	m, _ := v.reported(node.Site, node.Node)
	return CheckLevel(m)
}
