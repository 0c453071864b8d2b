package queueing

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// Report emits queue.left if the event has a result, and otherwise queue.entered. It adds the caller and the time that it has waited.
func Report(c *call.Call, since time.Time, e events.Queue) {
	live, kind := c.Live(), store.EventQueueEntered
	e.CustomerID, e.AccountID, e.CallID, e.From = live.Customer, live.Account, live.ID, live.From
	if e.Result != "" {
		kind, e.Waited = store.EventQueueLeft, float64(c.Now().Sub(since).Milliseconds())/1000
	}
	c.Node.Tracing.Events.Emit(kind, call.About(live), e)
}

// ReportDropped emits queue.dropped.
func ReportDropped(n *call.Node, a Absentee, reason string) {
	about := call.About(&callinfo.Call{Customer: a.Customer, Account: a.Account, From: a.Number, To: a.Called})
	n.Tracing.Events.Emit(store.EventQueueDropped, about, events.Dropped{
		CustomerID: a.Customer, AccountID: a.Account, CallID: a.Origin, From: a.Number, Reason: reason,
	})
}
