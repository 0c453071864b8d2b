package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Config is shared by all sessions of a node.
type Config struct {
	// Check returns an error for a URL that customers may not use. Client and Dial refuse to connect to such URLs.
	Check  func(url string) error
	Client *http.Client
	Dial   socket.Dialer
	// Connections counts each customer's open connections of Client and Dial. Create it with NewConnections; nil means no limit.
	Connections *quota.Pool[store.CustomerID]
	// Clients reaches the applications whose URL is store.ClientURL.
	Clients *tunnel.Hub

	Sounds *sounds.Library
	Audio  *audiostream.Intake
	// Recognizer may be nil.
	Recognizer *recognizer.Service

	// Deposit puts a narrowband message into the mailbox of a user of the call's customer.
	Deposit func(ctx context.Context, of callinfo.Call, user string, said []int16) error

	// Revoked reports whether the API token with a hash has been removed. It may be nil.
	Revoked func(ctx context.Context, hash string) bool

	Board  *control.Board
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// State is what another node needs to continue a session after a failover. It is replicated as JSON.
type State struct {
	Source     int       `json:"Source,omitempty"` // how many of the application's sources have failed
	Hook       verb.Hook `json:"Hook,omitzero"`    // the application's URL after a redirect
	StatusHook verb.Hook `json:"StatusHook,omitzero"`
	WaitHook   verb.Hook `json:"WaitHook,omitzero"` // while a command holds the call
	// Parent is the call whose application is asked. When its verbs are done, this call joins that one.
	Parent store.CallID `json:"Parent,omitempty"`

	// Actor has asked for the first of Verbs, if that is an employee's dial. All other verbs are the application's.
	Actor rights.Actor `json:"Actor,omitzero"`

	Begun    bool            `json:"Begun,omitempty"`    // the first verbs have been requested
	Adulting bool            `json:"Adulting,omitempty"` // a former callee whose application does not know it as a call of its own yet
	Verbs    []verb.Verb     `json:"Verbs,omitempty"`    // remaining, with the running one unless it is consumed
	Due      *Due            `json:"Due,omitempty"`      // of the consumed verb
	Consumed *Consumed       `json:"Consumed,omitempty"`
	Paused   bool            `json:"Paused,omitempty"` // the call's audio stream
	Until    time.Time       `json:"Until,omitzero"`   // when the call leaves its conference
	Place    *queueing.Place `json:"Place,omitempty"`
	Stream   *verb.Listen    `json:"Stream,omitempty"` // that runs beside the verbs
	Token    string          `json:"Token,omitempty"`  // as in control.Command: of the last one that has brought verbs or a stream
	Tracks   []verb.Dub      `json:"Tracks,omitempty"` // the sounds that loop; only Session.State fills it in
	Refer    verb.Hook       `json:"Refer,omitzero"`   // the referHook of config
	Tag      json.RawMessage `json:"Tag,omitempty"`
	Voice    verb.Voice      `json:"Voice,omitzero"`
	Notify   bool            `json:"Notify,omitempty"` // the application is notified of each verb

	Transcribe     *verb.Transcribe `json:"Transcribe,omitempty"`     // that runs beside the verbs
	ForParent      *verb.Transcribe `json:"ForParent,omitempty"`      // of the dial that has made this call
	SpeechLanguage string           `json:"SpeechLanguage,omitempty"` // the default of the recognizer
}

// Due is the action hook to call, with its data, when a consumed verb ends.
type Due struct {
	Hook verb.Hook `json:"Hook"`
	Data object    `json:"Data"`
}

// Brief returns the state without its large fields. A node that resumes from it requests the application's first verbs again.
func (st State) Brief() State {
	st.Begun, st.Verbs, st.Stream, st.Consumed, st.Tracks, st.Transcribe = false, nil, nil, nil, nil, nil
	st.Actor = rights.Actor{}
	return st
}

// Session runs the customer application of one call. Create it with New, and always call End.
type Session struct {
	*core
	client *client
	flow   *flow

	// Each of these implements a group of verbs.
	ivr           *ivr
	streams       *streams
	conferences   *conferences
	dialer        *dialer
	queues        *queues
	voiceMail     *voiceMail
	dubs          *dubs
	transcription *transcription
	bridgeHooks   *bridgeHooks

	captured recentDigits // see CaptureDigit
	requests atomic.Int32 // see commandedRequest

	// Guarded by core.mu.
	whisper context.CancelFunc // stops the latest whisper
	music   context.CancelFunc // stops the music on hold; nil if the call is not on hold
}

// errFailover ends a session whose call continues at another node.
var errFailover = errors.New("the call has failed over to another node")

// New creates the session of a call. It accepts commands, but does nothing by itself before Start.
func New(config *Config, line Line) *Session {
	c := &core{config: config, line: line}
	c.ctx, c.end = context.WithCancelCause(context.Background())
	s := &Session{core: c}
	s.client = &client{core: c, execute: s.execute}
	s.flow = &flow{core: c, run: s.run, perform: s.perform, more: make(chan struct{}, 1)}
	s.ivr = &ivr{core: c, client: s.client, perform: s.perform, keys: make(chan keyPress, maxKeys), pressed: make(chan struct{}, 1)}
	s.streams = &streams{core: c, client: s.client, ivr: s.ivr}
	s.conferences = &conferences{core: c, client: s.client, flow: s.flow, ivr: s.ivr, perform: s.perform}
	s.transcription = &transcription{core: c, client: s.client}
	s.dialer = &dialer{c, s.client, s.flow, s.ivr, s.streams, s.conferences, s.transcription}
	s.queues = &queues{core: c, client: s.client, flow: s.flow, ivr: s.ivr, conferences: s.conferences, redirected: s.redirected}
	s.voiceMail = &voiceMail{core: c, client: s.client, flow: s.flow, ivr: s.ivr, streams: s.streams, conferences: s.conferences}
	s.dubs = &dubs{core: c, client: s.client, ivr: s.ivr, tracks: map[string]*track{}}
	s.bridgeHooks = &bridgeHooks{core: c, client: s.client, perform: s.perform, redirected: s.redirected}
	return s
}

// Start begins to perform verbs, and does not block. app is the call's application, if it has one. resumed is true after a failover.
func (s *Session) Start(app store.Program, st State, resumed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dubs.restore(st.Tracks)
	s.transcription.setForParent(nil) // a callee with verbs of its own has left the dial
	s.app, s.state = app, st
	s.state.StatusHook.URL = cmp.Or(s.state.StatusHook.URL, app.StatusURL)
	s.flow.urgent = func(ctx context.Context) ([]verb.Verb, error) { return s.begin(ctx, resumed) }
	s.flow.start()
}

// State returns the state to replicate, and whether the session performs verbs at all.
func (s *Session) State() (st State, steers bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st = s.state
	st.Tracks = s.dubs.looping()
	return st, s.flow.runs
}

// End stops the session, because its call has ended or continues at another node. It does not block. The returned function notifies
// the application of the end, and waits for the session's goroutines.
func (s *Session) End(elsewhere bool) (wait func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if elsewhere {
		s.end(errFailover)
	}
	s.end(ErrEnded)
	return func() {
		s.tasks.Wait()
		if !elsewhere {
			s.client.notifyStatus(s.line.Call())
		}
		s.client.notifier.finish()
		if p := s.client.currentPeer(); p != nil {
			p.close(elsewhere)
		}
	}
}

// Press passes a DTMF digit of the caller to the session. It does not block. Calls must not be concurrent.
func (s *Session) Press(digit byte) {
	s.ivr.buffer(digit)
	s.streams.forward(digit)
}

// StreamHost returns the host that gets the call's audio, or "".
func (s *Session) StreamHost() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.streams.active == nil {
		return ""
	}
	return s.streams.active.host
}

// SetConfidential keeps the call's audio and speech from the application, or passes them on again. It does not block.
func (s *Session) SetConfidential(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.confidential.Store(on)
	s.streams.applyPause()
}

// Changed notifies the application of the status of a call: its own, or one that it has dialled. It does not block.
func (s *Session) Changed(c callinfo.Call) { s.client.notifyStatus(c) }

func notNow(format string, args ...any) error {
	return fmt.Errorf("%w: %s", callinfo.ErrNotNow, fmt.Sprintf(format, args...))
}
