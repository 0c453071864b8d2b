// Package simulation checks docs/operator/sizing.md by running up to 100 nodes in one process, in fake time, over testenv/simnet.
//
// Each node is a real clustering.Cluster, with gossip, Raft, probes, RPC over TLS, call-state replication, events and the replication
// of the office features. SIP, media and the database are absent: a call is the sequence of requests that a real one makes of these parts.
// Computing and disks take no time, so the results are traffic and protocol delays, and say nothing about CPU load.
package simulation
