// Package sipdns finds the servers of a SIP URI in the DNS (RFC 3263 section 4).
//
//	the URI has             lookups
//	an IP address           none
//	a name and a port       A and AAAA
//	a name and a transport  SRV for that transport; without records A and AAAA
//	only a name             NAPTR; without records SRV for UDP, TCP and TLS; without records A and AAAA, for UDP
//
// SRV, A and AAAA records come from Go's resolver, which also reads /etc/hosts. That resolver cannot query NAPTR records, so
// naptr.go asks the same name servers itself. Nothing is cached.
package sipdns
