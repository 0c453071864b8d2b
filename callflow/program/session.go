package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/audiostream"
	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/socket"
	"github.com/conclave-voice/conclave/callflow/sounds"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/quota"
	"github.com/conclave-voice/conclave/store"
)

// Config is what the sessions of a node share.
type Config struct {
	// Check says what is wrong with an address that a customer has chosen. Client and Dial refuse to connect to such ones.
	Check  func(url string) error
	Client *http.Client
	Dial   socket.Dialer
	// Connections counts those that Client and Dial have open for each customer. NewConnections makes it; nil: no limit.
	Connections *quota.Pool[store.CustomerID]

	Sounds *sounds.Library
	Audio  *audiostream.Intake
	Board  *control.Board
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// State is what another node needs to go on with a session.
type State struct {
	Source     int       `json:",omitempty"` // how many of the application's have failed
	Hook       verb.Hook `json:",omitzero"`  // where the program is, if not at the application's source
	StatusHook verb.Hook `json:",omitzero"`
	// Parent is the call whose program is asked. When its verbs are done, this call joins that one.
	Parent store.CallID `json:",omitempty"`

	Begun  bool            `json:",omitempty"` // the program has been asked for its first verbs
	Verbs  []verb.Verb     `json:",omitempty"` // that are left, with the one that runs until it is spent
	Due    *Due            `json:",omitempty"` // of the one that is spent
	Until  time.Time       `json:",omitzero"`  // when the call leaves its conference
	Place  *control.Place  `json:",omitempty"`
	Stream *verb.Listen    `json:",omitempty"` // that runs beside the verbs
	Tag    json.RawMessage `json:",omitempty"`
	Voice  verb.Voice      `json:",omitzero"`
	Notify bool            `json:",omitempty"` // the program is told of each verb
}

// Due is what a hook is to be told when a verb is over.
type Due struct {
	Hook verb.Hook
	Data object
}

// Brief is the state without what may be long. A node that goes on with it asks the program for its first verbs again.
func (st State) Brief() State {
	st.Begun, st.Verbs, st.Stream = false, nil, nil
	return st
}

// Session steers one call. Make one with New. Who has made one must End it.
type Session struct {
	config *Config
	line   Line
	ctx    context.Context // done at the end of the call
	end    context.CancelCauseFunc
	tasks  sync.WaitGroup
	keys   chan key
	nudge  chan struct{} // of size 1: a key was pressed
	more   chan struct{} // of size 1: there are verbs
	teller teller

	mu      sync.Mutex // guards what follows
	app     store.Program
	state   State
	peer    peer // nil: there is no program to ask
	flow    flow
	waiter  *waiter            // nil: the caller waits in no queue
	stream  *stream            // nil: none runs
	whisper context.CancelFunc // of the last one
	music   context.CancelFunc // nil: the call is not on hold
}

// errGone: another node goes on with the call.
var errGone = errors.New("another node has the call")

// New makes the session of a call. It takes commands, and does nothing by itself before Start.
func New(c *Config, line Line) *Session {
	s := &Session{config: c, line: line, keys: make(chan key, maxKeys), nudge: make(chan struct{}, 1), more: make(chan struct{}, 1)}
	s.ctx, s.end = context.WithCancelCause(context.Background())
	return s
}

// Start has a program steer the call. app is its application, if it has one. resumed: another node has steered it so far.
// It does not wait.
func (s *Session) Start(app store.Program, st State, resumed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.app, s.state = app, st
	if s.state.StatusHook.URL == "" {
		s.state.StatusHook.URL = app.StatusURL
	}
	s.flow.urgent = func(ctx context.Context) ([]verb.Verb, error) { return s.begin(ctx, resumed) }
	s.startFlow()
}

// spawn does something beside the verbs; false: the call has ended. The lock is held.
func (s *Session) spawn(f func()) bool {
	if s.ctx.Err() != nil {
		return false
	}
	s.tasks.Go(func() {
		if contain.Do("program", s.config.Logger, func() error { f(); return nil }) != nil {
			s.line.End(store.CauseError, 0)
		}
	})
	return true
}

// beside is spawn without the lock.
func (s *Session) beside(f func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.spawn(f)
}

// change changes the state, and has it kept.
func (s *Session) change(f func(*State)) {
	s.mu.Lock()
	f(&s.state)
	s.mu.Unlock()
	s.line.Keep()
}

// State is what another node needs now, and whether there are verbs to go on with at all.
func (s *Session) State() (st State, steers bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state, s.flow.runs
}

func (s *Session) current() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

// End stops the session, for its call has ended, or goes on at another node. It does not wait. Wait, which it returns, tells the
// program of the end, and returns when nothing is left of the session.
func (s *Session) End(elsewhere bool) (wait func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if elsewhere {
		s.end(errGone)
	}
	s.end(ErrEnded)
	return func() {
		s.tasks.Wait()
		if !elsewhere {
			s.Changed(s.line.Call())
		}
		s.teller.finish()
		if p := s.currentPeer(); p != nil {
			p.close(elsewhere)
		}
	}
}

// key is one that the caller has pressed.
type key struct {
	digit byte
	at    time.Time
}

// maxKeys wait for a verb that wants them. Beyond that, the oldest are dropped.
const maxKeys = 64

// Press takes a key of the caller. It does not wait. One goroutine at a time calls it.
func (s *Session) Press(digit byte) {
	if len(s.keys) == maxKeys {
		select {
		case <-s.keys:
		default:
		}
	}
	s.keys <- key{digit, s.now()}
	signal(s.nudge)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stream != nil && s.stream.audio != nil {
		s.stream.audio.Press(digit)
	}
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (s *Session) now() time.Time { return s.config.Clock.Now() }

// errTime: the time of a context that within has made is over.
var errTime = errors.New("the time is over")

// within is a context that is done after a time by the node's clock; 0: it has no limit of its own.
func (s *Session) within(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if d == 0 {
		return ctx, func() { cancel(nil) }
	}
	timer := s.config.Clock.AfterFunc(d, func() { cancel(errTime) })
	return ctx, func() { timer.Stop(); cancel(nil) }
}

// until is within for an instant; zero: no limit.
func (s *Session) until(ctx context.Context, t time.Time) (context.Context, context.CancelFunc) {
	if t.IsZero() {
		return s.within(ctx, 0)
	}
	return s.within(ctx, max(t.Sub(s.now()), 1))
}

func (s *Session) sleep(ctx context.Context, d time.Duration) {
	ctx, cancel := s.within(ctx, max(d, 1))
	defer cancel()
	<-ctx.Done()
}

func notNow(format string, args ...any) error {
	return fmt.Errorf("%w: %s", control.ErrNotNow, fmt.Sprintf(format, args...))
}
