package queue

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// callback is a caller who has hung up and kept its place. It works like a click to call: agents ring first, and the bridge of the one
// who answers calls the caller. So no call is paid for that no agent takes.
type callback struct {
	queueing.Absentee
	app       *Application
	dropped   <-chan struct{}
	proposals chan *proposal
	missed    map[string]time.Time // as in waiting
}

// addAbsentee gives a number one place in a queue: a caller who asks again keeps its earlier one.
func (a *Application) addAbsentee(absent queueing.Absentee) {
	a.admitting.Lock()
	defer a.admitting.Unlock()
	queue := store.Group{CustomerID: absent.Customer, ID: store.GroupID(absent.Place.Queue)}
	same := func(d activity.Dialog) bool {
		return d.Remote == absent.Number && queueing.PlaceOf(d).Part == queueing.Absent
	}
	if slices.ContainsFunc(a.groups.Waiting(queue), same) {
		queueing.ReportDropped(a.node, absent, "duplicate")
	} else {
		a.keepAbsentee(absent)
	}
}

func (a *Application) keepAbsentee(absent queueing.Absentee) {
	p := absent.Place
	entry := activity.Dialog{
		Party: activity.Party{Customer: absent.Customer, Name: activity.Queue(store.GroupID(p.Queue))}, Call: p.Call, Called: true,
		Answered: true, Since: p.Since, Remote: absent.Number, Queued: activity.Queued{Part: string(p.Part)},
	}
	cb := &callback{Absentee: absent, app: a, proposals: make(chan *proposal), missed: map[string]time.Time{}}
	cb.dropped = a.absentees.Keep(absent, entry, Saved{QueueCallback: &absent})
	running := a.node.Tasks.TryAdd()
	if running { // otherwise the next node takes it
		defer a.node.Tasks.Done()
		a.node.Tasks.Go("queue callback", cb.run)
	}
}

// newBridge returns a room whose calls the queue's account pays for.
func (a *Application) newBridge(queue store.Group) conference.Spec {
	return outbound.TwoPartyRoom(store.Account{ID: queue.AccountID, CustomerID: queue.CustomerID}, queue.Name, a.node.Place.Site)
}

func (cb *callback) propose(p *proposal) {
	select {
	case cb.proposals <- p:
	default: // the dispatcher proposes again
	}
}

func (cb *callback) run() {
	a, id := cb.app, cb.Place.Call
	a.dispatcher.add(cb.Customer, id, cb)
	defer a.dispatcher.remove(cb.Customer, id, cb)
	for {
		select {
		case <-cb.dropped:
			return
		case <-a.node.Tasks.Closing():
			return
		case p := <-cb.proposals:
			if !p.queue.Callback { // it has been turned off, or the queue has been removed
				a.absentees.GiveUp(cb.Absentee, "disabled")
			} else if agents := p.choose(cb.missed, a.node.Clock.Now()); len(agents) > 0 {
				cb.offerTo(p.queue, agents)
			}
		}
	}
}

// offerTo returns when the offer is over. Like that of a waiting call, it lets the callers behind pass after refusalTime.
func (cb *callback) offerTo(queue store.Group, agents []store.SIPUser) {
	a, id := cb.app, cb.Place.Call
	var over call.Latch
	defer over.Set()
	if err := cb.invite(queue, agents, &over); err != nil {
		a.node.Logger.Warn("queue callback failed", "queue", queue.Name, "account", queue.AccountID, "reason", err)
		if outbound.StatusOf(err) != http.StatusServiceUnavailable {
			a.absentees.GiveUp(cb.Absentee, "refused")
			return
		}
		defer a.node.Clock.AfterFunc(retryPause, over.Set).Stop()
	}
	for rings := a.node.Clock.After(refusalTime); !over.IsSet(); {
		select {
		case <-rings:
			a.absentees.SetOffered(id, true)
		case <-over.Done():
		case <-a.node.Tasks.Closing():
			return
		}
	}
	for _, agent := range agents {
		cb.missed[agent.Username] = a.node.Clock.Now()
	}
	a.absentees.SetOffered(id, false)
}

// invite rings agents until over is set, and sets that when there is an outcome.
func (cb *callback) invite(queue store.Group, agents []store.SIPUser, over *call.Latch) error {
	a := cb.app
	ctx, cancel := a.node.StoreContext(context.Background())
	defer cancel()
	bridge := a.newBridge(queue)
	bridge.CallbackOf, bridge.RecordedQueue = cb.Origin, queue.RecordCalls
	target, err := queueing.CallbackTarget(ctx, a.node, a.dialer, bridge, cb.Number)
	if err != nil {
		return err
	}
	a.dialer.SetSecondParty(&bridge, target)
	bridge.Forward.Caller = &store.CallerIdentity{Outside: cb.Called}
	in := outbound.Invitation{
		Room: bridge, Role: store.RoleModerator, Origin: dialplan.FromApplication, To: dialplan.User(string(queue.ID)),
		Caller: store.CallerIdentity{Number: cb.Number}, By: "a callback of queue " + queue.Name, Over: over.Done(),
	}
	in.OfferTo(agents)
	in.ClaimBy("", func() bool { return a.absentees.Remove(cb.Place.Call) })
	in.Report(func(store.Ending) { over.Set() })
	_, err = a.dialer.Invite(ctx, in)
	return err
}
