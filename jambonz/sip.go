package jambonz

import (
	"context"
	"strings"

	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/jambonz/indialog"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

func (l controlledCall) Alert(info string) error {
	return l.inTurn(func() error { return indialog.Alert(l.call, info) })
}

func (l controlledCall) Send(ctx context.Context, r *verb.Request) (status int, err error) {
	return indialog.Send(ctx, l.call, r)
}

func (l controlledCall) Adopt(st interp.State) error {
	return l.inTurn(func() error {
		if _, running := l.session.State(); running {
			return notNow("the callee has verbs already")
		}
		l.member.Quit(store.CauseProgram)
		l.call.Switch(verbs{controller: l.controller})
		l.state.Program, l.started = &st, false
		l.start(true) // it has its verbs, so the application is not asked for any
		return nil
	})
}

// refer reports whether a referHook takes a REFER.
func (ctl *controller) refer(o *transfer.Offered) bool {
	if ctl.referred != nil && !ctl.referred.Finished() {
		o.Finish(491)
		return true
	}
	if !ctl.call.Active() || !ctl.session.Referred(ctl.state.Hooks, referDetails(o), o.Finish) {
		return false
	}
	ctl.referred = o
	ctl.note("referHook", o.ReferTo)
	return true
}

// referDetails returns the fields of the jambonz protocol.
func referDetails(o *transfer.Offered) map[string]any {
	details := map[string]any{"sip_refer_to": o.ReferTo, "refer_to_user": o.User}
	optional := map[string]string{"sip_referred_by": o.ReferredBy, "referred_by_user": o.ReferredByUser, "sip_user_agent": o.UserAgent}
	for name, value := range optional {
		if value != "" {
			details[name] = value
		}
	}
	for _, h := range o.Custom {
		details[strings.ReplaceAll(h.Name, "-", "_")] = h.Value
	}
	return details
}

// finishRefer reports success to a transferor who is released because the other party has got the hook's verbs. A phone that gets the
// BYE first takes the transfer for failed.
func (ctl *controller) finishRefer() {
	if o := ctl.referred; o != nil {
		ctl.referred = nil
		o.Finish(200)
		o.Flush()
	}
}
