// Package acmecert gets and renews the certificate of a domain from an ACME CA (RFC 8555), such as Let's Encrypt.
//
// Each node's [Manager] polls the database, and asks the CA when to renew (RFC 9773). At that time, or when a third of the certificate's
// lifetime is left, the node that gets a lease orders the next one. The CA checks the name by a TLS handshake at port 443 (RFC 8737),
// which any node can answer, because the challenge is in the database too. The certificate, the account and the challenge are encrypted
// there with the cluster's keys. After a failed order, a record in the database pauses all nodes.
//
// Each node also keeps the certificate on its disk. So it starts without the database and the CA, and gives the certificate back to a
// database that has lost it.
//
// After a rotation of the cluster's keys, a revoked node may have the keys of the account and of all certificates so far. The nodes then
// deactivate that account, order a certificate with a new one, and revoke the others.
//
// acmez speaks the protocol. certmagic, which builds on it, does not fit: it ignores Retry-After, forgets its pauses at a restart, needs its
// storage at the start, and writes a certificate and its key separately, so that another node can see a pair that does not match.
package acmecert
