package phonerpc

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
)

// Histories queries the history of registrations at the other nodes.
func (r Registrars) Histories(ctx context.Context, q history.Query) []history.Answer {
	return topology.Survey(r.Topology, func(node certs.Identity) (history.Page, error) {
		return history.ReadAll(q, func(q history.Query) (history.Page, error) {
			return rpc.Ask[history.Query, history.Page](ctx, r.Client, node, methodHistory, q)
		})
	})
}
