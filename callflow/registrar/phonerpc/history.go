package phonerpc

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/topology"
)

// historyTimeout leaves time to open a connection to a distant site.
const historyTimeout = 2 * time.Second

// Histories queries the history of registrations at the other nodes. A dead node has an answer too, which says so.
func (r Registrars) Histories(ctx context.Context, owner history.Owner) []history.Answer {
	ctx, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()
	view, reachable := r.Topology.View, r.Topology.Reachable()
	var nodes []certs.Identity
	for _, m := range view.Members() {
		if node := view.Identity(m.Site, m.Node); !m.Left && node != view.Self() {
			nodes = append(nodes, node)
		}
	}
	return fanout.All(nodes, func(node certs.Identity) history.Answer {
		answer, err := history.Answer{Node: topology.PlaceOf(node)}, rpc.ErrUnreachable
		if slices.Contains(reachable, node) {
			answer.Entries, err = rpc.Ask[history.Owner, []history.Entry](ctx, r.Client, node, methodHistory, owner)
		}
		if errors.Is(err, rpc.ErrNoMethod) {
			answer.Problem = "it runs an earlier release"
		} else if err != nil {
			answer.Problem = "it does not respond"
			r.Logger.Debug("query for the history of registrations failed", "node", node.Node, "error", err)
		}
		return answer
	})
}
