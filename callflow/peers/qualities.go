package peers

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	qualityTimeout = time.Second
	// callersPerQuery keeps a response, at less than 1 kB for each caller, within the 1 MiB of an RPC.
	callersPerQuery = 500
)

// Callers reports the media quality of this node's callers; a member.Service.
type Callers interface {
	Qualities(ctx context.Context, callers []store.ParticipantID) qualityReports
}

// Qualities collects the media quality of participants from their ingress nodes, which query the nodes that mix them.
type Qualities struct {
	self   store.Place
	here   Callers
	client *Client
}

// NewQualities returns the collector of the node self. client is nil on a single node.
func NewQualities(self store.Place, here Callers, client *Client) *Qualities {
	return &Qualities{self: self, here: here, client: client}
}

// Qualities omits participants who have left, and those whose node does not respond within a second.
func (q *Qualities) Qualities(ctx context.Context, list []store.Participant) qualityReports {
	at := map[store.Place][]store.ParticipantID{}
	for _, p := range list {
		if p.LeftAt.IsZero() {
			at[p.Ingress] = append(at[p.Ingress], p.ID)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, qualityTimeout)
	defer cancel()
	type batch struct {
		node store.Place
		ids  []store.ParticipantID
	}
	var batches []batch
	for node, all := range at {
		for ids := range slices.Chunk(all, callersPerQuery) {
			batches = append(batches, batch{node, ids})
		}
	}
	known := qualityReports{}
	for _, reports := range fanout.All(batches, func(b batch) qualityReports { return q.ask(ctx, b.node, b.ids) }) {
		maps.Copy(known, reports)
	}
	return known
}

func (q *Qualities) ask(ctx context.Context, node store.Place, ids []store.ParticipantID) qualityReports {
	if node == q.self {
		return q.here.Qualities(ctx, ids)
	}
	if q.client == nil {
		return nil
	}
	got, err := q.client.Qualities(ctx, node, ids)
	if err != nil {
		return nil // the other responses are still useful
	}
	return got
}
