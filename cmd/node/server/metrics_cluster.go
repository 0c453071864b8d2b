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
	n.encryptionMetrics(gauge)
	n.moving.Metrics(gauge, counter)
}
