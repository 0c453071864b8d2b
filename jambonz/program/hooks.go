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

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/script"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Message types of the jambonz protocol.
const (
	sessionNew       = "session:new"
	sessionReconnect = "session:reconnect"
	sessionAdulting  = "session:adulting"
	sessionRedirect  = "session:redirect"
	verbHook         = "verb:hook"
	dialConfirm      = "dial:confirm"
	callStatus       = "call:status"
	verbStatus       = "verb:status"
	programError     = "jambonz:error"
)

// hookTimeout is the time that an application has to respond. The caller hears silence meanwhile.
const hookTimeout = 5 * time.Second

type object = map[string]any

// message is a request or a notification to an application.
type message struct {
	kind string
	hook verb.Hook
	data object
}

// wantsResponse reports whether it is a request.
func (m message) wantsResponse() bool {
	return m.kind != callStatus && m.kind != verbStatus && m.kind != programError
}

// client is the session's connection to the customer application: it calls hooks and sends notifications.
type client struct {
	*core
	execute  func(context.Context, appMessage) error // runs a command that has come by WebSocket
	notifier notifier
	peer     peer // guarded by core.mu; nil if the call has no application
}

// peer is a transport to an application.
type peer interface {
	// send delivers a message, and returns the body of the response.
	send(ctx context.Context, m message) (answer []byte, err error)
	// base returns the URL that paths are relative to, or nil.
	base() *url.URL
	// close disconnects. elsewhere is true at a failover.
	close(elsewhere bool)
}

// sources returns the application's URLs in fallback order. The empty string stands for its script. The lock is held.
func (cl *client) sources() (list []string) {
	list = slices.DeleteFunc([]string{cl.app.URL, cl.app.FallbackURL}, func(url string) bool { return url == "" })
	if cl.app.Script != "" {
		list = append(list, "")
	}
	return list
}

func isAbsolute(address string) bool { return strings.Contains(address, "://") }

// connect switches to the application at an absolute hook, or else to the current source.
func (cl *client) connect(to verb.Hook, again bool) error {
	cl.mu.Lock()
	app, st, sources := cl.app, cl.state, cl.sources()
	cl.mu.Unlock()
	var p peer
	var err error
	switch {
	case st.Parent != "":
		p = parentPeer{cl, st.Parent}
	case isAbsolute(to.URL):
		p, err = cl.peerAt(to, again)
	case st.Source >= len(sources):
	case sources[st.Source] == store.ClientURL:
		p = newSocketPeer(cl, tunnelled, again)
	case sources[st.Source] != "":
		p, err = cl.peerAt(verb.Hook{URL: sources[st.Source]}, again)
	default:
		var read *script.Script
		read, err = script.Read(app.Script, app.Variables)
		p = scriptPeer{read, cl.config.Clock}
	}
	if err != nil {
		return err
	}
	cl.notifier.flush()
	var old peer
	cl.change(func(st *State) { old, cl.peer, st.Hook = cl.peer, p, to })
	if old != nil {
		old.close(false)
	}
	return nil
}

func (cl *client) peerAt(hook verb.Hook, again bool) (peer, error) {
	address, err := cl.resolve(hook.URL, nil)
	if err != nil {
		return nil, err
	}
	if hook.Auth != (verb.Auth{}) {
		address.User = url.UserPassword(hook.Auth.Username, hook.Auth.Password)
	}
	if strings.HasPrefix(address.Scheme, "ws") {
		return newSocketPeer(cl, address, again), nil
	}
	return webPeer{cl, address}, nil
}

// resolve makes a URL of the application absolute, and checks that it is allowed.
func (cl *client) resolve(address string, base *url.URL) (*url.URL, error) {
	u, err := url.Parse(address)
	if err == nil && base != nil {
		u = base.ResolveReference(u)
	}
	if err != nil || store.ValidateProgramURL(u.String()) != nil || u.Host == "" {
		return nil, fmt.Errorf("%w address %.64q: write https://HOST/PATH or wss://HOST/PATH", store.ErrInvalid, address)
	}
	return u, cl.config.Check(u.String())
}

// mediaURL resolves the URL of a sound or an audio stream. scheme is http or ws.
func (cl *client) mediaURL(address, scheme string) (*url.URL, error) {
	var base *url.URL
	if p := cl.currentPeer(); p != nil {
		base = p.base()
	}
	u, err := cl.resolve(address, base)
	if err != nil {
		return nil, err
	}
	if secure := u.Scheme == "https" || u.Scheme == "wss"; secure {
		scheme += "s"
	}
	u.Scheme = scheme
	return u, nil
}

func (cl *client) currentPeer() peer {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	return cl.peer
}

// send delivers a message. The end of the call does not cancel it, because the application must learn the outcome.
func (cl *client) send(ctx context.Context, m message) ([]byte, error) {
	asking, cancel := cl.withTimeout(context.Background(), hookTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if !errors.Is(context.Cause(ctx), ErrEnded) {
			cancel()
		}
	})()
	p := cl.currentPeer()
	if _, relays := p.(parentPeer); !relays && strings.HasPrefix(m.hook.URL, "http") {
		p = webPeer{client: cl}
	}
	if p == nil {
		return nil, fmt.Errorf("the hook %.64q is relative, but the call has no application; write an absolute URL", m.hook.URL)
	}
	answer, err := p.send(asking, m)
	if err != nil && errors.Is(context.Cause(asking), errTimeout) {
		err = fmt.Errorf("timeout: no response within %v", hookTimeout)
	}
	return answer, err
}

// request asks the application for verbs.
func (cl *client) request(ctx context.Context, kind string, hook verb.Hook, data object) (verbs []verb.Verb, err error) {
	answer, err := cl.send(ctx, message{kind, hook, cl.withCallInfo(data)})
	if err == nil {
		verbs, err = cl.parse(kind, answer)
	}
	if err != nil {
		return nil, fmt.Errorf("request to the application for %s: %w", cmp.Or(redacted(hook.URL), "a new call"), err)
	}
	return verbs, nil
}

// parse reads the verbs of a response. Like jambonz, it ignores a verb hook's acknowledgement, such as {"ok": true}. Other text may be
// an error page, and a verb outside of an array is an error: only the jambonz dialect ignores those too.
func (cl *client) parse(kind string, answer []byte) ([]verb.Verb, error) {
	verbs, err := verb.Parse(answer)
	if err := cl.config.refuseSpeech(verbs); err != nil {
		return nil, err
	}
	if err == nil || kind != verbHook || bytes.HasPrefix(bytes.TrimLeft(answer, "\ufeff \t\r\n"), []byte("[")) {
		return verbs, err
	}
	var single struct{ Verb string }
	_ = json.Unmarshal(answer, &single)
	if !speaksJambonz(cl.line.Call()) && (!json.Valid(answer) || single.Verb != "") {
		return nil, err
	}
	cl.line.Note("program", "ignored: a response that is no array of verbs")
	return nil, nil
}

// redacted returns a URL without credentials and query, which may be secret.
func redacted(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "?"
	}
	return fmt.Sprintf("%.100s", u.Host+u.Path)
}

// actionHook reports the outcome of a verb to its hook, if it has one, unless a command or a failover has ended the verb.
func (cl *client) actionHook(ctx context.Context, hook verb.Hook, data object) ([]verb.Verb, error) {
	if cause := context.Cause(ctx); hook.URL == "" || cause != nil && !errors.Is(cause, ErrEnded) {
		return nil, nil
	}
	if id, _ := ctx.Value(verbID{}).(string); id != "" {
		with := object{"verb_id": id}
		maps.Copy(with, data)
		data = with
	}
	return cl.request(ctx, verbHook, hook, data)
}

// verbID is the context key of the id that the application has given the running verb.
type verbID struct{}

// notifyStatus sends a call:status notification.
func (cl *client) notifyStatus(c callinfo.Call) {
	data := Facts(c)
	if c.Status == callinfo.Ended {
		data["call_termination_by"], data["duration"] = "jambonz", 0
		if c.Cause == store.CauseHangup || c.Cause == store.CauseCancelled {
			data["call_termination_by"] = "caller"
		}
		if !c.AnsweredAt.IsZero() {
			data["duration"] = int(cl.now().Sub(c.AnsweredAt).Seconds())
		}
	}
	cl.notify(callStatus, cl.current().StatusHook, data)
}

// report writes an error to the trace and the event stream, and notifies the application.
func (cl *client) report(err error) {
	cl.line.ReportError(err)
	cl.notify(programError, cl.current().StatusHook, object{"error": err.Error()})
}

// notify queues a notification for the hook, or else for the WebSocket. It does not block.
func (cl *client) notify(kind string, hook verb.Hook, data object) {
	if errors.Is(context.Cause(cl.ctx), errFailover) { // the verb has not ended: it continues at another node
		return
	}
	if cl.reaches(hook) {
		m := message{kind, hook, cl.withCallInfo(data)}
		cl.notifier.add(func(ctx context.Context) {
			if _, err := cl.send(ctx, m); err != nil {
				cl.config.Logger.Debug("notification to application failed", "call", m.data["call_sid"], "what", kind, "error", err)
			}
		})
	}
}

// reaches reports whether a notification for a hook, which may be empty, goes anywhere.
func (cl *client) reaches(hook verb.Hook) bool {
	_, listens := cl.currentPeer().(*socketPeer)
	return listens || hook.URL != ""
}

// encode writes JSON as JavaScript does, because the jambonz SDK verifies the signature of the re-encoded body.
func encode(v any) []byte {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // it has text, numbers, and JSON that was checked
	return bytes.TrimSpace(text.Bytes())
}

// reportIfFailed reports err, unless it is nil or the call has ended.
func (cl *client) reportIfFailed(err error) {
	if err != nil && !errors.Is(err, ErrEnded) && cl.ctx.Err() == nil {
		cl.report(err)
	}
}
