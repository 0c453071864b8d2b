package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/internal/fault"
)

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

	Leg Leg `json:"leg,omitzero"`
}

// Leg is the state of a party's call, as far as it matters to the bridge and to the other party. Its JSON is the format between nodes.
type Leg struct {
	// Unbilled is set if the call has no usage record, because that of the other party covers it.
	Unbilled bool  `json:"unbilled,omitempty"`
	Use      Use   `json:"use,omitempty"`
	Media    Media `json:"media,omitzero"`
	// Outage is set while the party's own endpoint may be gone. It is how long that had lasted when the party said so.
	Outage time.Duration `json:"outage,omitempty"`
	// Silence is the same for an endpoint whose RTP has stopped. It counts only if the call then ends in an outage.
	Silence time.Duration `json:"silence,omitempty"`
	// OurFault is the part of Outage that is due to a node or a link beyond a hairpin, and not to the silence of an endpoint.
	OurFault time.Duration `json:"ourFault,omitempty"`
	// Audio is the call's session.RelayFormat. Parties with the same one get each other's packets.
	Audio string `json:"audio,omitempty"`
	// Events is set if the endpoint takes telephone events.
	Events bool `json:"events,omitempty"`
	// Video describes the video that the endpoint wants, for package phonevideo. It is empty in a voice call.
	Video string `json:"video,omitempty"`
	// Record has no reason to record unless the customer may record calls.
	Record RecordRequest `json:"record,omitzero"`
}

// Use is what a service behind a party does with the conversation. It is empty for a person.
type Use string

const (
	// UseWaiting is a park slot or a queue. Nobody hears the other party there.
	UseWaiting Use = "waiting"
	// UseConfidential is a mailbox that asks for its PIN, or is open. Nothing but the other party may get its audio.
	UseConfidential Use = "confidential"
)

// Person returns the party without the state of its call.
func (p Party) Person() Party {
	p.Leg = Leg{}
	return p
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

// Restrict returns a party's mode with the effects of Leg.Use. A whisper is in no recording and no caption.
func (p Parties) Restrict(id store.ParticipantID, m Mode) Mode {
	switch peer := p.Other(id); {
	case peer.Participant == "":
	case p[0].Leg.Use == UseConfidential || p[1].Leg.Use == UseConfidential:
		m.Whisper = Whisper{To: peer.Participant}
	case peer.Leg.Use == UseWaiting && !fault.Planted(fault.HeldRecorded):
		m.Speaks = false
	}
	return m
}
