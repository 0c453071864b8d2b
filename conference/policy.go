package conference

import "github.com/conclave-voice/conclave/conference/roster"

// Spec describes a conference of any kind.
type Spec = roster.Spec

// Policy is how a conference treats its calls. There are four kinds of conference: that of a stored room, an ad-hoc conference
// of a customer application, and a two-party bridge with or without such an application. Code tests the field for the
// behaviour that it needs, and never the flags of a Spec. Package roster derives its own rules from the same flags.
type Policy struct {
	// TwoParty: it bridges two calls, which end together. It is established only when the second party has answered.
	TwoParty bool
	// FromCall: it is an ad-hoc conference that was made from a live call.
	FromCall bool
	// AppControlled: a customer application has created it. The application decides what callers hear on their way in and out,
	// and may address it by its id.
	AppControlled bool

	Keys  KeyMode
	Refer ReferMode
	Dial  DialMode

	// AnswersOnJoin: an inbound call is answered when it joins. Otherwise it is answered when the other party answers.
	AnswersOnJoin bool
	// Ringback: a caller who is alone hears the ringback tone instead of music on hold.
	Ringback bool
	// PassesCallerID: an inbound caller's name in the conference is also the caller ID of the call to the other party.
	PassesCallerID bool
	// ConfirmsDialOut: a called person hears an invitation, and joins by pressing a key.
	ConfirmsDialOut bool
	// EntrySounds: the room's entry sound is played when a participant joins.
	EntrySounds bool
	// Announce: callers are greeted, and changes such as mute, lock and reconnection are announced. Recording is announced
	// regardless.
	Announce bool

	// Video: participants may see one another.
	Video bool

	// Observable: endpoints may subscribe to its roster (RFC 4575), and customer applications may attach to its audio.
	Observable bool
	// CallCommands: call control commands may address its calls. Otherwise they must address the conference or the participant.
	CallCommands bool

	// ChargesStays: the time in the conference is billed. Otherwise the account pays only for the calls.
	ChargesStays bool
	// SeparateStays: that time is a stay of its own, beside that of the call, which may be another account's and may outlast it.
	SeparateStays bool
	// CountsTowardLimit: the account's limit of conference participants applies.
	CountsTowardLimit bool
}

// PairsMedia reports whether two participants who are alone get each other's media as in a plain call, including T.38.
func (p Policy) PairsMedia() bool { return p.TwoParty || p.FromCall }

// KeyMode selects how a participant's DTMF digits are handled.
type KeyMode uint8

const (
	KeysMenu        KeyMode = iota // they select the room's key actions
	KeysPassThrough                // they are sent to the other party
	KeysIgnored                    // the conference ignores them; the customer application gets them. But see talksToOne
)

// ReferMode selects how a participant's REFER is handled.
type ReferMode uint8

const (
	ReferManages   ReferMode = iota // a moderator adds or removes a participant (RFC 4579)
	ReferTransfers                  // the other party is transferred, and the referrer leaves
	ReferRefused
)

// DialMode is whom a conference calls on its own.
type DialMode uint8

const (
	DialList DialMode = iota // the numbers of Room.Calls, shortly after it starts
	DialPeer                 // the other party, as soon as the first one has joined
	DialNone                 // nobody: the customer application originates the other call
)

// InvitesToConference reports whether the callee of a call for a room would hear a conference, directly or through hairpins.
func InvitesToConference(room Spec) bool {
	return room.FromConference || room.Opener != "" || PolicyOf(room).ConfirmsDialOut
}

// PolicyOf returns the policy of a room's conferences.
func PolicyOf(room Spec) Policy {
	p := Policy{AppControlled: room.AppControlled, Video: room.Video}
	if room.TwoParty {
		p.TwoParty, p.Ringback, p.PassesCallerID, p.CallCommands = true, true, true, true
		p.Keys, p.Refer, p.Dial = KeysPassThrough, ReferTransfers, DialPeer
		if room.AppControlled {
			p.Dial = DialNone
		}
		return p
	}
	p.AnswersOnJoin, p.EntrySounds, p.Observable, p.CountsTowardLimit = true, true, true, true
	if room.AppControlled {
		p.Keys, p.Refer, p.CallCommands = KeysIgnored, ReferRefused, true
		p.FromCall, p.ChargesStays, p.SeparateStays = room.Billed, room.Billed, room.Billed
		return p
	}
	p.ConfirmsDialOut, p.Announce, p.ChargesStays = true, true, true
	return p
}
