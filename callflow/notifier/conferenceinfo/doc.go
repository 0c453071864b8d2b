// Package conferenceinfo writes the XML documents of the SIP conference event package (RFC 4575). It is pure.
//
// An [Encoder] remembers the state that one subscriber has received. The first document has the full state, and later ones are partial.
// Documents are numbered, so a subscriber that has missed one notices it and subscribes again.
package conferenceinfo
