// Package clustering wires a node into a cluster: certificates, gossip, RPC, the site's Raft group, probes of other sites,
// and the locator that finds the focus of a room.
//
// [Open] binds the ports. [Cluster.Serve] and the methods beside it register the RPC methods. [Cluster.Run] runs until the
// node stops, [Cluster.Join] waits until it may take calls, and [Cluster.Close] leaves the cluster.
//
// A node below the upgrade floor (membership.MinLevel) keeps this one from starting: [Config.CheckReleases]. If it appears later, it
// stays in gossip, so that operators see it, but counts as dead, and RPC and Raft refuse it (outdated.go).
//
// The protocols are elsewhere:
//
//	cluster/trust       key rotation and revocation
//	sites/admin         drain, removal and site overrides
//	callflow/peers      RPC about calls, conferences, registrations, events and recordings
//	api/clusterstatus   status of nodes and sites
//
// testdata/rpc.golden freezes the JSON of every RPC method that is registered here.
package clustering
