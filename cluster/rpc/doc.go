// Package rpc implements RPC between nodes: HTTP/2 over mutual TLS, with JSON requests and responses.
//
// [Handle] adds a method to a [Server] before it runs. [Call] calls a node by its [certs.Identity]. The [Client] looks
// up its address, and the certificate proves that this node responds, and no other. When the caller's context ends, the
// call is cancelled at both ends.
//
// An error crosses the wire as a code and a message. [Codes] lists the errors that have codes, so errors.Is gives the
// same result at both ends. Only [Ask] retries a call, because only the caller knows whether that is safe. A connection
// whose firewall state is lost is detected within a second (tcp.IsStuck). Between sites, all connections are then replaced
// at once (pool.go), and the calls in flight continue on the new ones (wan.go) without running twice (history.go).
//
// A revoked node (package certs) gets only one response: that it is revoked, with the revocation lists. Every request
// is checked, so its existing connections are of no use to it.
//
// Requests and responses are bounded by maxBody, and the concurrent calls from one node by maxCalls. Further calls get
// [ErrBusy]. [Client.Ping] is answered even then.
package rpc
