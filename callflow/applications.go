package callflow

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// An application is a call.Factory. It may also be an outbound.Greeter, an Extension or a ServiceNumber.

// Extension is an application that adds parts to the calls of other applications, and has checkpoints of its own.
type Extension interface {
	// ExtendOutbound sees each outbound call after it has got its App, and may switch that.
	ExtendOutbound(*call.Call, *outbound.Invitation) error
	// ExtendRestored does the same for each call that fails over to this node.
	ExtendRestored(*call.Call, *call.Checkpoint) error
	// Adopt takes over a checkpoint that is the extension's own, and reports whether it is.
	Adopt(*call.Checkpoint) bool
	// Lost drops the subject of such a checkpoint, because another node has taken it over.
	Lost(store.CallID)
	// Stop makes the extension's background work end. It does not wait.
	Stop()
}

// ServiceNumber is an application with a built-in number, such as "*43". Every admitted caller reaches it, unless an access number
// is the same.
type ServiceNumber interface{ Number() string }

type applications struct {
	factories  map[store.Application]call.Factory
	numbers    map[string]store.Application
	greeters   []outbound.Greeter
	extensions []Extension
}

// Register adds the application for the access numbers that have a name. Call it before Run.
func (e *Engine) Register(name store.Application, app call.Factory) {
	a := &e.apps
	if a.factories == nil {
		a.factories, a.numbers = map[store.Application]call.Factory{}, map[string]store.Application{}
	}
	a.factories[name] = app
	if s, is := app.(ServiceNumber); is {
		a.numbers[s.Number()] = name
	}
	if g, is := app.(outbound.Greeter); is {
		a.greeters = append(a.greeters, g)
	}
	if x, is := app.(Extension); is {
		a.extensions = append(a.extensions, x)
	}
}

func (a *applications) service(code string) (store.Application, bool) {
	app, found := a.numbers[code]
	return app, found
}

func (a *applications) factoryOf(number dialplan.Handler) (call.Factory, error) {
	if f := a.factories[number.Application]; f != nil {
		return f, nil
	}
	return nil, fmt.Errorf("this node has no application %q", number.Application)
}

// greet gives an outbound call the App of the first greeter that takes it.
func (a *applications) greet(c *call.Call, in *outbound.Invitation) error {
	for _, g := range a.greeters {
		if app := g.Greet(c, in); app != nil {
			c.Switch(app)
			return nil
		}
	}
	return errors.New("this node has no application for outbound calls to this room")
}

// restore gives a call that fails over its App. in is nil for an inbound call.
func (a *applications) restore(c *call.Call, cp *call.Checkpoint, in *outbound.Invitation) error {
	if in != nil {
		return a.greet(c, in)
	}
	factory, err := a.factoryOf(c.Target)
	if err != nil {
		return err
	}
	app, err := factory.Restore(c, cp)
	c.Switch(app)
	return err
}

func (e *Engine) prepareOutbound(c *call.Call, in *outbound.Invitation) error {
	if c.Outgoing() { // the inbound call of a pickup has its member
		e.Members.Attach(c)
	}
	member.Of(c).SetRoom(&in.Room, in.Role)
	err := e.apps.greet(c, in)
	for _, x := range e.apps.extensions {
		err = errors.Join(err, x.ExtendOutbound(c, in))
	}
	return err
}

// TakeOver continues another node's call from its checkpoint. It returns when the caller has answered, or will not.
func (e *Engine) TakeOver(ctx context.Context, id store.CallID, state []byte) {
	var cp *call.Checkpoint
	var c *call.Call
	err := contain.Do("failover", e.Node.Logger, func() (err error) {
		switch cp, err = call.ReadCheckpoint(state); {
		case err != nil:
		case cp.Call.ID != id:
			err = fmt.Errorf("it is that of call %q", cp.Call.ID)
		case cp.Forked:
			e.Node.EndForked(cp)
		case !slices.ContainsFunc(e.apps.extensions, func(x Extension) bool { return x.Adopt(cp) }):
			c, err = e.restore(cp)
		}
		return err
	})
	if err != nil {
		e.Node.Logger.Error("failover failed: the call's checkpoint cannot be restored", "call", id, "error", err)
		e.Node.Replication.Custody.Release(id)
	} else if c != nil {
		c.Failover.Resume(ctx, cp)
	}
}

// restorer is a service that adds a part to calls, and rebuilds it after a failover.
type restorer interface {
	Restore(*call.Call, *call.Checkpoint) error
}

func (e *Engine) restore(cp *call.Checkpoint) (*call.Call, error) {
	c := e.Node.Restore(cp)
	for _, service := range e.restorers {
		if err := service.Restore(c, cp); err != nil {
			return nil, err
		}
	}
	in, err := e.Dialer.Restore(c, cp)
	if err != nil {
		return nil, err
	}
	err = e.apps.restore(c, cp, in)
	for _, x := range e.apps.extensions {
		err = errors.Join(err, x.ExtendRestored(c, cp))
	}
	return c, err
}

// Lost drops a call that another node has taken over.
func (e *Engine) Lost(id store.CallID, over bool) {
	for _, x := range e.apps.extensions {
		x.Lost(id)
	}
	e.Node.Lost(id, over)
}

// Keeps reports whether a call can continue here although another node tries to take it over.
func (e *Engine) Keeps(id store.CallID, over bool) bool {
	keeps := e.Node.Keeps(hairpin.Leader(e.Node, id), over)
	if keeps && over {
		e.Node.Outcomes.Revived(e.Node.Place.Node, id)
	}
	return keeps
}

// Reclaimed tells such a call that it is this node's again.
func (e *Engine) Reclaimed(id store.CallID) { e.Node.Reclaimed(id) }

// PlacementOf keeps the two calls of a bridge at one node, which can then forward their audio, and a call with its service address.
func PlacementOf(checkpoint []byte) custody.Placement {
	p := custody.Placement{Affinity: string(member.BridgeOf(checkpoint))}
	if cp, err := call.ReadCheckpoint(checkpoint); err == nil {
		p.Address, p.Pinned = cp.ServiceAddress, cp.Ringing != nil || cp.Forked
	}
	return p
}
