package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

const (
	// idleTime is how long a program with a WebSocket may leave its caller without verbs.
	idleTime = 10 * time.Second
	// More than maxSteps within stepsTime are a loop.
	maxSteps  = 300
	stepsTime = 10 * time.Second
)

// step is a verb, or something that takes its turn like one. The verbs that it gives take the place of those that are left.
type step func(ctx context.Context) ([]verb.Verb, error)

// flow is the state of the goroutine that performs verbs. The session's lock guards it.
type flow struct {
	runs      bool
	urgent    step                    // comes before the next verb
	interrupt context.CancelCauseFunc // ends the step that runs; nil: none does
	unspent   bool                    // that is the first of the verbs
}

// errReplaced: a command has ended the verb.
var errReplaced = errors.New("a command has replaced the verb")

// slip is a verb that could not be performed. The call goes on with the next one.
type slip struct{ error }

// startFlow has verbs performed. The lock is held.
func (s *Session) startFlow() {
	if signal(s.more); !s.flow.runs {
		s.flow.runs = true
		s.spawn(s.run)
	}
}

func (s *Session) run() {
	steps, since := 0, s.now()
	for s.ctx.Err() == nil {
		ctx, do := s.next()
		if do == nil {
			if !s.idle() {
				return
			}
			continue
		}
		if steps++; s.now().Sub(since) > stepsTime {
			steps, since = 0, s.now()
		}
		next, err := do(ctx)
		if err == nil && steps > maxSteps {
			steps, err = 0, fmt.Errorf("more than %d verbs within %v: the program goes round in circles", maxSteps, stepsTime)
		}
		if errors.Is(err, ErrEnded) {
			return
		}
		if s.done(ctx, next) && err != nil {
			s.failed(err)
		}
	}
}

// next is what there is to do; nil: nothing.
func (s *Session) next() (ctx context.Context, do step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.more:
	default:
	}
	if do, s.flow.urgent = s.flow.urgent, nil; do == nil {
		if len(s.state.Verbs) == 0 {
			return nil, nil
		}
		v := s.state.Verbs[0]
		s.flow.unspent, do = true, func(ctx context.Context) ([]verb.Verb, error) { return s.perform(ctx, v) }
	}
	ctx, s.flow.interrupt = context.WithCancelCause(s.ctx)
	return ctx, do
}

// done notes that a step is over. It is false if a command has ended it, or the end of the call has.
func (s *Session) done(ctx context.Context, next []verb.Verb) (itself bool) {
	s.change(func(st *State) {
		if itself = ctx.Err() == nil; itself {
			if s.drop(); len(next) > 0 {
				st.Verbs = next
			}
		}
		s.flow.interrupt(nil)
		s.flow.interrupt, st.Due, st.Until = nil, nil, time.Time{}
	})
	return itself
}

// drop takes the verb that runs off the list. The lock is held.
func (s *Session) drop() {
	if s.flow.unspent {
		s.flow.unspent, s.state.Verbs = false, s.state.Verbs[1:]
	}
}

// spend has the verb that runs not run again at another node. That asks a hook instead, and tells it data.
func (s *Session) spend(hook verb.Hook, data object) {
	s.change(func(st *State) {
		s.drop()
		st.Due = &Due{hook, data}
	})
}

// replace ends the verb that runs, and has a step come next. verbs take the place of those that are left, unless they are nil.
func (s *Session) replace(first step, verbs []verb.Verb) {
	s.change(func(st *State) {
		if s.drop(); verbs != nil {
			st.Verbs = verbs
		}
		if s.flow.urgent = first; s.flow.interrupt != nil {
			s.flow.interrupt(errReplaced)
		}
		st.Begun = true
		s.startFlow()
	})
}

// extend has verbs come after those that are left.
func (s *Session) extend(verbs []verb.Verb) (err error) {
	s.change(func(st *State) {
		if len(st.Verbs)+len(verbs) > verb.MaxVerbs {
			err = notNow("more than %d verbs would wait", verb.MaxVerbs)
			return
		}
		st.Verbs, st.Begun = slices.Concat(st.Verbs, verbs), true
		s.startFlow()
	})
	return err
}

// idle is when the verbs are used up. It says whether more have come.
func (s *Session) idle() bool {
	if _, listens := s.currentPeer().(*socketPeer); listens && s.awaitVerbs(s.ctx) {
		return true
	}
	s.mu.Lock()
	more := s.flow.urgent != nil || len(s.state.Verbs) > 0
	joins := s.state.Parent != ""
	if s.flow.runs = more; !more && joins {
		s.state, s.peer = State{}, nil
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

func (s *Session) awaitVerbs(ctx context.Context) bool {
	ctx, cancel := s.within(ctx, idleTime)
	defer cancel()
	select {
	case <-s.more:
		return true
	case <-ctx.Done():
		return false
	}
}

// failed tells of a mistake. After one that the call cannot go on with, the application's next source is asked, or the caller is told.
func (s *Session) failed(err error) {
	if s.mistake(err); errors.As(err, new(slip)) {
		return
	}
	s.mu.Lock()
	s.state.Source++
	s.state.Hook, s.state.Begun, s.state.Verbs = verb.Hook{}, false, nil
	another := s.state.Source < len(s.sources())
	if another && s.flow.urgent == nil {
		s.flow.urgent = func(ctx context.Context) ([]verb.Verb, error) { return s.begin(ctx, false) }
	}
	s.mu.Unlock()
	if !another {
		s.line.End(store.CauseProgramFailed, 0)
		<-s.ctx.Done()
	}
}

// begin connects to the program, and asks for its first verbs, or goes on where another node was.
func (s *Session) begin(ctx context.Context, resumed bool) ([]verb.Verb, error) {
	st := s.current()
	if err := s.connect(st.Hook, resumed && (st.Begun || st.Due != nil)); err != nil {
		return nil, err
	}
	if resumed {
		if next, err := s.resume(ctx, st); err != nil || len(next) > 0 || st.Begun {
			return next, err
		}
	}
	if s.change(func(st *State) { st.Begun = true }); len(st.Verbs) > 0 {
		return nil, nil
	}
	kind := sessionNew
	if st.Parent != "" {
		kind = dialConfirm
	}
	verbs, err := s.ask(ctx, kind, st.Hook, s.introduction())
	if s.Changed(s.line.Call()); err != nil || len(verbs) > 0 || st.Parent != "" {
		return verbs, err
	}
	if _, listens := s.currentPeer().(*socketPeer); listens && s.awaitVerbs(ctx) {
		return nil, nil
	}
	return nil, errors.New("the program has answered a new call with no verbs")
}

// resume ends what the verb was doing that another node has spent.
func (s *Session) resume(ctx context.Context, st State) ([]verb.Verb, error) {
	if st.Stream != nil {
		s.slipped(s.streamBeside(st.Stream))
	}
	if seat := s.line.Seat(); seat != nil {
		if st.Place != nil {
			s.slipped(s.line.Stand(st.Place, ""))
		}
		s.stay(ctx, seat, st.Until)
	}
	if st.Due == nil {
		return nil, nil
	}
	s.stand(nil, "")
	return s.conclude(ctx, st.Due.Hook, st.Due.Data)
}

// perform performs a verb.
func (s *Session) perform(ctx context.Context, v verb.Verb) ([]verb.Verb, error) {
	if st := s.current(); st.Parent != "" {
		if err := verb.Only([]verb.Verb{v}, "before a called person is connected", "say", "play", "pause", "gather", "dtmf", "tag", "redirect", "hangup"); err != nil {
			return nil, err
		}
	} else if st.Notify {
		s.tell(verbStatus, verb.Hook{}, object{"event": "starting", "name": v.Name, "id": v.ID})
		defer s.tell(verbStatus, verb.Hook{}, object{"event": "finished", "name": v.Name, "id": v.ID})
	}
	if len(v.Ignored) > 0 {
		s.line.Note(v.Name, "ignored: "+strings.Join(v.Ignored, ", "))
	} else {
		s.line.Note(v.Name, "")
	}
	switch does := v.Does.(type) {
	case *verb.Answer:
		return nil, s.line.Answer()
	case *verb.Say:
		return nil, s.say(ctx, does)
	case *verb.Play:
		return s.play(ctx, does)
	case *verb.Gather:
		return s.gather(ctx, does)
	case *verb.Pause:
		s.sleep(ctx, does.Length.Duration())
	case *verb.DTMF:
		return nil, s.press(ctx, does.Keys)
	case *verb.Dial:
		return s.dial(ctx, does)
	case *verb.Refer:
		return s.refer(ctx, does)
	case *verb.Conference:
		return s.conference(ctx, does)
	case *verb.Enqueue:
		return s.enqueue(ctx, does)
	case *verb.Dequeue:
		return s.dequeue(ctx, does)
	case *verb.Listen:
		return s.listen(ctx, does)
	case *verb.VoiceMail:
		return s.voiceMail(ctx, does)
	case *verb.Redirect:
		return s.redirect(ctx, does.ActionHook, does.StatusHook)
	case *verb.Config:
		return nil, s.configure(does)
	case *verb.Tag:
		s.change(func(st *State) { st.Tag = does.Data })
	case *verb.Hangup:
		return nil, s.hangUp(0)
	case *verb.Decline:
		return nil, s.hangUp(does.Status)
	default:
		return nil, slip{fmt.Errorf("%s: it is for a caller who waits; give it in a waitHook", v.Name)}
	}
	return nil, nil
}

func (s *Session) hangUp(status int) error {
	s.line.End(store.CauseProgram, status)
	return ErrEnded
}

// redirect has a hook say how the call goes on. If that is a whole URL, the program is there from now on.
func (s *Session) redirect(ctx context.Context, to, status verb.Hook) ([]verb.Verb, error) {
	if status.URL != "" {
		s.change(func(st *State) { st.StatusHook = status })
	}
	if isWhole(to.URL) && s.current().Parent == "" {
		if err := s.connect(to, false); err != nil {
			return nil, err
		}
	}
	verbs, err := s.ask(ctx, sessionRedirect, to, s.introduction())
	if err == nil && len(verbs) == 0 {
		s.change(func(st *State) {
			if ctx.Err() == nil {
				s.flow.unspent, st.Verbs = false, nil
			}
		})
	}
	return verbs, err
}

func (s *Session) configure(c *verb.Config) error {
	s.change(func(st *State) {
		if c.Voice != nil {
			st.Voice = *c.Voice
		}
		if c.Notify != nil {
			st.Notify = *c.Notify
		}
	})
	if c.Record != nil {
		s.slipped(s.line.Record(c.Record.On()))
	}
	if want := c.Wanted(); want != nil {
		s.slipped(s.streamBeside(want))
	}
	return nil
}

// slipped tells of what has gone wrong, if anything has, and the call is still there.
func (s *Session) slipped(err error) {
	if err != nil && !errors.Is(err, ErrEnded) && s.ctx.Err() == nil {
		s.mistake(err)
	}
}
