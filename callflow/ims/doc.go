// Package ims admits the calls that an S-CSCF routes to us as an application server, over the ISC interface.
//
// We are a routing B2BUA (3GPP TS 24.229 section 5.7.5). P-Served-User (RFC 5502) names a SIP user or an access number, whose
// services apply to the call. [Server.Admit] records the way back in a [store.IMSSession]. The dial plan decides which calls on
// that behalf return to the S-CSCF, and package outbound authorizes and places them like any other.
package ims
