// Package capture mirrors all SIP messages to a capture server, such as Homer, by HEPv3 over UDP. Each copy has the bytes,
// time and addresses of the message, so a carrier's support staff sees these calls beside those of its gateways and proxies.
//
// Package siptext masks the secrets. Calls never wait for the server: messages that cannot be sent are dropped and counted.
//
// Package ondemand captures selected messages without a server.
package capture
