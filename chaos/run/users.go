package run

import (
	"context"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/traffic"
	"github.com/conclave-voice/conclave/chaos/users"
)

// openPlayer provisions the endpoints of a plan, and registers their phones.
func (r *runner) openPlayer(ctx context.Context, plan traffic.Plan) (*users.Player, error) {
	by := r.system.Sites()[0].Nodes[0].Name
	return users.Open(ctx, plan, users.Options{System: r.system, Crowd: r.crowd, Name: r.name, Serial: r.seen.Began.Unix(),
		Provision: func(ctx context.Context, requests ...admin.Request) error { return r.make(ctx, by, requests...) },
		Import: func(ctx context.Context, kind string, rows [][]string) error {
			return r.importRows(ctx, by, kind, rows)
		},
		Location: r.UserLocation(), Standby: r.seen.Standby,
		Out: r.breaker.Out, Partitioned: r.partitioned, OnStep: r.aims.step, Log: r.Log})
}

// loadCalls are the episodes of a load, each of which is one call.
func loadCalls(plan traffic.Plan, episodes []history.Episode) (all []history.LoadCall) {
	gateways := traffic.ByName(plan.Endpoints)
	for _, e := range episodes {
		leg, gateway := e.Legs[0], gateways[e.Legs[0].Party]
		c := history.LoadCall{From: leg.Number, Node: leg.Nodes[0], Dialed: e.Steps[0].From, Answered: leg.Answered, Ended: leg.Ended,
			Endpoint: gateway.Via, Location: gateway.From, Failure: e.Steps[0].Failure}
		if e.Loss != nil {
			c.Failure = "ended by the node: " + e.Loss.Reason
		}
		all = append(all, c)
	}
	return all
}
