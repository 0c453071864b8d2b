package program

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/socket"
)

const (
	subprotocol = "ws.jambonz.org"
	// The pause before a WebSocket is opened again doubles from firstPause to lastPause.
	firstPause = 100 * time.Millisecond
	lastPause  = 2 * time.Second
	// maxCommands of an application may be queued. Further ones are refused.
	maxCommands = 32
	// A socket that brings more than maxErrors wrong messages within errorWindow is closed for good.
	maxErrors, errorWindow = 100, 10 * time.Second
)

var errFlood = fmt.Errorf("the WebSocket was closed after more than %d invalid messages within %s", maxErrors, errorWindow)

// socketPeer is an application with one WebSocket per call. A broken socket is reopened for as long as the call lasts, and unanswered
// requests are repeated.
type socketPeer struct {
	client   *client
	address  *url.URL
	ctx      context.Context
	stop     context.CancelFunc
	tasks    sync.WaitGroup
	commands chan appMessage
	wanted   chan struct{} // of size 1; signals a pending request

	mu      sync.Mutex
	link    *link         // nil: no socket is open
	changed chan struct{} // closed when one has opened, or could not
	dialErr error         // why it could not
	known   bool          // the application knows the call
	answers map[string]chan []byte
	errors  int       // wrong messages since window
	window  time.Time // when counting began
}

// link is an open socket.
type link struct {
	conn
	broken chan struct{}
}

// appMessage is a message from the application.
type appMessage struct {
	Type    string
	ID      string `json:"msgid"`
	Command string
	Later   bool   `json:"queueCommand"`
	Call    string `json:"callSid"`
	Data    json.RawMessage
}

func newSocketPeer(cl *client, address *url.URL, known bool) *socketPeer {
	p := &socketPeer{client: cl, address: address, known: known, commands: make(chan appMessage, maxCommands), wanted: make(chan struct{}, 1),
		changed: make(chan struct{}), answers: map[string]chan []byte{}}
	p.ctx, p.stop = context.WithCancel(context.Background())
	for _, task := range []func(){p.keepOpen, p.execute} {
		p.tasks.Go(func() { _ = contain.Do("program", cl.config.Logger, func() error { task(); return nil }) })
	}
	return p
}

func (p *socketPeer) base() *url.URL { return p.address }

func (p *socketPeer) close(elsewhere bool) {
	p.mu.Lock()
	p.stop()
	l := p.link
	p.mu.Unlock()
	if l != nil && elsewhere {
		l.Abandon("the call fails over to another node")
	} else if l != nil {
		l.Close()
	}
	p.tasks.Wait()
}

// keepOpen reconnects with backoff. After the application has closed the socket on purpose, it waits for the next request.
func (p *socketPeer) keepOpen() {
	for failures := 1; p.ctx.Err() == nil; failures++ {
		l, err := p.open()
		if !p.opened(l, err) {
			return
		}
		if err == nil {
			began := p.client.now()
			err = p.read(l)
			if p.client.now().Sub(began) > lastPause {
				failures = 1
			}
			p.opened(nil, nil)
			close(l.broken)
			l.Close()
		}
		if p.flooded() {
			p.opened(nil, errFlood)
			return
		}
		if errors.Is(err, socket.ErrClosed) {
			select {
			case <-p.wanted:
			case <-p.ctx.Done():
			}
		}
		p.client.sleep(p.ctx, pacing.Backoff(firstPause, lastPause, failures))
	}
}

func (p *socketPeer) open() (*link, error) {
	ctx, cancel := p.client.withTimeout(p.ctx, hookTimeout)
	defer cancel()
	conn, err := p.dial(ctx)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	known := p.known
	p.mu.Unlock()
	if known { // the response is ignored: the running verbs continue
		m := message{kind: sessionReconnect, data: p.client.withCallInfo(p.client.sessionInfo())}
		if p.client.current().Adulting {
			m.kind = sessionAdulting
			p.client.change(func(st *State) { st.Adulting = false })
		} else {
			p.client.line.Note("program", "reconnected")
		}
		_ = conn.WriteText(p.envelope(rand.Text(), m)) // reading fails too
	}
	return &link{conn, make(chan struct{})}, nil
}

// opened records the current socket. It returns false if the peer has been closed.
func (p *socketPeer) opened(l *link, dialErr error) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		if l != nil {
			l.Close()
		}
		return false
	}
	close(p.changed)
	p.link, p.dialErr, p.changed = l, dialErr, make(chan struct{})
	return true
}

func (p *socketPeer) envelope(id string, m message) []byte {
	o := object{"type": m.kind, "msgid": id, "call_sid": p.client.line.Call().Known, "data": m.data}
	if m.hook.URL != "" && !isAbsolute(m.hook.URL) {
		o["hook"] = m.hook.URL
	}
	return encode(o)
}

func (p *socketPeer) read(l *link) error {
	for {
		text, _, err := l.Read()
		if p.flooded() {
			return errFlood
		}
		if err != nil {
			if p.ctx.Err() == nil && !errors.Is(err, socket.ErrClosed) {
				p.client.line.Note("program", "WebSocket failed: "+err.Error())
			}
			return err
		}
		var m appMessage
		if json.Unmarshal(text, &m) != nil || m.Type != "ack" && m.Type != "command" {
			p.reject(fmt.Errorf("the message %.40q is neither an ack nor a command", text))
			continue
		}
		select {
		case p.commands <- m:
		default:
			p.reject(fmt.Errorf("more than %d commands are queued; this one is dropped", maxCommands))
		}
	}
}

// reject reports what is wrong with a message, if anything, and closes the socket when that happens too often.
func (p *socketPeer) reject(err error) {
	if err == nil {
		return
	}
	p.mu.Lock()
	if now := p.client.now(); p.errors <= maxErrors && now.Sub(p.window) > errorWindow {
		p.errors, p.window = 0, now
	}
	p.errors++
	count, l := p.errors, p.link
	p.mu.Unlock()
	switch {
	case count <= maxErrors:
		p.client.reportIfFailed(err)
	case count == maxErrors+1:
		p.client.line.Note("program", errFlood.Error())
		if l != nil {
			l.Abandon("too many invalid messages")
		}
	}
}

func (p *socketPeer) flooded() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.errors > maxErrors
}

// execute handles messages in their order of arrival.
func (p *socketPeer) execute() {
	for {
		select {
		case m := <-p.commands:
			if m.Type == "command" {
				p.reject(p.client.execute(p.ctx, m))
				continue
			}
			p.mu.Lock()
			if answer := p.answers[m.ID]; answer != nil {
				delete(p.answers, m.ID)
				answer <- m.Data
			}
			p.mu.Unlock()
		case <-p.ctx.Done():
			return
		}
	}
}

func (p *socketPeer) send(ctx context.Context, m message) ([]byte, error) {
	id, answer := rand.Text(), make(chan []byte, 1)
	p.mu.Lock()
	p.answers[id] = answer
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.answers, id)
	}()
	for {
		l, err := p.await(ctx, m.wantsResponse())
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(ctx, func() { l.Abandon("write timeout") })
		err = l.WriteText(p.envelope(id, m))
		stop()
		if !m.wantsResponse() {
			return nil, err
		}
		select {
		case verbs := <-answer:
			p.mu.Lock()
			p.known = true
			p.mu.Unlock()
			return verbs, nil
		case <-l.broken:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// await returns an open socket. It does not wait for an application that has never been reached, or if wait is false.
func (p *socketPeer) await(ctx context.Context, wait bool) (*link, error) {
	for ctx.Err() == nil {
		p.mu.Lock()
		l, changed, dialErr, known := p.link, p.changed, p.dialErr, p.known
		p.mu.Unlock()
		switch {
		case l != nil:
			return l, nil
		case dialErr != nil && !known, errors.Is(dialErr, errFlood):
			return nil, dialErr
		case !wait:
			return nil, errors.New("the WebSocket is not open")
		}
		pacing.Wake(p.wanted)
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return nil, context.Cause(ctx)
}
