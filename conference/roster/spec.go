package roster

import "github.com/conclave-voice/conclave/store"

// Spec describes the conference that a call joins: that of a stored room, a two-party bridge, or an ad-hoc conference. The last two have
// a room's settings, but are not stored. Its JSON is the format between nodes.
type Spec struct {
	store.Room
	// TwoParty marks a bridge. Its first party is the moderator; the second is at the number in Calls, or else at Forward.
	TwoParty bool             `json:"Pair,omitzero"`
	Forward  store.Forwarding `json:"Forward,omitzero"`
	// FromConference marks a bridge whose first party is a conference of the same customer, which has called one of our own numbers.
	FromConference bool `json:"FromConference,omitzero"`
	// AppControlled is set if a customer application has created it.
	AppControlled bool `json:"Made,omitzero"`
	// Opener is the call that an ad-hoc conference was made from. Such a conference ends when one caller is left.
	Opener store.CallID `json:"Opener,omitzero"`
	// CallbackOf is the call that has asked a queue for the callback that this room makes.
	CallbackOf store.CallID `json:"CallbackOf,omitzero"`
	// RecordedQueue is set for the call to an agent of a queue that records its calls.
	RecordedQueue bool `json:"RecordedQueue,omitzero"`
	// Root is that of the call for which a bridge or an ad-hoc conference was made. The calls into it inherit that.
	Root store.Root `json:"Root,omitzero"`
	// FirstParty is the leg for which a bridge was made. Its trace says why no second party was called.
	FirstParty store.CallID `json:"FirstParty,omitzero"`
	// Billed is set if AccountID pays for each participant's time in it.
	Billed  bool    `json:"Billed,omitzero"`
	Prompts Prompts `json:"Prompts,omitzero"`
}

// Prompts are the names of the customer's prompts that an ad-hoc conference plays. Each may be empty.
type Prompts struct {
	Welcome string `json:"Welcome,omitempty"` // to each participant who joins
	Join    string `json:"Join,omitempty"`    // to all, when somebody joins
	Leave   string `json:"Leave,omitempty"`   // to all, when somebody leaves
	Music   string `json:"Music,omitempty"`   // to a participant who is alone or on hold
}
