package clustering

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/store"
)

// Users authorizes commands that other nodes forward, by the user's token in the context (rpc.CallAsUser); backend.RemoteCommands.
type Users interface {
	// MayRun returns an error unless the user may drain and remove nodes and sites.
	MayRun(ctx context.Context) error
	// MayCommand returns an error unless the user may control a conference of this node.
	MayCommand(ctx context.Context, id store.ConferenceID) error
	// MayControl returns the user as an actor, and the calls that it sees.
	MayControl(ctx context.Context) (rights.Actor, store.Scope, error)
	// MayHear returns an error unless the user may read a recording, of which this node has a folder.
	MayHear(ctx context.Context, id store.RecordingID, folder string) error
}
