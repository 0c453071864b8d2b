package phonerpc

import (
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/replication/officesync"
	"github.com/conclave-voice/conclave/sites/topology"
)

// Office is the connection of the office features to the other nodes.
type Office struct {
	Topology topology.Map
	Client   *rpc.Client
	Server   *rpc.Server
	Clock    clockwork.Clock
}

// Replicator lets other nodes follow this node's dialogs and records. Its Run follows theirs.
func (o *Office) Replicator(board *activity.Board, state *officestate.State) *officesync.Replicator {
	return officesync.New(officesync.Config{
		Board: board, State: state, View: o.Topology.View, Client: o.Client, Server: o.Server, Clock: o.Clock,
	})
}
