package program

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// dialer implements the verbs dial and, in referring.go, sip:refer. A dial is a two-party bridge: the caller enters first, and the first target
// that answers takes the other seat.
type dialer struct {
	*core
	client        *client
	flow          *flow
	ivr           *ivr
	streams       *streams
	conferences   *conferences
	transcription *transcription
}

// defaultRingTimeout applies to a dial without a timeout.
const defaultRingTimeout = time.Minute

// dialed is the result of the call to one target.
type dialed struct {
	store.Ending               // the empty cause if it is connected
	call         callinfo.Call // as the application sees it
}

// rung is the call to one target.
type rung struct {
	id store.CallID
	*outboundCall
}

// unmade returns a result that belongs to none of the calls.
func (dl *dialer) unmade(cause store.ReleaseCause) dialed {
	e := store.Ending{Cause: cause}
	return dialed{e, ended(dl.callee(), e)}
}

// callee returns what all dialled calls have in common.
func (dl *dialer) callee() callinfo.Call {
	me := dl.line.Call()
	return callinfo.Call{
		Parent: me.Known, Account: me.Account, Application: me.Application, Direction: "out", From: me.From,
		Payload: intern.Of(callinfo.Payload{Dialect: me.Payload.Get().Dialect, From: me.Payload.Get().From}),
	}
}

func (d dialed) outcome() object {
	o := object{"dial_call_status": statusOf(d.call), "dial_sip_status": d.call.SIPStatus, "dial_call_sid": d.call.Known}
	if d.Cause == "" {
		o["dial_call_status"] = "completed"
	}
	if id := d.call.Response.Get().SIPCallID; id != "" {
		o["dial_sbc_callid"] = id
	}
	return o
}

func (dl *dialer) dial(ctx context.Context, v *verb.Dial) ([]verb.Verb, error) {
	if err := dl.ivr.answerUnless(v.AnswerOnBridge); err != nil {
		return nil, err
	}
	room := control.PairOf(dl.line.Call(), v.Targets[0].String())
	room.Music = v.Music == ""
	result := dl.unmade(store.CauseNoAnswer)
	actor := dl.current().Actor
	if ctx.Err() != nil { // a command has replaced the verb, and that actor is the next verb's
		return nil, nil
	}
	dl.flow.consume(v.ActionHook, result.outcome())
	seat, err := dl.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, err
	}
	if seat.await(ctx, seat.In) {
		result = dl.ring(ctx, v, actor, room, seat)
	} else if ctx.Err() == nil {
		result = dl.unmade(store.CauseError)
	}
	if result.Cause == "" {
		dl.talk(ctx, v, seat, result)
	} else if ctx.Err() == nil {
		dl.line.PassOn(result.ForCaller())
	}
	dl.line.Leave()
	return dl.client.actionHook(ctx, v.ActionHook, result.outcome())
}

// ring calls all targets in parallel, until one is bridged with the caller.
func (dl *dialer) ring(ctx context.Context, v *verb.Dial, actor rights.Actor, room conference.Spec, seat *Seat) dialed {
	ctx, stop := dl.withTimeout(ctx, cmp.Or(v.Timeout.Duration(), defaultRingTimeout))
	defer stop()
	var answered atomic.Bool
	ring := Ring{Room: room, Shown: v.CallerID, Over: ctx.Done(), AnsweredElsewhere: answered.Load, Parallel: len(v.Targets) > 1}
	ring.Actor = actor
	ring.Name, ring.Hooks, ring.Background = v.CallerName, hooksOf(v), dl.transcription.forCallee(dl.calleeTracks(v))
	if v.Music != "" {
		dl.background(func() { dl.dialMusic(ctx, v.Music) })
	}
	results := make(chan dialed, len(v.Targets))
	var callees []rung
	for _, target := range v.Targets {
		callees = append(callees, dl.ringTarget(v, ring, target, results))
	}
	result := dl.unmade(store.CauseError)
	for range v.Targets {
		select {
		case d := <-results:
			if d.Cause == "" {
				answered.Store(true)
				return d
			}
			if result.Cause != store.CauseBusy && (d.Cause != store.CauseError || result.call.Known == "") { // the most informative
				result = d
			}
		case <-seat.Connected: // its result comes by another path
			answered.Store(true)
			return dl.winner(results)
		case <-seat.Out:
			return dl.giveUp(callees)
		case <-ctx.Done():
			return dl.giveUp(callees)
		}
	}
	return result
}

// giveUp reports the end of the calls that still ring, and returns the result of the first. Their own outcomes would come too late if
// the caller's session ends now.
func (dl *dialer) giveUp(callees []rung) dialed {
	result := dl.unmade(store.CauseNoAnswer)
	for _, callee := range callees {
		if c, rang := callee.cancel(callee.id); rang && result.call.Known == "" {
			result.call = c
		}
	}
	return result
}

// winner waits briefly for the result of the call that has been bridged.
func (dl *dialer) winner(results <-chan dialed) dialed {
	for late := dl.config.Clock.After(time.Second / 4); ; {
		select {
		case d := <-results:
			if d.Cause == "" {
				return d
			}
		case <-late:
			return dl.unmade("")
		}
	}
}

func (dl *dialer) ringTarget(v *verb.Dial, r Ring, target verb.Target, results chan<- dialed) rung {
	callee := &outboundCall{notify: dl.client.notifyStatus, view: dl.callee()}
	payload := callee.view.Payload.Get()
	payload.From, payload.To = cmp.Or(v.CallerID, payload.From), target.String()
	callee.view.To, callee.view.Payload = target.String(), intern.Of(payload)
	dl.mu.Lock()
	r.To, r.Trusted, r.Headers = target, dl.app.Trusted, v.Headers.Allowed
	if hook := cmp.Or(target.ConfirmHook, v.ConfirmHook); hook.URL != "" {
		r.Confirm = &State{Parent: callee.view.Parent, Hook: hook, Voice: dl.state.Voice}
	}
	mayChoose := dl.app.MayChoose(target.Trunk)
	dl.mu.Unlock()
	if target.Type == "phone" && target.Trunk != "" && !mayChoose {
		r.To.Trunk = ""
		dl.line.Note("dial", "ignored: target."+TrunkNotAllowed)
	}
	r.Payload, r.Capture, r.Responded = payload, calleeCapture(v, r.Room, callee.view), callee.responded
	r.Watched = dl.client.reaches(dl.current().StatusHook)
	r.OnOutcome = func(call store.CallID, e store.Ending) { results <- dialed{e, callee.conclude(call, e)} }
	id, err := dl.line.Ring(r)
	if err != nil {
		dl.client.reportIfFailed(fmt.Errorf("dial %.64s: %w", target, err))
		r.OnOutcome("", store.Ending{Cause: store.CauseRefused})
	}
	return rung{id, callee}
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
	other := with.call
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

// bridged is the part of talk that resumes after a failover.
func (dl *dialer) bridged(ctx context.Context, v *verb.Dial, seat *Seat, other callinfo.Call, until time.Time, resumed bool) {
	defer func() {
		other.Status = callinfo.Ended
		if !dl.current().consumedVerb().Adopted {
			dl.client.notifyStatus(other)
		}
	}()
	if want := v.Wanted(); want != nil {
		if !resumed { // otherwise it is State.Stream, unless it has ended
			dl.client.reportIfFailed(dl.streams.setBackground(want))
		}
		defer dl.streams.setBackground(nil)
	}
	defer dl.transcription.beside(ctx, dl.transcription.ofDial(verb.CallerChannel))()
	if len(v.Capture.Caller) > 0 && v.DTMFHook.URL != "" {
		var watcher sync.WaitGroup
		defer watcher.Wait()
		watching, stop := context.WithCancel(ctx)
		defer stop()
		watcher.Go(func() { dl.ivr.capture(watching, v.Capture.Caller, v.DTMFHook) })
	}
	dl.conferences.remain(ctx, seat, until)
}
