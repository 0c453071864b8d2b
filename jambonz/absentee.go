package jambonz

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

func (a *Application) keepAbsentee(absent queueing.Absentee) {
	a.absentees.Keep(absent, queueing.Entry(absent.Account, absent.Place.Call, absent.Place), Saved{Absentee: &absent})
}

// claims reports whether a command claims an absentee, which may be nil.
func claims(k control.Command, a *queueing.Absentee) bool {
	return a != nil && k.Verb == control.Claim && k.Account == a.Account && k.Scope.Covers(a.Customer, a.Account)
}

// callAbsentee calls an absentee back, once. It keeps its place if a limit prevents the call for now.
func (a *Application) callAbsentee(ctx context.Context, absent *queueing.Absentee, k control.Command) (o control.Outcome, err error) {
	if k.By == "" && !mayCommand(k, &callinfo.Call{Account: absent.Account}) {
		return o, callinfo.ErrNoCall
	}
	removed := a.absentees.Remove(absent.Place.Call)
	if !removed {
		return o, callinfo.ErrNoCall
	}
	if k.Room == nil {
		o.Call, err = a.originate(ctx, control.CallRequest{
			Account: store.Account{ID: absent.Account, CustomerID: absent.Customer},
			To:      verb.Target{Type: "phone", Number: absent.Number}, From: absent.Called, By: k.By, Hook: k.Hook, Verbs: k.Verbs,

			CallbackOf: absent.Origin,
		})
	} else {
		room := *k.Room
		room.CallbackOf = absent.Origin
		freeAgent := control.Command{Verb: control.Leave, Call: k.From, From: absent.Place.Call, Account: absent.Account, Room: k.Room}
		o.Call, err = a.config.Dialer.Invite(ctx, outbound.Invitation{
			Room: room, Origin: dialplan.FromApplication, To: dialplan.Number(absent.Number), Shown: absent.Called,
			By: "queue " + absent.Place.Queue,
			OnOutcome: func(store.Ending) {
				a.node.Tasks.Notify(func(ctx context.Context) { _, _ = a.Board().Do(ctx, freeAgent) }) // the agent may have left
			},
		})
	}
	if errors.Is(err, store.ErrCallsAtOnce) || errors.Is(err, outbound.ErrNodeBusy) {
		again := *absent
		again.Place.Call = store.NewCallID()
		a.keepAbsentee(again)
	} else if err != nil {
		queueing.ReportDropped(a.node, *absent, "refused")
	}
	if err != nil {
		a.node.Logger.Info("queue callback failed", "queue", absent.Place.Queue, "account", absent.Account, "reason", err)
		return o, notNow("it cannot be called back: " + err.Error())
	}
	return o, nil
}
