package server

// clusterMetrics are about the node's part in its cluster.
func (n *Node) clusterMetrics(gauge, counter metric) {
	gauge("raft_leading", "1 at the node that leads its site's Raft group.", func() float64 { return flag(n.cluster.Raft().Leading) })
	gauge("raft_term", "Term of the site's Raft group; it grows with each election.",
		func() float64 { return float64(n.cluster.Raft().Term) })
	gauge("raft_voters", "Nodes that vote in the site's Raft group.", func() float64 { return float64(len(n.cluster.Raft().Voters)) })
	counter("raft_entries_total", "Entries committed to the site's Raft log.", func() float64 { return float64(n.cluster.Raft().Commit) })
	counter("raft_bytes_total", "Size of the Raft log entries applied here.", func() float64 { return float64(n.cluster.Raft().AppliedBytes) })
	counter("rpc_requests_total", "RPCs from other nodes, including pings.", func() float64 { return float64(n.cluster.RPCsServed()) })
	counter("handovers_refused_total", "INVITEs that claimed to be forwarded by another node, without a valid inter-node token.",
		func() float64 { return float64(n.calls.Focus.RefusedHandovers()) })
	counter("calls_taken_over_total", "Calls that this node took over from other nodes (failover).",
		func() float64 { return float64(n.calls.Node.Failovers().Reached) })
	counter("calls_not_taken_over_total", "Failed failovers: calls of dead nodes whose callers could no longer be reached.",
		func() float64 { return float64(n.calls.Node.Failovers().Unreached) })
	counter("calls_given_total", "Calls handed over to another node because this one stopped.",
		func() float64 { return float64(n.calls.Node.Failovers().Given) })
	counter("calls_lost_total", "Calls that failed over to another node because it considered this one dead.",
		func() float64 { return float64(n.calls.Node.Failovers().Lost) })
	n.encryptionMetrics(gauge)
	gauge("calls_kept", "Calls of this node whose state is replicated for failover.",
		func() float64 { return float64(n.cluster.Custody().Own()) })
}
