package callinfo

import (
	"net/netip"

	"github.com/conclave-voice/conclave/store"
)

// Payload has the call data that appears only in messages to a customer application.
type Payload struct {
	Dialect store.Dialect `json:"Dialect,omitempty"`
	// From and To are the numbers as the INVITE or the application has written them. They may be empty.
	From string `json:"From,omitempty"`
	To   string `json:"To,omitempty"`
	// Source is the IP address of an inbound call's peer, unless that would reveal an anonymous caller.
	Source string `json:"Source,omitempty"`
}

// Response is the latest response to the INVITE of an outbound call. It has the status 100 from the moment that the INVITE is sent.
type Response struct {
	SIPCallID string `json:"SIPCallID"`
	Status    int    `json:"Status"`
	Phrase    string `json:"Phrase,omitempty"`
	Media     bool   `json:"Media,omitempty"` // a provisional response with SDP
}

// Invite is what a customer application may know of the INVITE of an inbound call.
type Invite struct {
	URI       string
	From, To  string         // as in Payload
	Headers   []store.Header // named as in jambonz
	Body      string
	Source    netip.AddrPort // the zero value if it must not be shown
	Transport string
}
