package jambonz

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/store"
)

// Catalogue has the customer applications.
type Catalogue interface {
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
	OldestApplication(ctx context.Context, account store.AccountID) (store.Program, error)
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
}

// Config is what an Application depends on.
type Config struct {
	Catalogue Catalogue
	Directory directory.Directory
	Dialer    *outbound.Dialer
	Transfers *transfer.Service
	Host      *conference.Host
	// Sessions configures the interpreter. New fills in its Board.
	Sessions interp.Config
	// VoiceMail sends a message that a caller has left. It may be nil.
	VoiceMail func(ctx context.Context, of callinfo.Call, to string, wav []byte) error

	// Cluster reaches the calls of other nodes. It is nil outside a cluster, and so is Enabled.
	Cluster control.Cluster
}

// Application is a call.Factory, a callflow.Extension and a control.Here.
type Application struct {
	node      *call.Node
	config    Config
	done      control.Memory // of commands
	absentees *queueing.Absentees
	listeners listeners
	followers followers
	watches   watches
}

// New returns the application.
func New(node *call.Node, c Config) *Application {
	c.Sessions.Revoked = func(ctx context.Context, hash string) bool {
		_, err := c.Catalogue.TokenByHash(ctx, hash)
		return errors.Is(err, store.ErrNotFound)
	}
	a := &Application{node: node, config: c, absentees: queueing.NewAbsentees(node)}
	a.config.Sessions.Board = control.NewBoard(a, c.Cluster, node.Clock)
	a.config.Sessions.Board.Activity = node.Activity
	a.listeners.byConference = map[store.ConferenceID]map[string]*listener{}
	a.followers.cancels = map[store.CallID]context.CancelCauseFunc{}
	return a
}

// Board has the calls of all nodes.
func (a *Application) Board() *control.Board { return a.config.Sessions.Board }

// Accept gives a call to the customer application of its number, which decides when to answer.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	if rejection := c.Party.CheckHops(); rejection != nil {
		return call.Acceptance{}, rejection
	}
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	app, err := a.config.Catalogue.Application(ctx, store.Scope{}, string(c.Target.ApplicationID))
	if err != nil {
		c.Log().Warn("loading the number's application failed", "error", err)
		return call.Acceptance{}, &call.Rejection{
			Status: 503, Cause: store.CauseError, Step: "application", Detail: "it is unavailable", RetryAfter: call.RetryAfter,
		}
	}
	ctl := a.controllerOf(c)
	ctl.program, ctl.state = app, interp.AppState{Application: app.ID, Program: &interp.State{}}
	ctl.state.Payload = payloadOf(app, controlledCall{ctl}.Invite())
	ctl.member.SetRoom(a.lobby(app.CustomerID, app.AccountID, app.Name), store.RoleSpeaker)
	c.Row.CustomerID = app.CustomerID
	return call.Acceptance{App: verbs{controller: ctl}, EarlyMedia: true}, nil
}

func payloadOf(app store.Program, invite callinfo.Invite) callinfo.Payload {
	p := callinfo.Payload{Dialect: app.Dialect, From: invite.From, To: invite.To}
	if invite.Source.IsValid() {
		p.Source = invite.Source.Addr().String()
	}
	return p
}

// lobby returns the room that a controlled call is billed to while it is in no conference.
func (a *Application) lobby(customer store.CustomerID, account store.AccountID, name string) *conference.Spec {
	room := control.RoomOf(customer, account, "", a.node.Place.Site)
	room.Name = name
	return &room
}

// Saved is the application's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	AppState *interp.AppState   `json:"Steering,omitempty"`
	Absentee *queueing.Absentee `json:"Absentee,omitempty"` // the checkpoint is of a queue place, and not of a call
	Stream   *SavedStream       `json:"Stream,omitempty"`   // or of a conference's audio stream
}

// Restore leaves the state to ExtendRestored.
func (a *Application) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	return verbs{controller: a.controllerOf(c)}, nil
}

// ExtendRestored gives a call that fails over its controller back.
func (a *Application) ExtendRestored(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.AppState != nil {
		a.controllerOf(c).load(*saved.AppState)
	}
	return err
}

// Adopt takes over a checkpoint if it is that of an absentee or of a conference's audio stream.
func (a *Application) Adopt(cp *call.Checkpoint) bool {
	var saved Saved
	switch {
	case cp.Decode(&saved) != nil:
		return false
	case saved.Absentee != nil:
		a.keepAbsentee(*saved.Absentee)
	case saved.Stream == nil:
		return false
	case cp.Migration.Stale: // a moderator may have removed the stream since
		a.node.Replication.Custody.Release(cp.Call.ID)
	case a.node.Tasks.TryAdd(): // otherwise the next node takes it
		defer a.node.Tasks.Done()
		a.node.Tasks.Go("audio stream", a.newFollower(cp.Call.ID, *saved.Stream).adopt)
	}
	return true
}

// Lost drops an absentee or a stream that another node has taken over.
func (a *Application) Lost(id store.CallID) {
	a.absentees.Drop(id)
	a.followers.remove(id, errTaken)
}

// Stop hands the audio streams of conferences over to other nodes, or ends them. It does not wait.
func (a *Application) Stop() { a.followers.stop() }

func notNow(why string) error { return fmt.Errorf("%w: %s", callinfo.ErrNotNow, why) }
