package control

import (
	"net/netip"

	"github.com/conclave-voice/conclave/store"
)

// Payload is what only the messages to a customer application say about a call.
type Payload struct {
	Dialect store.Dialect `json:",omitempty"`
	// From and To are the numbers as the INVITE or the application has written them. They may be empty.
	From, To string `json:",omitempty"`
	// Source is the IP address of an inbound call's peer, unless that would reveal an anonymous caller.
	Source string `json:",omitempty"`
}

// Response is the latest response to the INVITE of an outbound call. It has the status 100 from the moment that the INVITE is sent.
type Response struct {
	SIPCallID string
	Status    int
	Phrase    string `json:",omitempty"`
	Media     bool   `json:",omitempty"` // a provisional response with SDP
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
