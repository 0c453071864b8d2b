package jambonz

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

func (a *Application) queuesAreFull(account store.AccountID) bool {
	places := 0
	a.node.Activity.VisitOwn(activity.QueuesOf(account), func(activity.Dialog) { places++ })
	return places >= control.MaxPlaces
}

// Places returns this node's places in one of an account's queues, or in all if the name is empty.
func (a *Application) Places(_ context.Context, account store.AccountID, name string) (list []queueing.Place, _ error) {
	a.node.Activity.VisitOwn(activity.QueuesOf(account), func(d activity.Dialog) {
		if name == "" || d.Queued.Queue == name {
			list = append(list, queueing.PlaceOf(d))
		}
	})
	return list, nil
}

func (l controlledCall) SetQueuePlace(p *queueing.Place, result string) error {
	return l.inTurn(func() error {
		if l.place == nil && p != nil && l.app.queuesAreFull(l.call.Payer.Account) {
			return notNow(fmt.Sprintf("the account's queues have %d calls at this node", control.MaxPlaces))
		}
		l.movePlace(p, result)
		l.call.Publish()
		return nil
	})
}

func (l controlledCall) CallBack() error {
	c := l.call
	return l.inTurn(func() error {
		if !l.waits() {
			return errors.New("the caller is not waiting")
		}
		if err := queueing.CheckCallback(c, l.app.config.Dialer, *l.member.Room()); err != nil {
			return err
		}
		l.state.Absent = l.place
		l.movePlace(nil, "callback")
		c.Failover.Save()
		return nil
	})
}

func (ctl *controller) waits() bool { return ctl.place != nil && ctl.place.Part == queueing.Waits }

// setPlace sends no event.
func (ctl *controller) setPlace(p *queueing.Place) {
	c := ctl.call
	if p != nil {
		ctl.place = new(*p)
		c.Node.Activity.Set(queueing.Entry(c.Payer.Account, c.Row.ID, *p))
	} else if ctl.place != nil {
		ctl.place = nil
		c.Node.Activity.Remove(queueing.EntryID(c.Row.ID))
	}
}

// movePlace is setPlace with events.
func (ctl *controller) movePlace(to *queueing.Place, result string) {
	from, waited := ctl.place, ctl.waits()
	ctl.setPlace(to)
	switch {
	case waited && !ctl.waits():
		result = cmp.Or(result, "left")
		ctl.note("queue", from.Queue+": "+result)
		queueing.Report(ctl.call, from.Since, events.Queue{Queue: from.Queue, Priority: from.Priority, Result: result})
	case !waited && ctl.waits():
		queueing.Report(ctl.call, to.Since, events.Queue{Queue: to.Queue, Priority: to.Priority})
	}
}

// leaveQueue runs before the end of the call is published.
func (ctl *controller) leaveQueue() {
	c := ctl.call
	if c.Failover.Gone() {
		ctl.setPlace(nil)
		return
	}
	ctl.movePlace(nil, "abandoned")
	if ctl.state.Absent != nil {
		ctl.app.keepAbsentee(queueing.NewAbsentee(c, *ctl.state.Absent))
	}
}
