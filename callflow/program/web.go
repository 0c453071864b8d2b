package program

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/script"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// webPeer is a program that is asked by HTTP.
type webPeer struct {
	session *Session
	address *url.URL
}

func (w webPeer) base() *url.URL { return w.address }
func (webPeer) close(bool)       {}

func (w webPeer) send(ctx context.Context, m message) ([]byte, error) {
	req, err := w.request(ctx, m)
	if err != nil {
		return nil, err
	}
	release, err := w.session.config.takeConnection(w.session.line.Call().Customer)
	if err != nil {
		return nil, err
	}
	defer release()
	res, err := w.session.config.Client.Do(req)
	if told := (*url.Error)(nil); errors.As(err, &told) {
		return nil, told.Err // without the URL, which may have a secret in it
	} else if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(res.Body, verb.MaxBytes+1))
	switch {
	case res.StatusCode >= 300:
		return nil, fmt.Errorf("it has answered %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	case string(answer) == http.StatusText(res.StatusCode): // as Express says nothing
		return nil, err
	}
	return answer, err
}

func (w webPeer) request(ctx context.Context, m message) (*http.Request, error) {
	address, err := w.session.resolve(m.hook.URL, w.address)
	if err != nil {
		return nil, err
	}
	body := encode(m.data)
	if m.hook.Method == http.MethodGet {
		query := address.Query()
		for name, value := range texts(m.data) {
			query.Set(name, value)
		}
		address.RawQuery, body = query.Encode(), nil
	}
	req, err := http.NewRequestWithContext(ctx, cmp.Or(m.hook.Method, http.MethodPost), address.String(), bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("its address is not valid")
	}
	if req.Header = w.session.header(body); body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if auth := m.hook.Auth; auth != (verb.Auth{}) {
		req.SetBasicAuth(auth.Username, auth.Password)
	}
	return req, nil
}

// header says who asks, and proves it by the application's secret.
func (s *Session) header(body []byte) http.Header {
	s.mu.Lock()
	secret := s.app.Secret
	s.mu.Unlock()
	h := http.Header{"User-Agent": {"Conclave"}}
	if secret != "" {
		now, mac := s.now().Unix(), hmac.New(sha256.New, []byte(secret))
		fmt.Fprintf(mac, "%d.%s", now, body)
		h.Set("Jambonz-Signature", fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil)))
	}
	return h
}

// texts are the values of an object as text. Objects within are JSON.
func texts(o object) map[string]string {
	all := map[string]string{}
	for name, value := range o {
		if all[name] = string(encode(value)); strings.HasPrefix(all[name], `"`) {
			all[name] = fmt.Sprint(value)
		}
	}
	return all
}

// scriptPeer is an application without a server.
type scriptPeer struct {
	script *script.Script
	clock  clockwork.Clock
}

func (scriptPeer) base() *url.URL { return nil }
func (scriptPeer) close(bool)     {}

func (p scriptPeer) send(_ context.Context, m message) ([]byte, error) {
	return p.script.Answer(cmp.Or(m.hook.URL, script.First), texts(m.data), p.clock.Now())
}

// parentPeer is the program of the call that has made this one. That call asks it, at whatever node.
type parentPeer struct {
	session *Session
	parent  store.CallID
}

func (parentPeer) base() *url.URL { return nil }
func (parentPeer) close(bool)     {}

func (p parentPeer) send(ctx context.Context, m message) ([]byte, error) {
	me := p.session.line.Call()
	o, err := p.session.config.Board.Do(ctx, control.Command{Verb: control.Ask, Call: p.parent, From: me.ID, Account: me.Account, Text: m.kind, Hook: m.hook, Data: encode(m.data)})
	return o.Data, err
}
