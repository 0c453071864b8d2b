package program

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/script"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// The kinds of messages to a program.
const (
	sessionNew       = "session:new"
	sessionReconnect = "session:reconnect"
	sessionRedirect  = "session:redirect"
	verbHook         = "verb:hook"
	dialConfirm      = "dial:confirm"
	callStatus       = "call:status"
	verbStatus       = "verb:status"
	programError     = "jambonz:error"
)

// hookTime is how long a program has for its answer. The caller hears nothing meanwhile.
const hookTime = 5 * time.Second

type object = map[string]any

// message is a question to a program, or news.
type message struct {
	kind string
	hook verb.Hook
	data object
}

// wantsAnswer says whether it is a question.
func (m message) wantsAnswer() bool {
	return m.kind != callStatus && m.kind != verbStatus && m.kind != programError
}

// peer is a program.
type peer interface {
	// send gives the program a message, and returns the verbs that it answers with.
	send(ctx context.Context, m message) (answer []byte, err error)
	// base is what paths are relative to; nil: it has no address.
	base() *url.URL
	// close ends the session. elsewhere: another node goes on with it.
	close(elsewhere bool)
}

// sources are where the application is asked, in order. The empty one is its script. The lock is held.
func (s *Session) sources() (list []string) {
	list = slices.DeleteFunc([]string{s.app.URL, s.app.FallbackURL}, func(url string) bool { return url == "" })
	if s.app.Script != "" {
		list = append(list, "")
	}
	return list
}

func isWhole(address string) bool { return strings.Contains(address, "://") }

// connect has the program at a hook be asked from now on or, if that is none, the application's present source.
func (s *Session) connect(to verb.Hook, again bool) error {
	s.mu.Lock()
	app, st, sources := s.app, s.state, s.sources()
	s.mu.Unlock()
	var p peer
	var err error
	switch {
	case st.Parent != "":
		p = parentPeer{s, st.Parent}
	case isWhole(to.URL):
		p, err = s.peerAt(to, again)
	case st.Source >= len(sources):
	case sources[st.Source] != "":
		p, err = s.peerAt(verb.Hook{URL: sources[st.Source]}, again)
	default:
		var read *script.Script
		read, err = script.Read(app.Script, app.Variables)
		p = scriptPeer{read, s.config.Clock}
	}
	if err != nil {
		return err
	}
	s.teller.flush()
	var old peer
	s.change(func(st *State) { old, s.peer, st.Hook = s.peer, p, to })
	if old != nil {
		old.close(false)
	}
	return nil
}

func (s *Session) peerAt(hook verb.Hook, again bool) (peer, error) {
	address, err := s.resolve(hook.URL, nil)
	if err != nil {
		return nil, err
	}
	if hook.Auth != (verb.Auth{}) {
		address.User = url.UserPassword(hook.Auth.Username, hook.Auth.Password)
	}
	if strings.HasPrefix(address.Scheme, "ws") {
		return newSocketPeer(s, address, again), nil
	}
	return webPeer{s, address}, nil
}

// resolve makes a whole address of one that a program has given, if the guard lets it.
func (s *Session) resolve(address string, base *url.URL) (*url.URL, error) {
	u, err := url.Parse(address)
	if err == nil && base != nil {
		u = base.ResolveReference(u)
	}
	if err != nil || store.ValidateProgramURL(u.String()) != nil || u.Host == "" {
		return nil, fmt.Errorf("%w address %.64q: write https://HOST/PATH or wss://HOST/PATH", store.ErrInvalid, address)
	}
	return u, s.config.Check(u.String())
}

// besideProgram is an address that it has given for sounds or audio. scheme is http or ws.
func (s *Session) besideProgram(address, scheme string) (*url.URL, error) {
	var base *url.URL
	if p := s.currentPeer(); p != nil {
		base = p.base()
	}
	u, err := s.resolve(address, base)
	if err != nil {
		return nil, err
	}
	if secure := u.Scheme == "https" || u.Scheme == "wss"; secure {
		scheme += "s"
	}
	u.Scheme = scheme
	return u, nil
}

func (s *Session) currentPeer() peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.peer
}

// send gives a message to whom its hook names. The end of the call does not end the question: the program is to know what has happened.
func (s *Session) send(ctx context.Context, m message) ([]byte, error) {
	asking, cancel := s.within(context.Background(), hookTime)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if !errors.Is(context.Cause(ctx), ErrEnded) {
			cancel()
		}
	})()
	p := s.currentPeer()
	if _, relays := p.(parentPeer); !relays && strings.HasPrefix(m.hook.URL, "http") {
		p = webPeer{session: s}
	}
	if p == nil {
		return nil, fmt.Errorf("the hook %.64q is of no program: the call has none; write a whole URL", m.hook.URL)
	}
	answer, err := p.send(asking, m)
	if err != nil && errors.Is(context.Cause(asking), errTime) {
		err = fmt.Errorf("it has not answered within %v", hookTime)
	}
	return answer, err
}

// ask asks for verbs.
func (s *Session) ask(ctx context.Context, kind string, hook verb.Hook, data object) (verbs []verb.Verb, err error) {
	answer, err := s.send(ctx, message{kind, hook, s.facts(data)})
	if err == nil {
		verbs, err = verb.Parse(answer)
	}
	if err != nil {
		return nil, fmt.Errorf("ask the program for %s: %w", cmp.Or(shown(hook.URL), "a new call"), err)
	}
	return verbs, nil
}

// shown is an address without what may be a secret.
func shown(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "?"
	}
	return fmt.Sprintf("%.100s", u.Host+u.Path)
}

// conclude tells a verb's hook how it went, if it has one, and unless a command or another node has ended the verb.
func (s *Session) conclude(ctx context.Context, hook verb.Hook, data object) ([]verb.Verb, error) {
	if cause := context.Cause(ctx); hook.URL == "" || cause != nil && !errors.Is(cause, ErrEnded) {
		return nil, nil
	}
	return s.ask(ctx, verbHook, hook, data)
}

// facts is data with what every message tells.
func (s *Session) facts(data object) object {
	all := Facts(s.line.Call())
	if tag := s.current().Tag; tag != nil {
		all["customerData"] = tag
	}
	maps.Copy(all, data)
	return all
}

// Facts is a call as jambonz tells of it.
func Facts(c control.Call) map[string]any {
	o := object{"call_sid": c.Known, "account_sid": c.Account, "application_sid": c.Application, "direction": c.Direction + "bound", "from": c.From, "to": c.To,
		"caller_name": c.Name, "call_id": c.SIPCallID, "call_status": statusOf(c), "sip_status": cmp.Or(c.SIPStatus, 100)}
	if c.Parent != "" {
		o["parent_call_sid"] = c.Parent
	}
	return o
}

func statusOf(c control.Call) string {
	switch {
	case c.Status == control.Answered:
		return "in-progress"
	case c.Status == control.Ringing:
		return "trying"
	case !c.AnsweredAt.IsZero():
		return "completed"
	case c.Cause == store.CauseBusy || c.Cause == store.CauseDeclined:
		return "busy"
	case c.Cause == store.CauseNoAnswer || c.Cause == store.CauseCancelled || c.Cause == store.CauseHangup:
		return "no-answer"
	}
	return "failed"
}

// introduction is what a program is told of a call that is new to it.
func (s *Session) introduction() object {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.app.Variables) == 0 {
		return nil
	}
	return object{"env_vars": s.app.Variables}
}

// Changed tells the program how far a call has come: its own, or one that it has made. It does not wait.
func (s *Session) Changed(c control.Call) {
	data := Facts(c)
	if c.Status == control.Ended {
		data["call_termination_by"], data["duration"] = "jambonz", 0
		if c.Cause == store.CauseHangup || c.Cause == store.CauseCancelled {
			data["call_termination_by"] = "caller"
		}
		if !c.AnsweredAt.IsZero() {
			data["duration"] = int(s.now().Sub(c.AnsweredAt).Seconds())
		}
	}
	s.tell(callStatus, s.current().StatusHook, data)
}

// mistake tells the trace, the events and the program of something that has gone wrong.
func (s *Session) mistake(err error) {
	s.line.Mistake(err)
	s.tell(programError, s.current().StatusHook, object{"error": err.Error()})
}

// tell gives the program news, in order, by the hook or else by its WebSocket. It does not wait.
func (s *Session) tell(kind string, hook verb.Hook, data object) {
	if _, listens := s.currentPeer().(*socketPeer); listens || hook.URL != "" {
		m := message{kind, hook, s.facts(data)}
		s.teller.add(func(ctx context.Context) {
			if _, err := s.send(ctx, m); err != nil {
				s.config.Logger.Debug("a program was not told something", "call", m.data["call_sid"], "what", kind, "error", err)
			}
		})
	}
}

// encode writes JSON as JavaScript does: the SDK checks a signature against what it has written anew.
func encode(v any) []byte {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // it has text, numbers, and JSON that was checked
	return bytes.TrimSpace(text.Bytes())
}

// TellUnanswered tells a program that a call which it was to steer has come to nothing. It waits for the program.
func TellUnanswered(c *Config, app store.Program, st State, call control.Call) {
	s := New(c, unanswered{call: call})
	st.StatusHook.URL = cmp.Or(st.StatusHook.URL, app.StatusURL)
	s.app, s.state = app, st
	s.End(false)()
}

// unanswered is the line of such a call. A session that has ended asks it for nothing else.
type unanswered struct {
	Line
	call control.Call
}

func (u unanswered) Call() control.Call { return u.call }
