package membership

import (
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

const (
	// MinLevel is the lowest gossip level that may run beside this release.
	MinLevel = 13
	// MinRelease is the first release of that level. Its development builds report the same version, so it names the commit.
	MinRelease = "0.2.0 (commit 5c5f0afd)"
)

// Feature is something that a node must not use until all nodes understand it. Its value is its name in messages.
type Feature string

// LocationIDs are the coordinates and the carrier's ids of emergency locations, and the routes that send those ids. An older node drops
// them when it edits the office or makes the call.
const LocationIDs Feature = "coordinates and ids of emergency locations"

// ForwardedCallerID shows a carrier the customer's number for a forwarded call. An older node shows the caller's.
const ForwardedCallerID Feature = "a caller ID for forwarded calls"

// Protection keeps usage records and traces for the operator. An older node erases and prunes them regardless.
const Protection Feature = "the protection period and legal holds"

// SIPDomains are the customers' own. An older node challenges their users in its realm, and does not find them by their local names.
const SIPDomains Feature = "SIP domains"

// HolidayRules are holidays that move, have times or have a name. An older node cannot read opening hours with one.
const HolidayRules Feature = "holidays that move, or have times or names"

// QueueFallback is the fallback of a queue without agents. An older node lets its callers wait, and drops the setting in an edit.
const QueueFallback Feature = "the fallback of a queue without agents"

// PBXTrunks are SIP users with the settings of a PBX. An older node takes them for phones.
const PBXTrunks Feature = "PBX trunks"

// ManagerPhones are the SIP users of managers and readers. An older node takes such a person for invalid.
const ManagerPhones Feature = "phones of managers"

// Devices have credentials of their own. An older node counts those as wrong passwords, and locks their network out.
const Devices Feature = "devices"

// CallRecording records the calls of users and queues. An older node records none of them, and drops the settings when it edits them.
const CallRecording Feature = "call recording"

// PhoneBooks are contacts and blocked callers. An older node lets a blocked caller through, and replays neither after a restore.
const PhoneBooks Feature = "phone books and blocked callers"

// StayQuestions ask a participant who is alone whether to stay. An older node neither plays nor shows the question.
const StayQuestions Feature = "the question to the last participant"

// Signals are private messages and reactions. An older node refuses them as the focus, and does not pass them to its pages.
const Signals Feature = "private messages and reactions"

// GuestRestrictions are bans and restricted screen sharing. An older node lets a banned caller in, and forwards every screen.
const GuestRestrictions Feature = "bans and restricted screen sharing"

// Timetables let a conference run outside its room's schedule. An older focus ends such a conference at once.
const Timetables Feature = "extended conferences"

// PackedTraces keeps the steps of a trace in the call's row. An older node neither shows nor erases them.
const PackedTraces Feature = "packed traces"

// StandbySubscriptions copies subscriptions to the standby site. An older node neither fences its own nor gives inherited ones back.
const StandbySubscriptions Feature = "subscriptions at a standby site"

// HangupQueries ask a focus whether a party has ended a bridge. An older node does not know the method.
const HangupQueries Feature = "queries for the end of a bridge"

// featureLevels has the gossip level that introduced each feature. To add one, raise gossip.Level once for the release, declare the
// Feature here, and call Supports before using it. Delete it when MinLevel reaches its level.
var featureLevels = map[Feature]uint64{
	LocationIDs:       14,
	ForwardedCallerID: 14,
	SIPDomains:        14,
	Timetables:        14,
	CallRecording:     14,
	ManagerPhones:     14,
	HolidayRules:      14,
	QueueFallback:     14,
	PBXTrunks:         14,
	PhoneBooks:        14,
	GuestRestrictions: 14,
	StayQuestions:     14,
	Signals:           14,
	Devices:           14,
	Protection:        14,
	PackedTraces:      14,
	HangupQueries:     14,

	StandbySubscriptions: 14,
}

// Supports returns an error that names a node without the feature, if there is one.
func (v *View) Supports(feature Feature) error {
	level, known := featureLevels[feature]
	if !known {
		return fmt.Errorf("the feature %q has no gossip level", feature)
	}
	for _, m := range v.Older() {
		switch {
		case m.Level >= level:
		case m.Alive:
			return fmt.Errorf("node %s at site %s runs a release without %s: upgrade it first", m.Node, m.Site, feature)
		default:
			return fmt.Errorf("node %s at site %s is stopped or unreachable, and last ran a release without %s: upgrade it first, "+
				"or if it is permanently gone: conclave nodes remove %[1]s", m.Node, m.Site, feature)
		}
	}
	return nil
}

// LiveSupport reports whether all live nodes have a feature. That is enough for one that stores nothing for a returning node to misread.
func (v *View) LiveSupport(feature Feature) bool {
	level, known := featureLevels[feature]
	return known && !slices.ContainsFunc(v.Reported(), func(m gossip.Member) bool { return m.Level < level && v.isLive(m) })
}

// Older lists the nodes below this release's level. Those that are stopped or unreachable are not Alive. They count until an operator
// removes them, because they may still use the database, or start again as they are.
func (v *View) Older() (list []gossip.Member) {
	reported := v.Reported()
	for _, m := range reported {
		if m.Level < gossip.Level {
			m.Alive = m.Alive && !m.Left
			list = append(list, m)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, r := range v.recorded {
		// Gossip is ahead of the database if a node was upgraded during an outage.
		if !slices.ContainsFunc(reported, func(m gossip.Member) bool { return m.Node == r.Node && m.Incarnation >= r.Incarnation }) {
			list = append(list, r)
		}
	}
	return list
}

// SetRecorded takes the older nodes that the database knows. Gossip forgets a stopped node after a day, and at this node's restart.
func (v *View) SetRecorded(older []gossip.Member) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.recorded = older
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
