package peers

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Conferences are the conferences that a node hosts.
type Conferences interface {
	Commands
	Running(q conference.Query) []conference.Running
}

// Commands controls running conferences and lists their speakers.
type Commands interface {
	Do(ctx context.Context, k conference.Command) error
	Speakers(ctx context.Context, id store.ConferenceID) ([]conference.Speaker, error)
}

// Users authorizes commands that other nodes forward, by the user's token in the context (rpc.CallAsUser).
type Users interface {
	// MayCommand returns an error unless the user may control a conference of this node.
	MayCommand(ctx context.Context, id store.ConferenceID) error
	// MayHear returns an error unless the user may read a recording, of which this node has a folder.
	MayHear(ctx context.Context, id store.RecordingID, folder string) error
}

// ServeConferences registers the methods that Everywhere calls.
func ServeConferences(s *rpc.Server, here Conferences, users Users) {
	rpc.Handle(s, methodCommand, func(ctx context.Context, _ certs.Identity, k conference.Command) (empty, error) {
		if err := users.MayCommand(ctx, k.Conference); err != nil {
			return empty{}, err
		}
		return empty{}, here.Do(ctx, k)
	})
	rpc.Handle(s, methodSpeakers, func(ctx context.Context, _ certs.Identity, id store.ConferenceID) ([]conference.Speaker, error) {
		return here.Speakers(ctx, id)
	})
	rpc.Handle(s, methodRunning, func(_ context.Context, _ certs.Identity, q conference.Query) (packed, error) {
		return compress(here.Running(q))
	})
}

// Everywhere gives the API access to the conferences of all nodes.
type Everywhere struct {
	self   store.Place
	here   Conferences
	calls  Origins
	client *Client // nil: there are no other nodes
	nodes  func() []store.Place
	// timeout bounds the wait for the slowest node.
	timeout time.Duration
}

// NewEverywhere returns the view of the node self. nodes lists all known nodes, including it. client is nil on a single node.
func NewEverywhere(self store.Place, here Conferences, calls Origins, client *Client, nodes func() []store.Place) *Everywhere {
	return &Everywhere{self: self, here: here, calls: calls, client: client, nodes: nodes, timeout: queryTimeout}
}

// At returns the conferences of a node.
func (e *Everywhere) At(node store.Place) Commands {
	if node == e.self || e.client == nil {
		return e.here
	}
	return remote{client: e.client, node: node}
}

// remote are the conferences of another node.
type remote struct {
	client *Client
	node   store.Place
}

var _ Commands = remote{}

// Do forwards a command.
func (r remote) Do(ctx context.Context, k conference.Command) error {
	_, err := rpc.CallAsUser[conference.Command, empty](ctx, r.client.rpc, r.client.identity(r.node), methodCommand, k)
	return err
}

// Speakers lists the speakers of a conference.
func (r remote) Speakers(ctx context.Context, id store.ConferenceID) ([]conference.Speaker, error) {
	return rpc.Call[store.ConferenceID, []conference.Speaker](ctx, r.client.rpc, r.client.identity(r.node), methodSpeakers, id)
}
