package dbfailover

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/store"
)

// Generations spreads the generation of the database's newest primary by gossip. It implements failover.Cluster.
type Generations struct {
	Gossip *gossip.Gossip
	View   *membership.View
}

// Announce publishes the newest generation that this node knows.
func (g Generations) Announce(newest store.Generation) { g.Gossip.SetPrimary(gossip.Primary(newest)) }

// Heard lists the generations that the live nodes announce.
func (g Generations) Heard() (heard []store.Generation) {
	for _, m := range g.View.Members() {
		if m.Alive {
			heard = append(heard, store.Generation(m.Primary))
		}
	}
	return heard
}

// Watch signals, until ctx is done, that Heard may have changed.
func (g Generations) Watch(ctx context.Context) <-chan struct{} { return g.Gossip.Watch(ctx) }
