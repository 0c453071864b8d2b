package ownership

import "time"

// Event is the input of Machine.Step: one of the types in this file.
type Event interface{ event() }

// Response is an endpoint's reaction to a request.
type Response uint8

// The responses.
const (
	NoResponse Response = iota
	Accepted
	Refused
	Outranked     // 500: it has seen a higher CSeq (RFC 3261 section 12.2.2)
	NoSuchCall    // 481, or its own BYE
	WentElsewhere // it has connected to another node
	Unordered     // it has accepted a probe, and then one with an old CSeq
)

// ResponseOf classifies a SIP status, which is 0 without a response.
func ResponseOf(status int) Response {
	switch {
	case status == 0:
		return NoResponse
	case status < 300:
		return Accepted
	case status == 481:
		return NoSuchCall
	case status == 500:
		return Outranked
	}
	return Refused
}

func (r Response) String() string {
	return [...]string{"no response", "accepted", "refused", "outranked", "no such call", "went elsewhere", "unordered"}[r]
}

// Owner is the answer of the site's Raft group about a call.
type Owner uint8

// The answers.
const (
	Undecided Owner = iota // it does not answer, or another node's takeover is not final
	ThisNode
	OtherNode
)

// OfferResult is the outcome of an Offer.
type OfferResult uint8

// The outcomes.
const (
	NoTaker OfferResult = iota
	NotReached
	Moved
)

// The events of the call itself.
type (
	// AnswerSaved means that the checkpoint has the answer, which the caller is about to get.
	AnswerSaved struct{}
	// Saved comes with each checkpoint of the answered call.
	Saved struct{ Internal bool }
	// Rerouted means that a node of another site places the outbound call instead.
	Rerouted struct{}
	// StandbyTick begins the call's work of each second.
	StandbyTick struct{}
	// EndpointTick follows that work, which may have waited seconds for other nodes.
	EndpointTick struct{ TurnBegan time.Time }
	// HandoverTick comes last, and also when Facts.Mode or Facts.Address changes. CanMove is set if a move would cost the caller nothing.
	HandoverTick struct{ CanMove bool }
)

// The events of the node and its site.
type (
	// Thawed means that the node has not run since a time.
	Thawed struct{ Since time.Time }
	// Paused is Thawed for a call that cannot have continued elsewhere.
	Paused struct{ Since time.Time }
	// Challenged repeats each second while the Raft group shows another node's takeover that is not final.
	Challenged struct{}
	// Reclaimed means that the group has given the call back.
	Reclaimed struct{}
	// Lost means that the group, or the focus of the call's conference, knows a later owner.
	Lost struct{ Why string }
	// Overloaded asks the call to move to another node.
	Overloaded struct{}
	// TimeUp means that the node stops now. The call is released unless it is gone afterwards.
	TimeUp struct{}
)

// Restored begins the takeover of another node's call.
type Restored struct {
	// Ringing is set if the call was not answered. Unanswered is set if that node may have failed just before it sent the 200.
	Ringing, Unanswered bool
	// NoGrace is set if the call must not wait for that node's return.
	NoGrace  bool
	Internal bool
	// Timeout is how long the endpoint is tried.
	Timeout time.Duration

	// Migrating is set for a call of another site, and WithAddress if its service address has followed it.
	Migrating, WithAddress bool
	// OfferEnds is when that site stops waiting. It is zero unless that site has asked for the move.
	OfferEnds time.Time
}

// The results of effects.
type (
	// OwnerKnown follows AskOwner.
	OwnerKnown struct{ Owner Owner }
	// Verified follows a Verify that has got a definite response.
	Verified struct {
		Verify
		Exists bool
	}
	// Probed follows Probe.
	Probed struct{ Response Response }
	// FenceAnswered follows Fence and Reassert.
	FenceAnswered struct{ Response Response }
	// Disconnected follows Disconnect.
	Disconnected struct{ HadConnection bool }
	// OfferEnded follows Offer.
	OfferEnded struct{ Result OfferResult }
	// Given follows Give.
	Given struct{ Accepted bool }
	// Waited follows Wait. NewRoute is set if the best way to the endpoint has changed since the last attempt.
	Waited struct{ NewRoute bool }
	// Attempted follows Attempt. Withdrawn is set if Machine.Withdraws has cut it short.
	Attempted struct {
		Response  Response
		Withdrawn bool
	}
	// Confirmed follows Confirm.
	Confirmed struct{ Granted bool }
)

func (AnswerSaved) event()   {}
func (Saved) event()         {}
func (Rerouted) event()      {}
func (StandbyTick) event()   {}
func (EndpointTick) event()  {}
func (HandoverTick) event()  {}
func (Thawed) event()        {}
func (Paused) event()        {}
func (Challenged) event()    {}
func (Reclaimed) event()     {}
func (Lost) event()          {}
func (Overloaded) event()    {}
func (TimeUp) event()        {}
func (Restored) event()      {}
func (OwnerKnown) event()    {}
func (Verified) event()      {}
func (Probed) event()        {}
func (FenceAnswered) event() {}
func (Disconnected) event()  {}
func (OfferEnded) event()    {}
func (Given) event()         {}
func (Waited) event()        {}
func (Attempted) event()     {}
func (Confirmed) event()     {}
