package clustering

import (
	"context"
	"net/netip"
	"path/filepath"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/focus/nodetls"
	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
)

// Encryption protects calls between nodes, and their data in the Raft log.
type Encryption struct {
	Certificates signaling.Nodes
	TLS          *nodetls.Monitor
	Sealer       *envelope.Sealer

	client *rpc.Client
}

// Encryption is for the SIP endpoint and the call engine.
func (c *Cluster) Encryption() Encryption { return c.encryption }

func (b builder) newEncryption() Encryption {
	file := filepath.Join(b.config.DataDir, "tls-peers.json")
	pins, err := durable.ReadJSON[nodetls.Pins](file)
	if err != nil {
		b.logger.Error("cannot read the list of nodes that must be called over TLS; it is learned again", "error", err)
	}
	return Encryption{
		client:       b.client,
		Certificates: nodetls.Certificates{Bundle: b.bundle},
		Sealer:       envelope.NewCompressing(b.bundle.HandoverKeys),
		TLS: nodetls.New(nodetls.Config{Peers: func() []nodetls.Peer { return sipPeers(b.View) }, Ping: b.foci.Ping, Pins: pins,
			Save: func(pins nodetls.Pins) error { return durable.WriteJSON(file, pins) }, Clock: b.clock, Logger: b.logger.Named("sip")}),
	}
}

func sipPeers(view *membership.View) (peers []nodetls.Peer) {
	for _, m := range view.Members() {
		if addr, err := netip.ParseAddrPort(m.Addresses.SIP); err == nil && view.Identity(m.Site, m.Node) != view.Self() {
			peers = append(peers, nodetls.Peer{Place: store.Place{Site: m.Site, Node: m.Node}, Incarnation: m.Incarnation, SIP: addr,
				Alive: m.Alive && !m.Left})
		}
	}
	return peers
}

// Problems lists the nodes to which TLS is not in use.
func (e Encryption) Problems() (list []v1.TLSProblem) {
	for _, p := range e.TLS.Problems() {
		peer := v1.Place{Site: p.Peer.Site, Node: p.Peer.Node}
		list = append(list, v1.TLSProblem{Place: peer, Cause: string(p.Cause), Detail: p.Detail, Since: p.Since})
	}
	return list
}

// Run monitors the SIP connections to other nodes until ctx is done. They pass the same firewalls as those of RPC, which are never idle for
// long, and so are the first to be found dead.
func (e Encryption) Run(ctx context.Context, sip *signaling.Endpoint) error {
	e.client.OnReconnect(func(site string) {
		prefix := focus.NodeName(store.Place{Site: site})
		sip.SuspectNodes(func(node string) bool { return strings.HasPrefix(node, prefix) })
	})
	return e.TLS.Run(ctx, sip)
}
