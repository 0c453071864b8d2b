package queue

import (
	"context"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/store"
)

// lagging is a store with the queue "new", which its replica lacks.
type lagging struct{ directory.Catalogue }

func (lagging) Group(ctx context.Context, _ store.CustomerID, key string) (store.Group, error) {
	if store.ReadsReplica(ctx) || key != "new" {
		return store.Group{}, store.ErrNotFound
	}
	return store.Group{GroupSettings: store.GroupSettings{Kind: store.GroupQueue}}, nil
}

func TestAQueueThatOnlyTheReplicaLacksStaysOpen(t *testing.T) {
	d := dispatcher{
		node:      call.NewNode(call.Config{Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()}),
		directory: directory.Directory{Catalogue: lagging{}}, queues: map[store.GroupID]settings{},
	}
	for id, want := range map[store.GroupID]bool{"new": false, "removed": true} {
		if got := d.settingsOf(t.Context(), "acme", id).closed; got != want {
			t.Errorf("queue %s: closed %v", id, got)
		}
	}
}
