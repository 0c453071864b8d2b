package queue

import (
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Saved is the application's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	InQueue       *state             `json:"InQueue,omitempty"`
	QueueCallback *queueing.Absentee `json:"QueueCallback,omitempty"` // the checkpoint is of a place, and not of a call
}

type state struct {
	// Number and Name are the caller as phones are shown it.
	Number string `json:"Number,omitempty"`
	Name   string `json:"Name,omitempty"`
	// Since is the caller's place in line, and Until the end of its longest wait.
	Since         time.Time         `json:"Since"`
	Until         time.Time         `json:"Until"`
	hairpin.Claim                   // of the agent who has answered
	Overflow      *hairpin.Transfer `json:"Overflow,omitempty"` // nil while the caller is in line
	// Announces is set if the caller hears more than music. CallsBack is set once it has been promised a callback.
	Announces bool `json:"Announces,omitzero"`
	CallsBack bool `json:"CallsBack,omitzero"`
}

// waiting is the call.Part of a call in a queue.
type waiting struct {
	call.NopPart
	app      *Application
	call     *call.Call
	state    state
	offer    *offer // nil unless agents ring
	offers   int
	missed   map[string]time.Time // when each agent has last not taken this call
	proposal atomic.Pointer[proposal]

	announceAt time.Time
}

func (a *Application) enqueue(c *call.Call, s state) {
	hairpin.Declare(c, roster.UseWaiting)
	w := &waiting{app: a, call: c, state: s, missed: map[string]time.Time{}, announceAt: c.Now().Add(firstAnnouncement)}
	c.Attach(w)
	if s.Overflow == nil {
		a.dispatcher.add(c.Target.CustomerID, c.Row.ID, w)
		w.publish()
	}
}

// publish shows the caller to the dispatchers of all nodes, and to the API.
func (w *waiting) publish() { w.call.Node.Activity.Set(w.entry()) }

func (w *waiting) entry() activity.Dialog {
	c := w.call
	return activity.Dialog{
		Party: activity.Party{Customer: c.Target.CustomerID, Name: activity.Queue(queueID(c))}, Call: c.Row.ID, Called: true, Answered: true,
		Offered: w.state.IsClaimed() || w.offer != nil && w.offer.rings, Since: w.state.Since, Remote: w.state.Number, RemoteName: w.state.Name,
	}
}

// leaveLine may be called more than once.
func (w *waiting) leaveLine() {
	w.cancelOffer()
	w.app.dispatcher.remove(w.call.Target.CustomerID, w.call.Row.ID, w)
	w.call.Node.Activity.Remove(w.call.Row.ID)
}

func (w *waiting) Describe(v *callinfo.Call) {
	if w.state.Overflow == nil {
		v.Queue = w.call.Row.To
	}
}

func (w *waiting) Save() any { return Saved{InQueue: &w.state} }

// propose is for the dispatcher's goroutine. A later proposal replaces one that the call has not seen yet.
func (w *waiting) propose(p *proposal) {
	w.proposal.Store(p)
	w.call.Wake()
}

func (w *waiting) Ready() func() {
	if w.proposal.Load() == nil {
		return nil
	}
	return func() {
		switch p := w.proposal.Swap(nil); {
		case !w.call.Active() || w.offer != nil || w.state.IsClaimed() || w.state.Overflow != nil:
		case p.closed:
			w.overflow("left", "the queue has been removed")
		case p.deserted && w.state.CallsBack:
		case p.deserted:
			w.overflow("left", withoutAgents)
		default:
			w.offerTo(p)
		}
	}
}

func (w *waiting) Due() time.Time {
	if w.offer != nil && !w.offer.rings {
		return w.offer.began.Add(refusalTime)
	}
	return w.state.NextWatch(w.call.Now())
}

func (w *waiting) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		w.tick(e.Now)
	case call.Answered:
		w.report("")
	case call.DTMF:
		w.press(e.Digit)
	case call.Closing:
		w.conclude()
		w.leaveLine()
	}
	return false
}

// conclude reports why a call has ended while it was in line. A callback begins only now, or it would find the caller busy.
func (w *waiting) conclude() {
	switch c := w.call; {
	case c.Failover.Gone() || !c.Answered() || c.Live() == nil || w.state.Overflow != nil:
	case w.state.CallsBack:
		absent := queueing.NewAbsentee(c, queueing.PlaceOf(w.entry()))
		absent.Called = c.Party.Outside
		w.report("callback")
		w.app.addAbsentee(absent)
	case w.state.IsClaimed() || hairpin.Replaced(c):
		w.report("answered")
	default:
		w.report("abandoned")
	}
}

func (w *waiting) report(result string) {
	if result != "" {
		w.call.NoteCourse(store.Course(result), "")
	}
	queueing.Report(w.call, w.state.Since, events.Queue{Queue: w.call.Row.To, GroupID: queueID(w.call), Result: result})
}

func (w *waiting) tick(now time.Time) {
	if w.offer != nil {
		w.watchOffer(now)
	}
	switch {
	case w.state.Overflow != nil:
		w.watchOverflow(now)
	case w.state.IsClaimed():
		if w.state.Watch(w.call, now) {
			w.call.Step("offer", call.Failed, "the agent has not joined")
			w.publish()
		}
	case !now.Before(w.state.Until):
		w.overflow("timeout", "the longest wait is over")
	case w.state.Announces && !now.Before(w.announceAt):
		w.announce()
	}
}
