package ownership

import "time"

// Facts are the observations at the time of an event. The machine never waits for one of them to change: it looks at each tick.
type Facts struct {
	Now        time.Time
	AnsweredAt time.Time
	// Releasing is set while the call plays its farewell.
	Releasing bool
	// Movable is set if the node has a site, and the call is not meant to end with the node.
	Movable bool
	// Stopping is set when a stopping node's wait for its calls is over.
	Stopping bool
	Mode     Mode

	// Superseded is set as soon as another node is known to have the call, and EndedElsewhere if that node has also ended it.
	Superseded, EndedElsewhere bool
	// Leaderless is set if the node knows no leader of its site.
	Leaderless bool
	// Renews is set if the call is one of those that renew their fences; see Lease.
	Renews bool

	Endpoint Endpoint
	Address  Address
	Standby  SiteOutcome
	// Exit is needed only while the node drains or stops, and Predecessor only during a takeover.
	Exit        Exit
	Predecessor Predecessor
}

// MayHaveMoved reports whether the other nodes of the site may have taken the call over unnoticed. Only a Probe can tell.
func (f Facts) MayHaveMoved() bool { return f.Leaderless && f.Endpoint.Stopped() }

// freshTime is how recent RTP must be to show that an endpoint talks to this node.
const freshTime = 500 * time.Millisecond

// Endpoint is the phone, trunk or browser of a call.
type Endpoint struct {
	// Quiet is how long it has sent neither RTP nor RTCP. Excused is set if it has announced that, such as by a hold.
	Quiet   time.Duration
	Excused bool
	// HasStreamed is set if it has sent audio to this node, and is no fax. It is needed only while it has Stopped.
	HasStreamed bool
	// Confirmed is set once it has the answered dialog, and HungUp once its BYE has arrived.
	Confirmed, HungUp bool
	// ChoosesNode is set if it takes no re-INVITE from another node, and connects to one by itself, as a meeting page does.
	ChoosesNode bool
}

func (e Endpoint) heard() bool { return e.Quiet < freshTime }

// Stopped reports whether expected RTP is missing. The endpoint may be sending it to another node.
func (e Endpoint) Stopped() bool { return !e.heard() && !e.Excused }

// Address is the service address of a call. It is the zero value if the call uses the node's own address.
type Address struct {
	Used bool
	// Missing is set if this node does not serve it. Holder is the other node that does, if any.
	Missing bool
	Holder  string
	// Follows is set if it moves to the standby site with its calls.
	Follows bool
}

// SiteOutcome is the standby site's answer about a call. The zero value means that it has not touched the call.
type SiteOutcome struct {
	Moved bool
	// Attempt grows with each takeover of the call that has failed.
	Attempt uint64
	// Lapse identifies the current time without contact, in which it may take any call over. It is 0 while there is contact.
	Lapse uint64
	// Early is set at the beginning of a lapse, before a takeover can have begun.
	Early bool
	// Pending is set during a lapse just after a start or a stall of this node, while an answer may still come.
	Pending bool
	// Silence is the time since its last answer before the lapse. It is set during a lapse.
	Silence time.Duration
}

// Mode says whether a node gives its calls away.
type Mode uint32

// The modes.
const (
	Staying  Mode = iota
	Draining      // calls move if their callers lose nothing by it
	Leaving       // the node stops, so all answered calls move
)

// Exit is the prospect of a handover.
type Exit struct {
	// Evacuates is set if no node of this site takes calls, and one of the standby site does.
	Evacuates bool
	// Reconnects is set for a phone that registers at another node as soon as its connection is closed.
	Reconnects bool
	// Hidden is set for an endpoint behind a NAT that has no flow to another node.
	Hidden bool
	// NewFlow is set if the phone's flow to another node has changed since the last offer.
	NewFlow bool
}

// Predecessor is the node that a call is taken from.
type Predecessor struct {
	Alive bool
	// Restarted is set if a later run of the node is alive, so that the call's own run cannot return.
	Restarted bool
	// SiteAlive is set in a migration if its site has just been heard.
	SiteAlive bool
}
