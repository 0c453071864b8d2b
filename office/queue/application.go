package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/store"
)

// Application is a call.Factory and a callflow.Extension.
type Application struct {
	node       *call.Node
	dialer     *outbound.Dialer
	directory  directory.Directory
	groups     *groups.State
	dispatcher *dispatcher
	absentees  *queueing.Absentees

	admitting sync.Mutex // makes counting the callers and adding one a single step
}

// Agents is what the application needs to tell whether a queue is without agents.
type Agents struct {
	// Offline reports whether a user has no phone that this node can call. It must read only memory.
	Offline func(store.CustomerID, store.SIPUser) bool
	// Clustered is set if agents may log in at other nodes.
	Clustered bool
}

// New returns the application. Call Run.
func New(node *call.Node, dialer *outbound.Dialer, names directory.Directory, state *groups.State, agents Agents) *Application {
	return &Application{
		node: node, dialer: dialer, directory: names, groups: state, dispatcher: newDispatcher(node, names, state, agents),
		absentees: queueing.NewAbsentees(node),
	}
}

// Run offers the node's waiting callers to agents until ctx is done.
func (a *Application) Run(ctx context.Context) error {
	a.dispatcher.run(ctx)
	return nil
}

// Accept puts a call at the end of its queue. It refuses it as busy if the queue is full or without agents, and the dialer then
// calls the fallback.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	c.NoteCourse(store.CourseGroup, string(queueID(c)))
	queue, err := a.queueOf(ctx, c)
	if err != nil {
		return call.Acceptance{}, c.StoreFailed("queue", err)
	}
	c.Payer = call.PayerOf(c.Target)
	if queue.FallbackWithoutAgents && a.isUnstaffed(ctx, queue) {
		return call.Acceptance{}, &call.Rejection{Status: 486, Cause: store.CauseBusy, Step: "queue", Detail: withoutAgents}
	}
	shown := identity.Present(c.Identity(), identity.Phone, identity.Payer{Customer: c.Payer.Customer})
	shown.Name = cmp.Or(a.directory.ContactName(ctx, c.Payer.Customer, c.Node.Country.Read(shown.Number)), shown.Name)

	a.admitting.Lock()
	defer a.admitting.Unlock()
	ahead := len(a.groups.Waiting(queue))
	if ahead >= queue.MostWaiting() {
		return call.Acceptance{}, &call.Rejection{Status: 486, Cause: store.CauseBusy, Step: "queue", Detail: "the queue is full"}
	}
	now := c.Now().UTC()
	a.enqueue(c, state{
		Number: shown.Number, Name: shown.Name, Since: now, Until: now.Add(queue.LongestWait()),
		Announces: queue.AnnouncePosition || queue.Callback,
	})
	c.Step("queue", call.OK, fmt.Sprintf("%s, position %d", queue.Name, ahead+1))
	return call.Acceptance{App: call.Music{Call: c}}, nil
}

// Restore publishes a waiting call at once, so that no later caller overtakes it.
func (a *Application) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	var s Saved
	if err := cp.Decode(&s); err != nil {
		return nil, err
	} else if s.InQueue == nil {
		return nil, errors.New("the checkpoint of a queue's call lacks its place")
	}
	c.Payer = call.PayerOf(c.Target)
	a.enqueue(c, *s.InQueue)
	return call.Music{Call: c}, nil
}

// Adopt takes over the checkpoint of a caller who is to be called back.
func (a *Application) Adopt(cp *call.Checkpoint) bool {
	var s Saved
	err := cp.Decode(&s)
	if err != nil || s.QueueCallback == nil {
		return false
	}
	a.keepAbsentee(*s.QueueCallback)
	return true
}

// Lost drops such a caller, whom another node has taken over.
func (a *Application) Lost(id store.CallID) { a.absentees.Drop(id) }

// A queue adds nothing to other calls, and its callbacks stop with the node's tasks.

func (*Application) ExtendOutbound(*call.Call, *outbound.Invitation) error { return nil }
func (*Application) ExtendRestored(*call.Call, *call.Checkpoint) error     { return nil }
func (*Application) Stop()                                                 {}

func (a *Application) queueOf(ctx context.Context, c *call.Call) (store.Group, error) {
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	return a.directory.Group(ctx, c.Target.CustomerID, string(queueID(c)))
}

func (a *Application) isUnstaffed(ctx context.Context, queue store.Group) bool {
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	return a.dispatcher.staffingOf(queue, a.directory.Members(ctx, queue)) == unstaffed
}

func queueID(c *call.Call) store.GroupID { return store.GroupID(c.Target.Feature.Argument) }
