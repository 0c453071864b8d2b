// Package invitetoken signs and verifies the token in an INVITE between nodes. The token names the sending node, the caller
// and the receiving node.
//
// It is a JSON Web Token (RFC 7519), signed by HMAC-SHA-256 with a key that all nodes of the cluster share. It is valid
// for one Call-ID and one receiving node, expires after [Lifetime], and is accepted once. The caller's role and account
// are not in the token, but in the seat reservation, which an RPC has made before.
package invitetoken
