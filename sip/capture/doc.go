// Package capture mirrors all SIP messages to a capture server, such as Homer, by HEPv3 over UDP. Each copy has the bytes,
// time and addresses of the message, so a carrier's support staff sees these calls beside those of its gateways and proxies.
//
// DTMF digits in a SIP INFO are masked, because they may be an access code. So is the whole body of a browser's INFO, which may
// carry chat. Calls never wait for the server: messages that cannot be sent are dropped and counted.
package capture
