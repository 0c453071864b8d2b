package server

import (
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/focus/nodetls"
	"github.com/conclave-voice/conclave/server/component"
)

// unencrypted is nil if all calls to other nodes are encrypted.
func (n *Node) unencrypted() *v1.Unencrypted {
	if n.cluster == nil {
		return nil
	}
	u := &v1.Unencrypted{Peers: n.cluster.Encryption().Problems(), Calls: n.calls.Members.Forwarded().Unencrypted}
	if len(u.Peers) == 0 && u.Calls == 0 {
		return nil
	}
	return u
}

// encryptionMetrics are about calls between nodes.
func (n *Node) encryptionMetrics(gauge component.Metric) {
	peers := func(broken bool) func() float64 {
		return func() (count float64) {
			for _, p := range n.cluster.Encryption().TLS.Problems() {
				count += component.Flag((p.Cause == nodetls.Broken) == broken)
			}
			return count
		}
	}
	gauge("peers_unencrypted", "Live nodes that this one calls without encryption.", peers(false))
	gauge("peers_tls_broken", "Live nodes that this one cannot call, because TLS or TCP is blocked at their SIP port.", peers(true))
	gauge("forwarded_unencrypted", "Running calls from this node to others that are not encrypted.",
		func() float64 { return float64(n.calls.Members.Forwarded().Unencrypted) })
}
