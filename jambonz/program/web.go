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

	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/script"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// webPeer is an application that is called by HTTP.
type webPeer struct {
	client  *client
	address *url.URL
}

func (w webPeer) base() *url.URL { return w.address }
func (webPeer) close(bool)       {}

func (w webPeer) send(ctx context.Context, m message) ([]byte, error) {
	req, err := w.request(ctx, m)
	if err != nil {
		return nil, err
	}
	release, err := w.client.config.takeConnection(w.client.line.Call().Customer)
	if err != nil {
		return nil, err
	}
	defer release()
	res, err := w.client.config.Client.Do(req)
	if err != nil {
		return nil, errors.Unwrap(err) // without the *url.Error, whose URL may have a secret in it
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(res.Body, verb.MaxBytes+1))
	switch {
	case res.StatusCode >= 300:
		return nil, fmt.Errorf("HTTP status %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	case string(answer) == http.StatusText(res.StatusCode): // the default body of Express
		return nil, err
	}
	return answer, err
}

func (w webPeer) request(ctx context.Context, m message) (*http.Request, error) {
	address, err := w.client.resolve(m.hook.URL, w.address)
	if err != nil {
		return nil, err
	}
	body := encode(m.data)
	if m.hook.Method == http.MethodGet {
		query := address.Query()
		for name, value := range texts(m.data) {
			query.Set(name, value)
		}
		if m.data["sip"] != nil { // too long for a URL; jambonz leaves it out too
			query.Del("sip")
		}
		address.RawQuery, body = query.Encode(), nil
	}
	req, err := http.NewRequestWithContext(ctx, cmp.Or(m.hook.Method, http.MethodPost), address.String(), bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("invalid URL")
	}
	req.Header = w.client.header(body)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if auth := m.hook.Auth; auth != (verb.Auth{}) {
		req.SetBasicAuth(auth.Username, auth.Password)
	}
	return req, nil
}

// header returns the request headers, with the signature if the application has a secret.
func (cl *client) header(body []byte) http.Header {
	cl.mu.Lock()
	secret := cl.app.Secret
	cl.mu.Unlock()
	h := http.Header{"User-Agent": {"Conclave"}}
	if secret != "" {
		now, mac := cl.now().Unix(), hmac.New(sha256.New, []byte(secret))
		fmt.Fprintf(mac, "%d.%s", now, body)
		h.Set("Jambonz-Signature", fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil)))
	}
	return h
}

// texts converts the values of an object to strings. Nested objects become JSON.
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

// parentPeer is the application of the call that has dialled this one. That call relays the requests, at whatever node.
type parentPeer struct {
	client *client
	parent store.CallID
}

func (parentPeer) base() *url.URL { return nil }
func (parentPeer) close(bool)     {}

func (p parentPeer) send(ctx context.Context, m message) ([]byte, error) {
	me := p.client.line.Call()
	o, err := p.client.config.Board.Do(ctx, control.Command{Verb: control.Ask, Call: p.parent, From: me.ID, Account: me.Account,
		Text: m.kind, Hook: m.hook, Data: encode(m.data)})
	return o.Data, err
}
