package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// verbError is the failure of one verb. The call continues with the next.
type verbError struct{ error }

func (s *Session) run() {
	steps, since := 0, s.now()
	for s.ctx.Err() == nil {
		ctx, do := s.flow.next()
		if do == nil {
			if !s.idle() {
				return
			}
			continue
		}
		steps++
		if s.now().Sub(since) > stepsWindow {
			steps, since = 0, s.now()
		}
		next, err := do(ctx)
		if err == nil && steps > maxSteps {
			steps, err = 0, fmt.Errorf("more than %d verbs within %v: the application is in a loop", maxSteps, stepsWindow)
		}
		if errors.Is(err, ErrEnded) {
			return
		}
		if s.flow.done(ctx, next) && err != nil {
			s.failed(err)
		}
	}
}

// idle handles the end of the verbs, and reports whether more have come.
func (s *Session) idle() bool {
	if _, listens := s.client.currentPeer().(*socketPeer); listens && s.flow.awaitVerbs(s.ctx) {
		return true
	}
	s.mu.Lock()
	more := s.flow.urgent != nil || len(s.state.Verbs) > 0
	joins := s.state.Parent != ""
	s.flow.runs = more
	if !more && joins {
		s.state, s.client.peer = State{}, nil
	}
	s.mu.Unlock()
	switch {
	case more:
	case joins:
		s.line.Join()
	default:
		s.line.End(store.CauseProgram, 0)
	}
	return more
}

// failed reports an error. Unless it is a verbError, the session falls back to the application's next source, or ends the call.
func (s *Session) failed(err error) {
	s.client.report(err)
	if errors.As(err, new(verbError)) {
		return
	}
	s.mu.Lock()
	s.state.Source++
	s.state.Hook, s.state.Begun, s.state.Verbs = verb.Hook{}, false, nil
	another := s.state.Source < len(s.client.sources())
	if another && s.flow.urgent == nil {
		s.flow.urgent = func(ctx context.Context) ([]verb.Verb, error) { return s.begin(ctx, false) }
	}
	s.mu.Unlock()
	if !another {
		s.line.End(store.CauseProgramFailed, 0)
		<-s.ctx.Done()
	}
}

// begin connects to the application, and requests its first verbs or resumes after a failover.
func (s *Session) begin(ctx context.Context, resumed bool) ([]verb.Verb, error) {
	st := s.current()
	if err := s.client.connect(st.Hook, resumed && (st.Begun || st.Due != nil)); err != nil {
		return nil, err
	}
	if resumed {
		if next, err := s.resume(ctx, st); err != nil || len(next) > 0 || st.Begun {
			return next, err
		}
	}
	s.change(func(st *State) { st.Begun = true })
	if len(st.Verbs) > 0 {
		return nil, nil
	}
	kind := sessionNew
	if st.Parent != "" {
		kind = dialConfirm
	}
	verbs, err := s.client.request(ctx, kind, st.Hook, s.client.sessionInfo())
	s.client.notifyStatus(s.line.Call())
	if err != nil || len(verbs) > 0 || st.Parent != "" {
		return verbs, err
	}
	if _, listens := s.client.currentPeer().(*socketPeer); listens && s.flow.awaitVerbs(ctx) {
		return nil, nil
	}
	return nil, errors.New("the application has answered a new call with no verbs")
}

// perform performs a verb.
func (s *Session) perform(ctx context.Context, v verb.Verb) ([]verb.Verb, error) {
	if st := s.current(); st.Parent != "" {
		allowed := []string{"say", "play", "pause", "gather", "dtmf", "tag", "redirect", "hangup"}
		if err := verb.Only([]verb.Verb{v}, "in a confirmHook", allowed...); err != nil {
			return nil, err
		}
	} else if st.Notify {
		s.client.notify(verbStatus, verb.Hook{}, object{"event": "starting", "verb": v.Name, "name": v.Name, "id": v.ID})
		defer s.client.notify(verbStatus, verb.Hook{}, object{"event": "finished", "verb": v.Name, "name": v.Name, "id": v.ID})
	}
	if s.config.Recognizer.Check() == nil {
		var err error
		if v, err = v.WithSpeech(); err != nil {
			return nil, verbError{err}
		}
	} else if err := verb.RefuseSpeech([]verb.Verb{v}); err != nil { // after a failover from a node with a recognizer
		return nil, err
	}
	NoteIgnored(s.line.Note, v.Name, v.Ignored)
	ctx = context.WithValue(ctx, verbID{}, v.ID)
	switch does := v.Does.(type) {
	case *verb.Answer:
		return nil, s.line.Answer()
	case *verb.Say:
		return nil, s.ivr.say(ctx, does)
	case *verb.Play:
		return s.ivr.play(ctx, does)
	case *verb.Gather:
		return s.ivr.gather(ctx, does, nil)
	case *verb.SpeechGather:
		return s.ivr.gather(ctx, &does.Gather, does)
	case *verb.Transcribe:
		return s.transcription.transcribe(ctx, does)
	case *verb.Pause:
		s.sleep(ctx, does.Length.Duration())
	case *verb.DTMF:
		return nil, s.ivr.sendDTMF(ctx, does.Keys)
	case *verb.Dial:
		return s.dialer.dial(ctx, does)
	case *verb.SpeechDial:
		return s.dialer.dial(ctx, &does.Dial)
	case *verb.Refer:
		return s.dialer.refer(ctx, does)
	case *verb.Conference:
		return s.conferences.conference(ctx, does)
	case *verb.Enqueue:
		return s.queues.enqueue(ctx, does)
	case *verb.Dequeue:
		return s.queues.dequeue(ctx, does)
	case *verb.Listen:
		return s.streams.listen(ctx, does)
	case *verb.SpeechListen:
		defer s.transcription.beside(ctx, does.Transcribe)()
		return s.streams.listen(ctx, &does.Listen)
	case *verb.VoiceMail:
		return s.voiceMail.record(ctx, does)
	case *verb.Redirect:
		return s.redirect(ctx, does.ActionHook, does.StatusHook)
	case *verb.Alert:
		s.alert(does)
	case *verb.Request:
		return s.sipRequest(ctx, does)
	case *verb.Dub:
		return nil, s.dubs.dub(*does)
	case *verb.Config:
		s.configure(does)
	case *verb.SpeechConfig:
		s.transcription.configure(does)
		s.configure(&does.Config)
	case *verb.Tag:
		s.change(func(st *State) { st.Tag = does.Data })
	case *verb.Hangup:
		return nil, s.hangUp(ctx, Farewell{Headers: does.Headers.Allowed})
	case *verb.Decline:
		return nil, s.hangUp(ctx, Farewell{does.Status, does.Phrase(), does.Target, does.Headers.Allowed})
	default:
		return nil, verbError{fmt.Errorf("%s: it is allowed only in a waitHook", v.Name)}
	}
	return nil, nil
}

// maxDetail is the length at which the trace cuts a step's detail off.
const maxDetail = 100

// NoteIgnored traces a step with its ignored properties, as often as those need.
func NoteIgnored(note func(step, detail string), step string, ignored []string) {
	detail := ""
	for _, name := range ignored {
		if detail != "" && len(detail)+len(", "+name) > maxDetail {
			note(step, detail)
			detail = ""
		}
		if detail == "" {
			detail = "ignored: " + name
		} else {
			detail += ", " + name
		}
	}
	note(step, detail)
}

func (s *Session) hangUp(ctx context.Context, f Farewell) error {
	err := s.line.Decline(f)
	if instead, is := errors.AsType[dialplan.DialInstead](err); is {
		if _, err = s.dialer.handOver(ctx, dialTarget(instead.Target), func() {}); err == nil {
			s.line.End(store.CauseProgram, 0)
		}
		return cmp.Or(err, ErrEnded)
	}
	if err != nil && !errors.Is(err, ErrEnded) {
		return verbError{fmt.Errorf("sip:decline: %w", err)}
	}
	return ErrEnded
}

// redirect requests the next verbs from a hook. An absolute URL becomes the application's base URL.
func (s *Session) redirect(ctx context.Context, to, status verb.Hook) ([]verb.Verb, error) {
	if status.URL != "" {
		s.change(func(st *State) { st.StatusHook = status })
	}
	if isAbsolute(to.URL) && s.current().Parent == "" {
		if err := s.client.connect(to, false); err != nil {
			return nil, err
		}
	}
	verbs, err := s.client.request(ctx, sessionRedirect, to, s.client.sessionInfo())
	if err == nil && len(verbs) == 0 {
		s.change(func(st *State) {
			if ctx.Err() == nil {
				s.flow.listed, st.Verbs = false, nil
			}
		})
	}
	return verbs, err
}

func (s *Session) configure(c *verb.Config) {
	s.change(func(st *State) {
		if c.Voice != nil {
			st.Voice = *c.Voice
		}
		if c.Refer != nil {
			st.Refer = *c.Refer
		}
		if c.Notify != nil {
			st.Notify = *c.Notify
		}
	})
	if c.Record != nil {
		s.client.reportIfFailed(s.line.Record(c.Record.On()))
	}
	if want := c.Wanted(); want != nil {
		s.client.reportIfFailed(s.streams.setBackground(want))
	}
}
