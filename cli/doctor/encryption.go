package doctor

import (
	"context"
	"errors"
	"net"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/focus/nodetls"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// encryption asks the running node about its calls to all other nodes.
func encryption(ctx context.Context, p *examination) {
	if p.config.ClusterDir == "" || !p.running {
		return
	}
	bundle, err := certs.Open(p.config.ClusterDir)
	if err != nil {
		return // reported by certificates
	}
	self := bundle.Identity()
	report, err := clusterstatus.QueryEncryption(ctx, bundle, self, p.places.Cluster.String(), &net.Dialer{})
	switch {
	case errors.Is(err, clusterstatus.ErrOlderRelease):
		p.add("encryption", Warning, "restart it", "the running node does not encrypt calls to other nodes: %v", err)
	case err != nil:
		p.add("encryption", Warning, "see the node's log", "failed to query the running node: %v", err)
	case len(report.Problems) == 0:
		p.add("encryption", OK, "", "new calls to all other nodes are encrypted")
	}
	for _, problem := range report.Problems {
		level, alarm := Warning, alarms.TLSAlarm(self.Node, problem)
		if nodetls.Cause(problem.Cause) == nodetls.Broken {
			level = Error
		}
		p.add("encryption", level, alarm.Do, "%s", alarm.What)
	}
}

// trySIPOverTLS does the handshake with the node at an RPC address, for a node that does not run yet.
func (p *examination) trySIPOverTLS(ctx context.Context, bundle *certs.Bundle, node certs.Identity, address string, dialer *net.Dialer) {
	name := focus.NodeName(store.Place{Site: node.Site, Node: node.Node})
	report, err := clusterstatus.QueryEncryption(ctx, bundle, node, address, dialer)
	if err != nil {
		p.add("encryption", Warning, "upgrade that node", "calls to node %s may not be encrypted: %v", name, err)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, each/4)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", report.SIP)
	if err == nil {
		defer conn.Close()
		_, err = signaling.GreetNode(ctx, conn, nodetls.Certificates{Bundle: bundle}, name)
	}
	if err != nil {
		p.add("encryption", Warning, "open that TCP port between the nodes, and turn SIP inspection (ALG) off",
			"no SIP over TLS at %s: %v", report.SIP, err)
		return
	}
	p.add("encryption", OK, "", "node %s accepts SIP over TLS at %s", name, report.SIP)
}
