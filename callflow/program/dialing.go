package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// dialer implements the verbs dial and sip:refer. A dial is a two-party bridge: the caller enters first, and the first target
// that answers takes the other seat.
type dialer struct {
	*core
	client      *client
	flow        *flow
	ivr         *ivr
	streams     *streams
	conferences *conferences
}

// defaultRingTimeout applies to a dial without a timeout.
const defaultRingTimeout = time.Minute

// dialed is the result of the call to one target.
type dialed struct {
	target verb.Target
	call   store.CallID
	cause  store.ReleaseCause // empty: it is connected
	status int                // of its refusal; 0 if there was none
	q850   store.Q850
}

// view returns the dialled call as the application sees it.
func (d dialed) view(parent control.Call, status control.Status) control.Call {
	c := control.Call{Known: d.call, Parent: parent.Known, Account: parent.Account, Application: parent.Application, Direction: "out",
		From: parent.From, To: d.target.String(), Status: status, Cause: d.cause}
	switch d.cause {
	case "":
		c.SIPStatus = 200
	case store.CauseBusy, store.CauseDeclined:
		c.SIPStatus = 486
	case store.CauseNoAnswer, store.CauseCancelled:
		c.SIPStatus = 487
	case store.CauseNoNumber:
		c.SIPStatus = 404
	case store.CauseRefused:
		c.SIPStatus = 403
	default:
		c.SIPStatus = 503
	}
	c.SIPStatus = cmp.Or(d.status, c.SIPStatus)
	return c
}

func (d dialed) outcome() object {
	c := d.view(control.Call{}, control.Ended)
	o := object{"dial_call_status": statusOf(c), "dial_sip_status": c.SIPStatus, "dial_call_sid": d.call}
	if d.cause == "" {
		o["dial_call_status"] = "completed"
	}
	return o
}

func (dl *dialer) dial(ctx context.Context, v *verb.Dial) ([]verb.Verb, error) {
	if err := dl.ivr.answerUnless(v.AnswerOnBridge); err != nil {
		return nil, err
	}
	room := control.PairOf(dl.line.Call(), v.Targets[0].String())
	room.Music = v.Music == ""
	result := dialed{cause: store.CauseNoAnswer}
	dl.flow.consume(v.ActionHook, result.outcome())
	seat, err := dl.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, err
	}
	if dl.conferences.await(ctx, seat, seat.In) {
		result = dl.ring(ctx, v, room, seat)
	} else if ctx.Err() == nil {
		result.cause = store.CauseError
	}
	if result.cause == "" {
		dl.talk(ctx, v, seat, result)
	} else if ctx.Err() == nil {
		dl.line.PassOn(store.Ending{Cause: result.cause, Status: result.status, Q850: result.q850}.ForCaller())
	}
	dl.line.Leave()
	return dl.client.actionHook(ctx, v.ActionHook, result.outcome())
}

// ring calls all targets in parallel, until one is bridged with the caller.
func (dl *dialer) ring(ctx context.Context, v *verb.Dial, room store.Room, seat *Seat) dialed {
	ctx, stop := dl.withTimeout(ctx, cmp.Or(v.Timeout.Duration(), defaultRingTimeout))
	defer stop()
	var answered atomic.Bool
	ring := Ring{Room: room, Shown: v.CallerID, Over: ctx.Done(), AnsweredElsewhere: answered.Load, Parallel: len(v.Targets) > 1}
	ring.Name, ring.Hooks, ring.Background = v.CallerName, hooksOf(v), dl.calleeTracks(v)
	if v.Music != "" {
		dl.background(func() { dl.dialMusic(ctx, v.Music) })
	}
	results := make(chan dialed, len(v.Targets))
	for _, target := range v.Targets {
		dl.ringTarget(v, ring, target, results)
	}
	result := dialed{cause: store.CauseError}
	for range v.Targets {
		select {
		case d := <-results:
			if d.cause == "" {
				answered.Store(true)
				return d
			}
			if result.cause != store.CauseBusy && (d.cause != store.CauseError || result.call == "") { // the most informative
				result = d
			}
		case <-seat.Connected: // its result comes by another path
			answered.Store(true)
			return dl.winner(results)
		case <-seat.Out:
			return dialed{cause: store.CauseNoAnswer}
		case <-ctx.Done():
			return dialed{cause: store.CauseNoAnswer}
		}
	}
	return result
}

// winner waits briefly for the result of the call that has been bridged.
func (dl *dialer) winner(results <-chan dialed) dialed {
	for late := dl.config.Clock.After(time.Second / 4); ; {
		select {
		case d := <-results:
			if d.cause == "" {
				return d
			}
		case <-late:
			return dialed{}
		}
	}
}

func (dl *dialer) ringTarget(v *verb.Dial, r Ring, target verb.Target, results chan<- dialed) {
	me := dl.line.Call()
	dl.mu.Lock()
	r.To, r.Trusted, r.Headers = target, dl.app.Trusted, v.Headers.Allowed
	if hook := cmp.Or(target.ConfirmHook, v.ConfirmHook); hook.URL != "" {
		r.Confirm = &State{Parent: me.Known, Hook: hook, Voice: dl.state.Voice}
	}
	dl.mu.Unlock()
	r.Told = func(call store.CallID, e store.Ending) {
		d := dialed{target, call, e.Cause, e.Status, e.Q850}
		if results <- d; e.Cause != "" {
			dl.client.notifyStatus(d.view(me, control.Ended))
		}
	}
	call, err := dl.line.Ring(r)
	if err != nil {
		dl.client.reportIfFailed(fmt.Errorf("dial %.64s: %w", target, err))
		r.Told("", store.Ending{Cause: store.CauseRefused})
	} else if call != "" {
		ringing := dialed{target: target, call: call}.view(me, control.Ringing)
		ringing.SIPStatus = 0
		dl.client.notifyStatus(ringing)
	}
}

func (dl *dialer) dialMusic(ctx context.Context, address string) {
	list := dl.ivr.playlist()
	defer list.Close()
	music, err := dl.ivr.file(ctx, list, address)
	if err == nil {
		dl.ivr.loop(ctx, music)
	} else if ctx.Err() == nil {
		dl.client.reportIfFailed(fmt.Errorf("dialMusic: %w", err))
		dl.ivr.loop(ctx, dl.line.Music())
	}
}

// talk returns when the bridge has ended.
func (dl *dialer) talk(ctx context.Context, v *verb.Dial, seat *Seat, with dialed) {
	other := with.view(dl.line.Call(), control.Answered)
	other.AnsweredAt = dl.now()
	dl.client.notifyStatus(other)
	var until time.Time
	if v.TimeLimit > 0 {
		until = dl.now().Add(v.TimeLimit.Duration())
	}
	dl.change(func(st *State) {
		st.Due, st.Until = &Due{v.ActionHook, with.outcome()}, until
		st.progress(func(c *Consumed) { c.Callee = &other })
	})
	dl.bridged(ctx, v, seat, other, until, false)
}

// bridged is the part of talk that goes on after a failover.
func (dl *dialer) bridged(ctx context.Context, v *verb.Dial, seat *Seat, other control.Call, until time.Time, resumed bool) {
	defer func() {
		if other.Status = control.Ended; !dl.current().consumedVerb().Adopted {
			dl.client.notifyStatus(other)
		}
	}()
	if want := v.Wanted(); want != nil {
		if !resumed { // otherwise it is State.Stream, unless it has ended
			dl.client.reportIfFailed(dl.streams.setBackground(want))
		}
		defer dl.streams.setBackground(nil)
	}
	if len(v.Capture) > 0 && v.DTMFHook.URL != "" {
		watching, stop := context.WithCancel(ctx)
		watched := make(chan struct{})
		defer func() { stop(); <-watched }()
		go func() {
			defer close(watched)
			dl.ivr.capture(watching, v.Capture, v.DTMFHook)
		}()
	}
	dl.conferences.remain(ctx, seat, until)
}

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
			if v.EventHook.URL != "" {
				dl.client.notify(verbHook, v.EventHook, object{"event": "transfer-status", "refer_status": status})
			}
		case <-waiting.Done():
		}
	}
	if err == nil {
		over(status)
	}
	return dl.client.actionHook(ctx, v.ActionHook, outcome)
}
