// Package envelope encrypts the call data that a site's Raft group writes to disk: the replicated
// state of calls, and events. They hold access codes, DTMF digits and credentials of applications.
//
// An envelope is
//
//	version (1) | key id (4) | nonce (24) | ciphertext | tag (16)
//
// The cipher is XChaCha20-Poly1305, whose random nonces allow any number of messages under one key.
// The key is derived from the cluster's shared secret, and changes when that is rotated. Retired
// keys stay in memory only: data in flight remains readable, and old log entries do not.
//
// In version 2 the plaintext is compressed with Zstandard and a fixed dictionary. Each envelope is compressed by itself, so the size of
// a checkpoint tells nothing about another call.
//
// Data that does not begin with a version byte is returned as it is. The Raft log of an early release has such data.
package envelope
