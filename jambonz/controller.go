package jambonz

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/control"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// answerTimeout is how long a customer application may leave a call unanswered. Nobody pays for that time.
	answerTimeout = 2 * time.Minute
	// MaxEarlyDigits and earlyDigitTime limit the DTMF before the answer to a choice or a PIN. Anything more answers the call, so
	// that early media is no free channel. The time counts from the INVITE.
	MaxEarlyDigits = 32
	earlyDigitTime = 30 * time.Second
	// savedKeys idempotency keys of commands survive a failover.
	savedKeys = 8
	// maxNotes steps of its verbs are in a call's trace, and maxErrors of its application's errors in the trace and the events.
	maxNotes, maxErrors = 300, 50
)

// controller is the call.Part that holds a call's call-control state. The call's turn owns its fields.
type controller struct {
	call.NopPart
	app     *Application
	call    *call.Call
	member  *member.Member
	session *interp.Session
	program store.Program
	state   interp.AppState
	started bool // the session has been given state.Program
	// interrupted is set if the call was ringing at a lost node.
	interrupted bool

	notes       int
	errors      atomic.Int64 // counted by any goroutine
	earlyDigits int
	playing     map[int]chan struct{} // by tag; closed when the sound is over
	overlays    map[int]chan struct{} // likewise
	referred    *transfer.Offered     // the latest REFER that a referHook has got

	seat      *interp.Seat     // of the verb that waits for the conference to end
	opened    *conference.Spec // the conference that its two-party call is about to become
	recording bool             // has been requested in this conference
	awaited   []awaitedState
	place     *queueing.Place // in a queue
}

// verbs is the call.App of a call whose verbs decide where it goes. The controller handles its events.
type verbs struct {
	call.NopPart
	controller *controller
}

func (v verbs) Start() {
	if ctl := v.controller; ctl.state.Program == nil { // it failed over after its last verb
		ctl.call.Release(store.CauseProgram)
	} else {
		ctl.start(false)
	}
}

// controllerOf returns the call's controller, and attaches one if it has none.
func (a *Application) controllerOf(c *call.Call) *controller {
	ctl, found := call.Find[*controller](c)
	if !found {
		ctl = &controller{app: a, call: c, member: member.Of(c), playing: map[int]chan struct{}{}, overlays: map[int]chan struct{}{}}
		ctl.session = interp.New(&a.config.Sessions, controlledCall{ctl})
		ctl.session.SetConfidential(ctl.member.Identity.Confidential())
		c.Attach(ctl)
	}
	return ctl
}

// load takes the state from another node, or from the originator of the call.
func (ctl *controller) load(state interp.AppState) {
	ctl.member.Options.Audible = state.Application != "" || state.Parent != "" || state.Program != nil ||
		state.Background != nil || state.Held
	ctl.state, ctl.member.Options.Held, ctl.call.Party.Ordered = state, state.Held, state.Ordered
	if state.Program != nil {
		ctl.call.Switch(verbs{controller: ctl})
	}
	ctl.state.Ignored = nil
	if len(state.Ignored) > 0 {
		interp.NoteIgnored(ctl.note, "request", state.Ignored)
	}
}

// Due returns the end of the call's time limit, if it has one.
func (ctl *controller) Due() time.Time {
	if ctl.state.TimeLimit == 0 || !ctl.call.Answered() {
		return time.Time{}
	}
	return ctl.call.AnsweredAt().Add(ctl.state.TimeLimit)
}

// start runs the verbs, unless they run already. resumed is set after a failover.
func (ctl *controller) start(resumed bool) {
	c, state := ctl.call, &ctl.state
	if ctl.started {
		return
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if c.Charge.Stay == nil {
		if err := c.Charge.AuthorizeInbound(ctx, answerTimeout); err != nil {
			ctl.member.Refuse("authorize", err)
			return
		}
	}
	confirms := state.Program.Parent != "" // the verbs only screen a callee for another call
	var err error
	switch {
	case confirms || ctl.program.ID != "":
	case state.Application != "":
		ctl.program, err = ctl.app.config.Catalogue.Application(ctx, store.Scope{}, string(state.Application))
	case state.Program.Hook.URL+state.Program.StatusHook.URL != "":
		var oldest store.Program
		oldest, err = ctl.app.oldestApplication(ctx, c.Payer.Account)
		ctl.program.Secret = oldest.Secret
	}
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		c.Log().Error("loading the call's application failed", "error", err)
		c.Release(store.CauseError, prompt.ServiceError)
		return
	}
	c.Audio.Fetch(c.Payer.Customer)
	if !confirms {
		c.Emit(call.Delivered{})
	}
	if resumed {
		ctl.setPlace(state.Program.Place)
	}
	if state.Meets && ctl.member.HasJoined() {
		ctl.seat, ctl.member.Options.Returns = interp.NewSeat(), true
	}
	ctl.started, ctl.member.Options.Audible = true, true
	ctl.session.Start(ctl.program, *state.Program, resumed)
	c.Failover.Save()
}

// startBackground starts the stream and the tracks of a call without verbs, once.
func (ctl *controller) startBackground() {
	if st := ctl.state.Background; st != nil {
		ctl.state.Background = nil
		ctl.session.StartBackground(*st)
	}
}

func (ctl *controller) snapshot() *interp.AppState {
	s := ctl.state
	s.Meets, s.Held = ctl.seat != nil, ctl.member.Options.Held
	state, running := ctl.session.State()
	s.Auth = verb.Auth{}
	if running {
		s.Program = &state
	} else if ctl.started {
		s.Program = nil
	}
	if background := state.Background(); !running && background != nil {
		s.Background = background
	}
	return &s
}

func (ctl *controller) Save() any { return Saved{AppState: ctl.snapshot()} }

// SaveCompact leaves the verbs out. The next node asks the customer application for them again.
func (ctl *controller) SaveCompact() any {
	s := ctl.snapshot()
	s.Background = nil
	if s.Program != nil {
		s.Program = new(s.Program.Brief())
	}
	return Saved{AppState: s}
}

func (ctl *controller) Describe(v *callinfo.Call) {
	s := &ctl.state
	v.Payload, v.Response, v.Stream = intern.Of(s.Payload), intern.Of(s.Response), ctl.session.StreamHost()
	v.Known, v.Parent, v.Application, v.Tag = cmp.Or(s.Known, v.ID), s.Parent, s.Application, s.Member
	if ctl.waits() {
		v.Queue = ctl.place.Queue
	}
}

func (ctl *controller) Handle(e call.Event) (consumed bool) {
	c := ctl.call
	switch e := e.(type) {
	case call.DTMF:
		return ctl.press(e.Digit)
	case call.Played:
		ctl.played(e.Tag)
	case call.Tick:
		if !c.Answered() && e.Now.Sub(c.Row.StartedAt) > answerTimeout {
			c.Release(store.CauseNoAnswer)
		} else if limit := ctl.Due(); !limit.IsZero() && !e.Now.Before(limit) {
			ctl.note("timeLimit", ctl.state.TimeLimit.String())
			c.Release(store.CauseProgram)
		}
	case call.Responded:
		ctl.responded(e.Response)
	case call.Answered:
		ctl.session.Changed(e.View)
	case call.Resumed:
		ctl.app.recall(ctl.state.Keys, cmp.Or(ctl.state.Known, c.Row.ID))
		ctl.session.Held(ctl.member.Options.Held)
		if ctl.state.Program != nil {
			ctl.start(true)
		} else {
			ctl.startBackground()
		}
	case member.Joined:
		if ctl.seat != nil {
			closeIf(true, ctl.seat.In)
		}
	case member.Changed:
		ctl.session.SetConfidential(ctl.member.Identity.Confidential())
		ctl.changed(e.State)
		if e.State.Connected {
			ctl.startBackground()
		}
		ctl.session.PeerHolds(e.State.PeerHolds, ctl.state.Hooks)
	case *transfer.Offered:
		return ctl.refer(e)
	case call.Releasing:
		ctl.finishRefer()
	case member.Detached:
		ctl.hush()
	case member.Reset:
		ctl.session.SetConfidential(ctl.member.Identity.Confidential())
		ctl.opened, ctl.recording, ctl.state.Hooks = nil, false, interp.DialHooks{}
		ctl.session.PeerHolds(false, ctl.state.Hooks)
	case member.Left:
		ctl.left(e.Cause)
	case call.Closing:
		ctl.leaveQueue()
	case call.Interrupted:
		ctl.interrupted = true
	case call.Closed:
		if ctl.interrupted {
			ctl.reportInterrupted()
		}
		wait := ctl.session.End(c.Failover.Gone())
		c.Node.Tasks.Go("program", wait)
	}
	return false
}

// reportInterrupted tells the customer application that a call has failed whose verbs ran at a lost node. Of a call to several
// phones, only the one with the id that the application knows is reported.
func (ctl *controller) reportInterrupted() {
	a, state, ended := ctl.app, ctl.state, *ctl.call.Live()
	if state.Program == nil || state.Program.Parent != "" || ended.Known != ended.ID {
		return
	}
	a.node.Tasks.Notify(func(ctx context.Context) {
		var app store.Program
		if state.Application != "" {
			app, _ = a.config.Catalogue.Application(ctx, store.Scope{}, string(state.Application)) // else only the call's own hook is known
		}
		interp.ReportUnanswered(&a.config.Sessions, app, *state.Program, ended)
	})
}

// press passes a digit to the verbs. A stored room or a two-party call gets it as well.
func (ctl *controller) press(digit byte) (consumed bool) {
	c := ctl.call
	if ctl.state.Program != nil && c.Active() && !c.Answered() {
		ctl.earlyDigits++
		if !isFree(ctl.earlyDigits, c.Now().Sub(c.Row.StartedAt)) && !c.Answer() {
			return true
		}
	}
	if ctl.member.Identity.Confidential() { // it may be a PIN
		return false
	}
	ctl.session.Press(digit)
	if ctl.state.Capture != nil {
		ctl.session.CaptureDigit(ctl.state.Capture, digit)
	}
	return ctl.member.Policy().AppControlled && !ctl.member.Joined()
}

// isFree reports whether the nth digit, so long after the INVITE, leaves a call unanswered.
func isFree(nth int, after time.Duration) bool {
	return nth <= MaxEarlyDigits && after <= earlyDigitTime || fault.Planted(fault.EarlyMediaFree)
}

func (ctl *controller) played(tag int) {
	for _, sounds := range []map[int]chan struct{}{ctl.playing, ctl.overlays} {
		if over := sounds[tag]; over != nil {
			delete(sounds, tag)
			close(over)
		}
	}
}

// hush ends all sounds that the verbs wait for.
func (ctl *controller) hush() {
	if len(ctl.playing) > 0 {
		ctl.call.Audio.Stop()
	}
	for tag := range ctl.playing {
		ctl.played(tag)
	}
}

func (ctl *controller) remember(key control.Key) {
	if keys := ctl.state.Keys; ctl.call.Active() {
		ctl.state.Keys = append(keys[max(0, len(keys)-savedKeys+1):], key)
		ctl.call.Failover.Save()
	}
}

func (ctl *controller) note(step, detail string) {
	ctl.notes++
	switch {
	case ctl.notes < maxNotes:
		ctl.call.Step(step, call.OK, call.Readable(detail))
	case ctl.notes == maxNotes:
		ctl.call.Step("program", call.OK, "further steps are not traced")
	}
}

func closeIf(condition bool, c chan struct{}) {
	if condition && !pacing.IsClosed(c) {
		close(c)
	}
}
