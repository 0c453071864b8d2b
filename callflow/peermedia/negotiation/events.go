package negotiation

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store"
)

// Leg is the state of a Bridge's own leg.
type Leg struct {
	// Codecs, Partial and Chosen are as in leg.CodecState.
	Codecs          offeranswer.Codecs
	Partial, Chosen bool

	Fax         bool
	T38         offeranswer.T38 // the endpoint's, with Fax
	Established bool            // it is answered and acknowledged
	Held        bool
	InBand      bool // it has no telephone events
	Browser     bool
}

// Outcome is the result of an offer.
type Outcome string

const (
	Accepted Outcome = "accepted"
	Refused  Outcome = "refused"
	// Glare means that it has crossed another offer.
	Glare Outcome = "glare"
	// Unavailable means that the other leg cannot be asked just now.
	Unavailable Outcome = "unavailable"
)

// Reply answers an offer. Its JSON is the format between nodes.
type Reply struct {
	Outcome Outcome         `json:"Outcome"`
	T38     offeranswer.T38 `json:"T38,omitzero"`
}

// Event is an input of a Bridge.
type Event any

type (
	// Observed reports the state of both legs: after each change, when the Bridge is due, and about once a second.
	Observed struct {
		Own   Leg
		Party store.ParticipantID // the other one
		Peer  roster.Media
		// InConference is set if others may join the two. The leg then keeps its codec, except for a fax.
		InConference bool
		// Beyond is set for a hairpin's outbound leg. It is the media of the party at the hairpin's other end.
		Beyond *roster.Media
		// Recoded is set if both ends of that hairpin are transcoded, as when the parameters of a codec differ.
		Recoded bool
	}
	// Offered is the endpoint's offer of T.38. One Respond follows.
	Offered struct{ T38 offeranswer.T38 }
	// Replied is the result of an Ask.
	Replied struct {
		ID    int
		Reply Reply
	}
	// Requested is the other leg's Ask. It yields a Return, or a BeginFax whose Finished does.
	Requested struct{ T38 offeranswer.T38 }
	// Finished is the result of a re-INVITE.
	Finished struct{ Reply Reply }
)

// Effect is an output of a Bridge.
type Effect any

type (
	// Ask passes an offer to the other leg.
	Ask struct {
		ID    int
		T38   offeranswer.T38
		Until time.Time
	}
	// Respond answers the endpoint.
	Respond struct{ Reply Reply }
	// Return answers the other leg.
	Return struct{ Reply Reply }

	// BeginFax is a re-INVITE with T.38.
	BeginFax struct{ T38 offeranswer.T38 }
	// EndFax is a re-INVITE with all codecs.
	EndFax struct{ First offeranswer.Codecs }
	// Switch is a re-INVITE with some codecs.
	Switch struct{ To offeranswer.Codecs }
)
