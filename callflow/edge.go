package callflow

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A node behind an edge calls nobody outside by itself. It has the edge do so.

// edge is the one that calls for this node; false: it calls by itself.
func (e *Engine) edge() (store.Place, bool) {
	if e.config.Registrars == nil {
		return store.Place{}, false
	}
	return e.config.Registrars.Edge()
}

// ringByEdge has an edge call a number. It stays while that may ring, to tell the edge if nobody waits any more.
func (c *call) ringByEdge(ctx context.Context, edge store.Place) {
	if !c.rerouteTo(edge, "it is the edge") || c.invitation.Over == nil {
		return
	}
	for end := c.now().Add(ringTime); ctx.Err() == nil && c.now().Before(end) && c.engine.rerouted.awaits(c.row.ID); {
		c.pause(time.Second / 4)
	}
	if isClosed(c.invitation.Over) || isClosed(c.recalled.closed) {
		c.engine.inform(func(ctx context.Context) { _ = c.engine.config.Registrars.Unring(ctx, edge, c.row.ID) }) // else it rings to its end
	}
}
