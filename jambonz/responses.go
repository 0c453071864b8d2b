package jambonz

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// watchTimeout ends the watch of a call whose outcome is lost.
const watchTimeout = 10 * time.Minute

// watches has the outbound calls that this node has asked for, by the id that applications know. Any node may be ringing them.
type watches struct{ byCall sync.Map }

// responder gets the responses to a call. It must not wait.
type responder func(store.CallID, callinfo.Response)

// watch passes the responses to a call on until stop is called.
func (a *Application) watch(id store.CallID, r responder) (stop func()) {
	a.watches.byCall.Store(id, r)
	expiry := a.node.Clock.AfterFunc(watchTimeout, func() { a.watches.byCall.Delete(id) })
	return func() {
		expiry.Stop()
		a.watches.byCall.Delete(id)
	}
}

// of returns nil unless this node watches the call.
func (w *watches) of(id store.CallID) responder {
	found, _ := w.byCall.Load(id)
	r, _ := found.(responder)
	return r
}

// executorOf is Application.executorOf for a Progress command.
func (w *watches) executorOf(k control.Command) func() (control.Outcome, error) {
	var response callinfo.Response
	r := w.of(k.Call)
	if r == nil || json.Unmarshal(k.Data, &response) != nil {
		return nil
	}
	return func() (control.Outcome, error) {
		r(k.Call, response)
		return control.Outcome{}, nil
	}
}

// responded records a response to the call's INVITE, and passes it to the node that watches the call. It does not wait.
func (ctl *controller) responded(response callinfo.Response) {
	a, c, id := ctl.app, ctl.call, ctl.state.Known
	ctl.state.Response = response
	c.Publish()
	if r := a.watches.of(id); r != nil {
		r(id, response)
	} else if ctl.state.Watched {
		data, _ := json.Marshal(response) // it has only text and numbers
		k := control.Command{Verb: control.Progress, Call: id, From: c.Row.ID, Data: data}
		a.node.Tasks.Notify(func(ctx context.Context) { _, _ = a.Board().Do(ctx, k) }) // the outcome may have overtaken it
	}
}
