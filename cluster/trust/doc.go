// Package trust keeps a running cluster's credentials current: it rotates the shared keys, reloads certificates, and
// distributes revocation lists. Package certs has the files and the cryptography.
//
// # Key rotation
//
// The gossip key and the key that signs inter-node INVITE tokens change without downtime, in three steps (rotation.go): every
// node accepts the new key, then every node uses it, then every node drops the old one. Each step completes on all nodes
// before the next starts, and a node writes its files before it acknowledges. If the first step fails anywhere, the old keys
// stay. If a later step is interrupted, the next rotation completes it.
//
// Gossip rejects a node that was down during a rotation. RPC needs only certificates, so each node polls the addresses
// at which gossip finds nobody, and adopts newer keys from there (catchup.go).
//
// # Revocation
//
// The cluster's CA signs a list of revoked nodes. Nodes push a new list at once and exchange lists periodically
// (revocation.go). Each node disconnects the revoked ones. Gossip authenticates by key, not by certificate, so the keys are
// rotated once all live nodes have the list. A revoked node is told, and drains like a removed one.
package trust
