// Package cluster joins nodes into one system. Its parts are:
//
//	gossip          membership and failure detection
//	membership      the live nodes as this one sees them, and their feature levels
//	rollcall        keeps the nodes of other sites alive while only gossip fails
//	certs           node identities, and the cluster's shared keys
//	trust           key rotation and revocation
//	certfile        certificates for HTTPS and SIP over TLS
//	envelope        encrypts call data for the Raft log
//	rpc             RPC between nodes
//	registry        the state machine that assigns rooms and calls to nodes
//	raftgroup       replicates the registry within a site
//	raftlink        connects Raft to gossip and RPC
//	serviceaddress  moves a failed node's service addresses to a live node
package cluster
