package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// A dial is a conference of two. The caller goes in first, and the first target that answers takes the other seat.

// dialTime is how long a caller waits for its targets, if the program does not say.
const dialTime = time.Minute

// dialed is what has come of the call to a target.
type dialed struct {
	target verb.Target
	call   store.CallID
	cause  store.ReleaseCause // empty: it is connected
}

// view is the call as the program is told of it.
func (d dialed) view(parent control.Call, status control.Status) control.Call {
	c := control.Call{Known: d.call, Parent: parent.Known, Account: parent.Account, Application: parent.Application, Direction: "out", From: parent.From,
		To: d.target.String(), Status: status, Cause: d.cause}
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

func (s *Session) dial(ctx context.Context, v *verb.Dial) ([]verb.Verb, error) {
	if err := s.answerUnless(v.AnswerOnBridge); err != nil {
		return nil, err
	}
	room := control.PairOf(s.line.Call(), v.Targets[0].String())
	room.Music = v.Music == ""
	result := dialed{cause: store.CauseNoAnswer}
	s.spend(v.ActionHook, result.outcome())
	seat, err := s.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, err
	}
	if s.seated(ctx, seat, seat.In) {
		result = s.ring(ctx, v, room, seat)
	} else if ctx.Err() == nil {
		result.cause = store.CauseError
	}
	if result.cause == "" {
		s.talk(ctx, v, seat, result)
	}
	s.line.Leave()
	return s.conclude(ctx, v.ActionHook, result.outcome())
}

// ring calls all targets, until one is with the caller.
func (s *Session) ring(ctx context.Context, v *verb.Dial, room store.Room, seat *Seat) dialed {
	ctx, stop := s.within(ctx, cmp.Or(v.Timeout.Duration(), dialTime))
	defer stop()
	if v.Music != "" {
		s.beside(func() { s.dialMusic(ctx, v.Music) })
	}
	news := make(chan dialed, len(v.Targets))
	for _, target := range v.Targets {
		s.ringTarget(v, room, target, ctx.Done(), news)
	}
	result := dialed{cause: store.CauseError}
	for range v.Targets {
		select {
		case d := <-news:
			if d.cause == "" {
				return d
			}
			if result.cause != store.CauseBusy && (d.cause != store.CauseError || result.call == "") { // the most that can be told
				result = d
			}
		case <-seat.Connected: // which one it is comes by another way
			return s.winner(news)
		case <-seat.Out:
			return dialed{cause: store.CauseNoAnswer}
		case <-ctx.Done():
			return dialed{cause: store.CauseNoAnswer}
		}
	}
	return result
}

// winner waits a moment for the news of the call that is connected.
func (s *Session) winner(news <-chan dialed) dialed {
	for late := s.config.Clock.After(time.Second / 4); ; {
		select {
		case d := <-news:
			if d.cause == "" {
				return d
			}
		case <-late:
			return dialed{}
		}
	}
}

func (s *Session) ringTarget(v *verb.Dial, room store.Room, target verb.Target, over <-chan struct{}, news chan<- dialed) {
	me := s.line.Call()
	s.mu.Lock()
	r := Ring{Room: room, To: target, Shown: v.CallerID, Trusted: s.app.Trusted, Over: over}
	if hook := cmp.Or(target.ConfirmHook, v.ConfirmHook); hook.URL != "" {
		r.Confirm = &State{Parent: me.Known, Hook: hook, Voice: s.state.Voice}
	}
	s.mu.Unlock()
	r.Told = func(call store.CallID, cause store.ReleaseCause) {
		d := dialed{target, call, cause}
		if news <- d; cause != "" {
			s.Changed(d.view(me, control.Ended))
		}
	}
	call, err := s.line.Ring(r)
	if err != nil {
		s.slipped(fmt.Errorf("dial %.64s: %w", target, err))
		r.Told("", store.CauseRefused)
	} else if call != "" {
		ringing := dialed{target: target, call: call}.view(me, control.Ringing)
		ringing.SIPStatus = 0
		s.Changed(ringing)
	}
}

func (s *Session) dialMusic(ctx context.Context, address string) {
	list := s.playlist()
	defer list.Close()
	music, err := s.file(ctx, list, address)
	if err == nil {
		s.loop(ctx, music)
	} else if ctx.Err() == nil {
		s.slipped(fmt.Errorf("dialMusic: %w", err))
		s.loop(ctx, s.line.Music())
	}
}

// talk is the time in which the two are connected.
func (s *Session) talk(ctx context.Context, v *verb.Dial, seat *Seat, with dialed) {
	other := with.view(s.line.Call(), control.Answered)
	other.AnsweredAt = s.now()
	s.Changed(other)
	defer func() {
		other.Status = control.Ended
		s.Changed(other)
	}()
	var until time.Time
	if v.TimeLimit > 0 {
		until = s.now().Add(v.TimeLimit.Duration())
	}
	s.change(func(st *State) { st.Due, st.Until = &Due{v.ActionHook, with.outcome()}, until })
	if want := v.Wanted(); want != nil {
		s.slipped(s.streamBeside(want))
		defer s.streamBeside(nil)
	}
	if len(v.Capture) > 0 && v.DTMFHook.URL != "" {
		watching, stop := context.WithCancel(ctx)
		watched := make(chan struct{})
		defer func() { stop(); <-watched }()
		go func() {
			defer close(watched)
			s.capture(watching, v.Capture, v.DTMFHook)
		}()
	}
	s.stay(ctx, seat, until)
}

// capture tells a hook when the caller has pressed one of some sequences of keys.
func (s *Session) capture(ctx context.Context, wanted []string, hook verb.Hook) {
	for since, last := s.now(), ""; ; {
		select {
		case k := <-s.keys:
			if k.at.Before(since) {
				continue
			}
			last = last[max(0, len(last)-maxKeys):] + string(k.digit)
			if i := slices.IndexFunc(wanted, func(keys string) bool { return strings.HasSuffix(last, keys) }); i >= 0 {
				last = ""
				s.tell(verbHook, hook, object{"dtmf": wanted[i]})
			}
		case <-ctx.Done():
			return
		}
	}
}

// referTime is how long a telephone has to say what has come of the call that it was asked to make.
const referTime = 30 * time.Second

func (s *Session) refer(ctx context.Context, v *verb.Refer) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	outcome := object{"refer_status": 202}
	s.spend(v.ActionHook, object{"refer_status": 202})
	waiting, cancel := s.within(ctx, referTime)
	defer cancel()
	statuses, over, err := s.line.Refer(waiting, v.To)
	if refused := (*signaling.StatusError)(nil); errors.As(err, &refused) {
		outcome["refer_status"] = refused.Status
	} else if err != nil {
		s.slipped(fmt.Errorf("sip:refer: %w", err))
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
				s.tell(verbHook, v.EventHook, object{"event": "transfer-status", "refer_status": status})
			}
		case <-waiting.Done():
		}
	}
	if err == nil {
		over(status)
	}
	return s.conclude(ctx, v.ActionHook, outcome)
}
