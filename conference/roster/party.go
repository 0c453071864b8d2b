package roster

import "github.com/conclave-voice/conclave/store"

// Party is one of the two parties of a bridge, as the other one knows it. It is in no event, because those are stored. Its JSON is the
// format between nodes.
type Party struct {
	Participant store.ParticipantID `json:"participant,omitempty"`
	Node        store.Place         `json:"node,omitzero"` // that has its call; zero if that node's release does not say
	// The following fields are as in store.CallerIdentity. With Withheld, the others are empty.
	Name     string `json:"name,omitempty"`
	Number   string `json:"number,omitempty"`
	User     string `json:"user,omitempty"`
	Withheld bool   `json:"withheld,omitempty"`
}

// PartyOf returns a participant as the other party may know it.
func PartyOf(id store.ParticipantID, node store.Place, caller store.CallerIdentity) Party {
	if caller.Withheld {
		return Party{Participant: id, Node: node, Withheld: true}
	}
	return Party{Participant: id, Node: node, Name: caller.Name, Number: caller.Number, User: caller.User}
}

// Identity returns the party as a caller, with the customer of its user.
func (p Party) Identity(customer store.CustomerID) store.CallerIdentity {
	id := store.CallerIdentity{Name: p.Name, Number: p.Number, User: p.User, Withheld: p.Withheld}
	if p.User != "" {
		id.Customer = customer
	}
	return id
}

// Parties are those of a bridge while it has exactly two, and otherwise zero.
type Parties [2]Party

// Other returns the party that a participant talks to, or the zero value.
func (p Parties) Other(id store.ParticipantID) Party {
	switch id {
	case p[0].Participant:
		return p[1]
	case p[1].Participant:
		return p[0]
	}
	return Party{}
}
