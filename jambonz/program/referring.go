package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// referTimeout is how long a phone has to report the result of a transfer.
const referTimeout = 30 * time.Second

func (dl *dialer) refer(ctx context.Context, v *verb.Refer) ([]verb.Verb, error) {
	if err := dl.line.Answer(); err != nil {
		return nil, err
	}
	outcome := object{"refer_status": 202}
	dl.flow.consume(v.ActionHook, object{"refer_status": 202})
	waiting, cancel := dl.withTimeout(ctx, referTimeout)
	defer cancel()
	statuses, over, err := dl.line.Refer(waiting, v.To, v.Headers.Allowed)
	if instead, is := errors.AsType[dialplan.DialInstead](err); is {
		return dl.referInside(ctx, v, dialTarget(instead.Target))
	}
	if refused := (*signaling.StatusError)(nil); errors.As(err, &refused) {
		outcome["refer_status"] = refused.Status
	} else if err != nil {
		dl.client.reportIfFailed(fmt.Errorf("sip:refer: %w", err))
		outcome["refer_status"] = 500
	}
	status := 0
	for err == nil && status < 200 && waiting.Err() == nil {
		select {
		case status = <-statuses:
			if status >= 200 {
				outcome["final_referred_call_status"] = status
			}
			dl.reportReferral(v, status)
		case <-waiting.Done():
		}
	}
	if err == nil {
		over(status)
	}
	return dl.client.actionHook(ctx, v.ActionHook, outcome)
}

func (dl *dialer) reportReferral(v *verb.Refer, status int) {
	if v.EventHook.URL == "" {
		return
	}
	event := object{"event": "transfer-status", "refer_status": status}
	if speaksJambonz(dl.line.Call()) {
		event["call_status"] = status
	}
	dl.client.notify(verbHook, v.EventHook, event)
}

// referInside gives the hooks the statuses that a peer would report. After a success the caller is gone, as far as the verbs go.
func (dl *dialer) referInside(ctx context.Context, v *verb.Refer, to verb.Target) ([]verb.Verb, error) {
	outcome := func(status int) object { return object{"refer_status": 202, "final_referred_call_status": status} }
	status, err := dl.handOver(ctx, to, func() {
		dl.reportReferral(v, 200)
		if v.ActionHook.URL != "" {
			dl.client.notify(verbHook, v.ActionHook, outcome(200))
		}
	})
	if err != nil || status == 200 {
		return nil, err
	}
	dl.reportReferral(v, status)
	return dl.client.actionHook(ctx, v.ActionHook, outcome(status))
}

// handOver bridges the caller with a target for the rest of its call, and then returns ErrEnded. If the target is not reached, it
// returns its status.
func (dl *dialer) handOver(ctx context.Context, to verb.Target, connected func()) (status int, _ error) {
	room := control.PairOf(dl.line.Call(), to.String())
	room.Music = true
	seat, err := dl.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return 0, err
	}
	result := dl.unmade(store.CauseError)
	if seat.await(ctx, seat.In) {
		result = dl.ring(ctx, &verb.Dial{Targets: []verb.Target{to}}, rights.Actor{}, room, seat)
	}
	if result.Cause != "" {
		dl.line.PassOn(result.ForCaller())
		dl.line.Leave()
		return cmp.Or(result.call.SIPStatus, 480), ctx.Err()
	}
	dl.change(func(st *State) { st.Verbs, st.Due, dl.flow.listed = nil, nil, false }) // nor do they run after a failover
	connected()
	dl.conferences.remain(ctx, seat, time.Time{})
	if ctx.Err() != nil {
		return 200, ctx.Err()
	}
	dl.line.End(store.CauseProgram, 0)
	return 200, ErrEnded
}

func dialTarget(t dialplan.Target) verb.Target {
	switch {
	case t.IsNumber():
		return verb.Target{Type: "phone", Number: t.CallerID()}
	case t.Kind == dialplan.SIPHost:
		return verb.Target{Type: "sip", SIPURI: t.URI}
	}
	return verb.Target{Type: "user", Name: t.AddressName()}
}
