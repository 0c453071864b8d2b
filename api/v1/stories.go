package v1

// CallStory is a call with all its legs, as far as the reader may see them.
type CallStory struct {
	Verdict  string    `json:"verdict" doc:"Who hung up or why the call failed, and whose audio was bad. For people: its wording may change"`
	Notes    []string  `json:"notes,omitempty" doc:"Failed attempts, transfers, failovers and charges, likewise"`
	Legs     []CallLeg `json:"legs" nullable:"false" doc:"By start time"`
	MoreLegs bool      `json:"moreLegs,omitempty" doc:"The call has further legs, which are left out"`
	Ladder   Ladder    `json:"ladder" doc:"The SIP messages of all legs"`
}

// CallLeg is one leg of a CallStory.
type CallLeg struct {
	Call
	Kind    string       `json:"kind" enum:"phone,pbx,carrier,browser,host,internal" doc:"Of its peer. An internal leg connects two of our own numbers or services"`
	Party   string       `json:"party" doc:"Its remote party in words" example:"the phone of alice"`
	Carrier string       `json:"carrier,omitempty" doc:"That was called last. Shown to operators only"`
	Dialogs []CallDialog `json:"dialogs,omitempty" doc:"Each attempt of an outbound leg"`
	Audio   LegAudio     `json:"audio"`
	Charges []XDR        `json:"charges,omitempty" doc:"Its usage records"`
	Steps   []CallStep   `json:"steps" nullable:"false"`
}

// Values of CallLeg.Kind.
const (
	LegPhone    = "phone"
	LegPBX      = "pbx"
	LegCarrier  = "carrier"
	LegBrowser  = "browser"
	LegHost     = "host"
	LegInternal = "internal"
)

// CallDialog is one INVITE that a leg has sent.
type CallDialog struct {
	SIPCallID string `json:"sipCallId"`
	Carrier   string `json:"carrier,omitempty"`
	Address   string `json:"address,omitempty"`
	Status    int    `json:"status,omitempty" doc:"Of the final response. Absent without one"`
	Reason    string `json:"reason,omitempty"`
	Offer     string `json:"offer,omitempty" doc:"The first of the offered codecs" example:"PCMA PCMU"`
}

// LegAudio is the audio of a leg, billed or not.
type LegAudio struct {
	Codec       string         `json:"codec,omitempty"`
	Seconds     int            `json:"seconds,omitempty" doc:"The measured time. It lacks that at a node that crashed"`
	Inbound     AudioDirection `json:"inbound" doc:"From the remote party"`
	Outbound    AudioDirection `json:"outbound" doc:"To the remote party, by its RTCP reports"`
	RoundTripMs int64          `json:"roundTripMs,omitempty"`
	Strays      uint64         `json:"strays,omitempty" doc:"Packets that were dropped for their source or their encryption"`
	Local       string         `json:"local,omitempty" doc:"The address in our SDP, at which we waited for RTP"`
	Signalled   string         `json:"signalled,omitempty" doc:"The address in the party's SDP"`
	Source      string         `json:"source,omitempty" doc:"The address from which its RTP came"`
}

// AudioDirection is one direction of a LegAudio.
type AudioDirection struct {
	Grade          string  `json:"grade" enum:"unknown,good,poor,stopped,none"`
	Packets        uint64  `json:"packets,omitempty"`
	Score          Score   `json:"score,omitzero" doc:"Absent if unknown"`
	RatedSeconds   int     `json:"ratedSeconds,omitempty" doc:"The length of the audio that the score covers"`
	JitterMs       float64 `json:"jitterMs,omitempty"`
	MissingSeconds int     `json:"missingSeconds,omitempty" doc:"How long before the end it stopped"`
}
