package coherence_test

import (
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/server/clustering/clustertest"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
)

// editLog has a node's own edits, and passes on those that it learns.
type editLog struct {
	coherence.Store
	own     []store.Edit
	learned chan []store.Edit
}

func (l *editLog) OwnEdits() uint64                    { return uint64(len(l.own)) }
func (l *editLog) OwnEditsSince(n uint64) []store.Edit { return l.own[n:] }
func (l *editLog) Learn(edits []store.Edit)            { l.learned <- edits }

// A change is announced while it is copied, and not again afterwards: each wait for an unresponsive node would delay the answer.
func TestAChangeIsAnnouncedOnce(t *testing.T) {
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		log := &editLog{learned: make(chan []store.Edit, 4)}
		coordinators := map[string]*coherence.Coordinator{}
		n.Serve = func(node *clustertest.Node) {
			c := &coherence.Coordinator{Node: node.Place.Node, Store: log, Logger: hclog.NewNullLogger()}
			c.Join(node.Coherence())
			coordinators[c.Node] = c
		}
		n.StartSite("a", "a1", "a2")
		n.AwaitJoined("a1", "a2")
		writer, block, rename := coordinators["a1"], store.Edit{Table: "account", ID: "1"}, store.Edit{Table: "room", ID: "2"}

		finish := writer.Watch()
		log.own = append(log.own, block)
		wait := writer.Announce(t.Context())
		if got := <-log.learned; len(got) != 1 || got[0] != block {
			t.Errorf("during the copy: %v", got)
		}
		wait()
		log.own = append(log.own, rename)
		finish(t.Context())
		if got := <-log.learned; len(got) != 1 || got[0] != rename {
			t.Errorf("after the copy: %v", got)
		}
	})
}
