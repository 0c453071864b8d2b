package callflow

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A stream that runs beside the verbs answers the call, before the program has any of the caller's audio.
func TestEarlyAudioAnswersTheCall(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	heard := make(chan bool, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := socket.Accept(w, r, 1<<20)
		if err != nil {
			return
		}
		defer conn.Close()
		for text := true; text && err == nil; {
			_, text, err = conn.Read()
		}
		heard <- err == nil
	}))
	defer server.Close()
	url := "ws" + strings.TrimPrefix(server.URL, "http")
	config := `{verb: config, listen: {enable: true, url: "` + url + `"}}`
	p.scripted(store.Program{Script: `hooks: {/: [` + config + `, {verb: pause, length: 100}]}`})
	h := p.handset(0, 0)
	answered := h.earlyCall(ctx, scriptNumber)
	if !<-heard {
		t.Fatal("the program got no audio")
	}
	if !p.isAnswered("a") {
		t.Fatal("the program hears a caller who is not answered")
	}
	p.must(<-answered)
	h.hangUp(ctx)
	p.nothingLeft()
}

// Keys before the answer do for a PIN, and not for a conversation.
func TestEarlyKeysAnswerTheCall(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.scripted(store.Program{Script: `hooks: {/: [{verb: pause, length: 100}]}`})
	h := p.handset(0, 0)
	answered := h.earlyCall(ctx, scriptNumber)
	c := p.onlyCall("a")
	for n := 1; n <= jambonz.MaxEarlyDigits+1; n++ {
		p.must(c.InTurn(func() error { c.Emit(call.DTMF{Digit: '1'}); return nil }))
		if p.isAnswered("a") != (n > jambonz.MaxEarlyDigits) {
			t.Fatalf("after %d keys, answered is %v", n, n <= jambonz.MaxEarlyDigits)
		}
	}
	p.must(<-answered)
	h.hangUp(ctx)
	p.nothingLeft()
}

func (p *pair) isAnswered(node string) (is bool) {
	c := p.onlyCall(node)
	p.must(c.InTurn(func() error { is = c.Answered(); return nil }))
	return is
}
