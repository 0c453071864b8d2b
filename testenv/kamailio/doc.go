// Package kamailio runs a carrier for a test: Debian's Kamailio as its proxy and registrar, and rtpengine, in user space, as its
// media gateway.
//
// Toward its one customer it is as strict as carriers are. It requires TLS with a client certificate, SRTP, digest credentials with
// growing nonce counts, its own domain in From, P-Asserted-Identity, an account header, and registrations of at least half an hour.
// Its subscribers are phones with plain SIP and RTP.
//
// [StartSCSCF] runs Kamailio as the S-CSCF of an IMS instead, and [StartTransit] as a plain carrier in a lab. [StartAnchor] runs
// both programs as the peer with which the cost of a call is compared.
package kamailio
