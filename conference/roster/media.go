package roster

import "github.com/conclave-voice/conclave/media/offeranswer"

// Media is what a party's endpoint has negotiated, for package peermedia. The zero value means unknown. Its JSON is the format
// between nodes.
type Media struct {
	// Codecs are the one in use, and then those to which the party can be moved.
	Codecs offeranswer.Codecs `json:"codecs,omitempty"`
	// NeedsG711 is set if the endpoint has asked for G.711 during the call, as a fax adapter does.
	NeedsG711 bool `json:"needsG711,omitempty"`
	// Fax is set while T.38 has replaced the audio.
	Fax bool `json:"fax,omitempty"`
	// Mixed is set for a room, a mailbox or another service in place of an endpoint.
	Mixed bool `json:"mixed,omitempty"`
}
