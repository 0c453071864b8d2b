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

	"github.com/conclave-voice/conclave/callflow/socket"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/contain"
)

const (
	subprotocol = "ws.jambonz.org"
	// The pause before a WebSocket is opened again doubles from firstPause to lastPause.
	firstPause = 100 * time.Millisecond
	lastPause  = 2 * time.Second
	// maxCommands of a program wait to be carried out. Further ones are refused.
	maxCommands = 32
	// A socket that brings more than maxErrors wrong messages within errorWindow is closed for good.
	maxErrors, errorWindow = 100, 10 * time.Second
)

var errFlood = fmt.Errorf("its WebSocket was closed after more than %d wrong messages within %s", maxErrors, errorWindow)

// socketPeer is a program with a WebSocket for each call. A socket that breaks is opened again for as long as the call lasts,
// and what was not answered is asked again.
type socketPeer struct {
	session  *Session
	address  *url.URL
	ctx      context.Context
	stop     context.CancelFunc
	tasks    sync.WaitGroup
	commands chan heard
	wanted   chan struct{} // of size 1: there is something to ask

	mu      sync.Mutex
	link    *link         // nil: no socket is open
	changed chan struct{} // closed when one has opened, or could not
	trouble error         // why not
	known   bool          // the program has been told of the call
	answers map[string]chan []byte
	errors  int       // wrong messages since window
	window  time.Time // when counting began
}

// link is an open socket.
type link struct {
	*socket.Conn
	broken chan struct{}
}

// heard is a message of the program.
type heard struct {
	Type    string
	ID      string `json:"msgid"`
	Command string
	Later   bool   `json:"queueCommand"`
	Call    string `json:"callSid"`
	Data    json.RawMessage
}

func newSocketPeer(s *Session, address *url.URL, known bool) *socketPeer {
	p := &socketPeer{session: s, address: address, known: known, commands: make(chan heard, maxCommands), wanted: make(chan struct{}, 1),
		changed: make(chan struct{}), answers: map[string]chan []byte{}}
	p.ctx, p.stop = context.WithCancel(context.Background())
	for _, task := range []func(){p.keepOpen, p.obey} {
		p.tasks.Go(func() { _ = contain.Do("program", s.config.Logger, func() error { task(); return nil }) })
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
		l.Abandon("another node goes on with the call")
	} else if l != nil {
		l.Close()
	}
	p.tasks.Wait()
}

// keepOpen opens one socket after the other. One that the program has closed on purpose is opened when there is something to ask.
func (p *socketPeer) keepOpen() {
	for pause := firstPause; p.ctx.Err() == nil; pause = min(2*pause, lastPause) {
		l, err := p.open()
		if !p.opened(l, err) {
			return
		}
		if err == nil {
			began := p.session.now()
			if err = p.read(l); p.session.now().Sub(began) > lastPause {
				pause = firstPause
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
		p.session.sleep(p.ctx, pause)
	}
}

func (p *socketPeer) open() (*link, error) {
	ctx, cancel := p.session.within(p.ctx, hookTime)
	defer cancel()
	dial := p.session.config.DialFor(p.session.line.Call().Customer)
	conn, err := socket.Dial(ctx, dial, p.address, subprotocol, p.session.header(nil), verb.MaxBytes)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	known := p.known
	p.mu.Unlock()
	if known { // what it answers is not used: the verbs that run go on
		p.session.line.Note("program", "connected again")
		_ = conn.WriteText(p.envelope(rand.Text(), message{kind: sessionReconnect, data: p.session.facts(p.session.introduction())})) // reading fails too
	}
	return &link{conn, make(chan struct{})}, nil
}

// opened notes the socket that there is now; false: none is wanted any more.
func (p *socketPeer) opened(l *link, trouble error) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		if l != nil {
			l.Close()
		}
		return false
	}
	close(p.changed)
	p.link, p.trouble, p.changed = l, trouble, make(chan struct{})
	return true
}

func (p *socketPeer) envelope(id string, m message) []byte {
	o := object{"type": m.kind, "msgid": id, "call_sid": p.session.line.Call().Known, "data": m.data}
	if m.hook.URL != "" && !isWhole(m.hook.URL) {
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
				p.session.line.Note("program", "its WebSocket has broken: "+err.Error())
			}
			return err
		}
		var m heard
		if json.Unmarshal(text, &m) != nil || m.Type != "ack" && m.Type != "command" {
			p.reject(fmt.Errorf("the message %.40q is neither an ack nor a command", text))
			continue
		}
		select {
		case p.commands <- m:
		default:
			p.reject(fmt.Errorf("more than %d commands wait; this one is dropped", maxCommands))
		}
	}
}

// reject reports what is wrong with a message, if anything, and closes the socket when that happens too often.
func (p *socketPeer) reject(err error) {
	if err == nil {
		return
	}
	p.mu.Lock()
	if now := p.session.now(); p.errors <= maxErrors && now.Sub(p.window) > errorWindow {
		p.errors, p.window = 0, now
	}
	p.errors++
	count, l := p.errors, p.link
	p.mu.Unlock()
	switch {
	case count <= maxErrors:
		p.session.slipped(err)
	case count == maxErrors+1:
		p.session.line.Note("program", errFlood.Error())
		if l != nil {
			l.Abandon("too many wrong messages")
		}
	}
}

func (p *socketPeer) flooded() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.errors > maxErrors
}

// obey takes messages in the order in which they have come.
func (p *socketPeer) obey() {
	for {
		select {
		case m := <-p.commands:
			if m.Type == "command" {
				p.reject(p.session.obey(p.ctx, m))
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
		l, err := p.await(ctx, m.wantsAnswer())
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(ctx, func() { l.Abandon("the program takes nothing") })
		err = l.WriteText(p.envelope(id, m))
		if stop(); !m.wantsAnswer() {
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

// await waits for an open socket. A program that has never been reached is not waited for, and news are not.
func (p *socketPeer) await(ctx context.Context, patient bool) (*link, error) {
	for ctx.Err() == nil {
		p.mu.Lock()
		l, changed, trouble, known := p.link, p.changed, p.trouble, p.known
		p.mu.Unlock()
		switch {
		case l != nil:
			return l, nil
		case trouble != nil && !known, errors.Is(trouble, errFlood):
			return nil, trouble
		case !patient:
			return nil, errors.New("its WebSocket is not open")
		}
		signal(p.wanted)
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return nil, context.Cause(ctx)
}
