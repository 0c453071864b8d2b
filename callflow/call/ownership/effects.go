package ownership

import "time"

// Effect is the output of Machine.Step: one of the types in this file. An effect that "holds the call" is the last of its step, and the
// call does nothing else until the result has been stepped.
type Effect interface{ effect() }

// DropKind says how a call has left a node.
type DropKind uint8

// The kinds.
const (
	// TakenAway writes a provisional record of each stay, in case the new owner does not know the stay.
	TakenAway DropKind = iota
	HandedOver
	// Withdrawn is for a takeover that has not come about.
	Withdrawn
)

// Leap is how far a re-INVITE raises the CSeq.
type Leap uint8

// The leaps.
const (
	Near   Leap = iota // past all takeovers
	Far                // past the fences of a rival too
	NoLeap             // for a repetition, so that leaps do not add up
)

// The effects that end a call at this node.
type (
	// Drop forgets the call without charging it.
	Drop struct {
		Kind DropKind
		Why  string
		Bye  bool
	}
	// EndAsHungUp ends a call whose BYE was lost in a stall, or has gone to a rival.
	EndAsHungUp struct{}
	// GiveUp ends the call of a lost node, and charges it until that node's last sign of life. It sends a BYE unless HungUp is set.
	GiveUp struct{ HungUp bool }
	// Terminate ends a call that was ringing at a lost node, free of charge.
	Terminate struct{}
	// EndRinging ends a call that rings at this node, and whose caller cannot reach the node.
	EndRinging struct{}
)

// The effects on the site's Raft group, and on other nodes.
type (
	// Save replicates a checkpoint.
	Save struct{}
	// Discard deletes the checkpoint.
	Discard struct{}
	// AskOwner queries the group after a pause. It holds the call.
	AskOwner struct{ After time.Duration }
	// Confirm makes a takeover final, unless the old node has taken the call back. It holds the call.
	Confirm struct{}
	// Offer moves the call if another node reaches its endpoint in time. It holds the call.
	Offer struct {
		ToStandby bool
		Within    time.Duration
	}
	// Give moves the call whether or not the other node will reach its endpoint. To may name that node. It holds the call.
	Give struct{ To string }
)

// The effects on the endpoint.
type (
	// WithholdAudio sends no RTP until the endpoint sends some, because a second stream would garble that of another node.
	WithholdAudio struct{}
	// ResumeAudio ends WithholdAudio.
	ResumeAudio struct{}
	// Verify asks whether the endpoint still has the call after a stall.
	Verify struct{ Since, Until time.Time }
	// Probe asks whether the endpoint has seen a higher CSeq, by a request that cannot take the call back. Unless Lease is 0, its own
	// CSeq is that far above the last fence.
	Probe struct{ Lease uint32 }
	// Fence sends a re-INVITE whose CSeq leaps past the other site's. The checkpoint gets that CSeq first, so that a failover within this
	// site still passes.
	Fence struct{ Leap Leap }
	// Reassert is a Fence with a new offer. It undoes a rival's re-INVITE, or outranks one that is still on its way.
	Reassert struct{ Leap Leap }
	// Disconnect closes a phone's connection, so that it looks for another node.
	Disconnect struct{}
	// Attempt sends the re-INVITE of a takeover, or waits for an endpoint that chooses its node. Far adds that leap. It holds the call.
	Attempt struct {
		Until time.Time
		Far   bool
	}
	// RejectInvite sends a final response to the INVITE that the lost node may have left open. A caller who has had the 200 ignores it.
	RejectInvite struct{}
)

// The other effects.
type (
	// Wait pauses a takeover for a moment. It holds the call.
	Wait struct{}
	// Resume continues a call that was taken over: its stays, with a higher term, and its application.
	Resume struct{}
	// RaiseTerm raises the term of the stays past that of a rival. One that could not reach the group has resumed them unconfirmed.
	RaiseTerm struct{}
	// RecordTerm tells the database that the stays are this node's again, so that they end with this node if it dies.
	RecordTerm struct{}
	// ReportKept notes that another node has not reached the endpoint.
	ReportKept struct{}
	// ReportStranded notes that the call ends with its node.
	ReportStranded struct{}
	// ReportUnmigrated notes that a call is left to its site. Lost is set unless that site is likely to continue it, and HungUp if the
	// endpoint denies the call.
	ReportUnmigrated struct{ Lost, HungUp bool }
)

func (Drop) effect()             {}
func (EndAsHungUp) effect()      {}
func (GiveUp) effect()           {}
func (Terminate) effect()        {}
func (EndRinging) effect()       {}
func (Save) effect()             {}
func (Discard) effect()          {}
func (AskOwner) effect()         {}
func (Confirm) effect()          {}
func (Offer) effect()            {}
func (Give) effect()             {}
func (WithholdAudio) effect()    {}
func (ResumeAudio) effect()      {}
func (Verify) effect()           {}
func (Probe) effect()            {}
func (Fence) effect()            {}
func (Reassert) effect()         {}
func (Disconnect) effect()       {}
func (Attempt) effect()          {}
func (RejectInvite) effect()     {}
func (Wait) effect()             {}
func (Resume) effect()           {}
func (ReportKept) effect()       {}
func (ReportStranded) effect()   {}
func (ReportUnmigrated) effect() {}
func (RaiseTerm) effect()        {}
func (RecordTerm) effect()       {}
