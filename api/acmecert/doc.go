// Package acmecert gets and renews the certificate of a domain from an ACME CA (RFC 8555), such as Let's Encrypt.
//
// Each node's [Manager] polls the database. When a third of the certificate's lifetime is left, the node that gets a lease orders the
// next one. The CA checks the name by a TLS handshake at port 443 (RFC 8737), which any node can answer, because the challenge is in
// the database too. All that is stored there is encrypted with the cluster's keys.
//
// Each node also keeps the certificate on its disk. So it starts without the database and the CA, and gives the certificate back to a
// database that has lost it.
//
// A rotation of the cluster's keys, as after a node's revocation, replaces the certificate and the account, and revokes the old certificate.
//
// certmagic has the account, the order and the challenge. Its own renewal loop is not used: it needs its storage at the start, and writes
// a certificate and its key separately, so that a crash or another node can see a pair that does not match.
package acmecert
