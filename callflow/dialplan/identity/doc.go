// Package identity decides what a callee is shown of its caller. It is pure.
//
//	present.go     the presentation for each kind of target
//	headers.go     the headers of an inbound call that may be passed on
//	diversion.go   Diversion (RFC 5806) and History-Info (RFC 7044)
//
// Two rules hold for every call. Outside its customer, a call shows a number that a trusted network has asserted, or one of the paying
// customer. And no header that is passed on can make a phone answer by itself.
package identity
