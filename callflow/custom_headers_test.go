package callflow

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestAPICallHasItsHeadersAndTimeLimit(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	bob := p.deskPhone("bob", "PCMU")
	close(bob.pickUp)
	app := p.scripted(store.Program{Script: `hooks: {/: [{verb: pause, length: 600}]}`})
	_, err := p.nodes["b"].control.Board().Make(t.Context(), control.CallRequest{
		Account: p.editAccount(store.AccountEdit{}), Application: app.ID, To: verb.Target{Type: "user", Name: "bob"}, By: "test",
		From: scriptNumber, Name: "Help Desk", Headers: []store.Header{{Name: "X-Ticket", Value: "42"}},
		TimeLimit: 200 * time.Millisecond, Ignored: []string{"amd"},
	})
	p.must(err)
	if invite := bob.gets("INVITE", "X-Ticket: 42"); !strings.Contains(invite, `From: "Help Desk"`) {
		t.Errorf("the INVITE lacks the caller's name:\n%s", invite)
	}
	bob.gets("BYE", "")
	p.eventually("the trace names the ignored property", func() bool { return p.traced("ignored: amd") })
}

func TestDeclineIsSentAsWritten(t *testing.T) {
	t.Parallel()
	redirect := func(to string) string { return `status: 302, headers: {Contact: "<` + to + `>"}` }
	for name, c := range map[string]struct {
		properties string
		numbers    bool
		status     int
		phrase     string
		contacts   []string
		record     string
	}{
		"a reason": {properties: "status: 480, reason: Gone Fishing", status: 480, phrase: "Gone Fishing"},
		"a trusted host": {
			properties: redirect("sip:100@127.0.0.1"), status: 302, contacts: []string{"<sip:100@127.0.0.1>"}, record: "0.00",
		},
		"another host": {properties: redirect("sip:100@pbx.invalid"), status: 603},
		"a number":     {properties: redirect("sip:" + personNumber + "@127.0.0.1"), status: 603},
		"an allowed number": {
			properties: redirect("sip:" + personNumber + "@127.0.0.1"), numbers: true, status: 302,
			contacts: []string{"<sip:" + personNumber + "@127.0.0.1>"}, record: "0.05",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p.scripted(store.Program{Script: `hooks: {/: [{verb: "sip:decline", ` + c.properties + `}]}`,
				ReferNumbers: c.numbers, Trusted: []string{"127.0.0.1"}})
			h := p.handset(0, 0)
			got, _ := errors.AsType[*signaling.StatusError](h.callAs(ctx, "caller", scriptNumber, h))
			if got == nil || got.Status != c.status || c.phrase != "" && got.Reason != c.phrase || !slices.Equal(got.Contacts, c.contacts) {
				t.Fatalf("the response is %#v", got)
			}
			p.nothingLeft()
			if c.record != "" {
				if x := p.outgoing(2)[0]; x.Amount.String() != c.record || x.Cause != store.CauseReferred {
					t.Errorf("the record has %s and %s, want %s", x.Amount, x.Cause, c.record)
				}
			}
		})
	}
}

func TestApplicationIsToldOnlyWhatItMayKnowOfTheINVITE(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	bodies := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		fmt.Fprint(w, `[{"verb": "hangup"}]`)
	}))
	defer server.Close()
	p.scripted(store.Program{URL: server.URL})
	h := p.handset(0, 0)
	told := func(headers ...signaling.Header) string {
		offer, err := h.LocalOffer()
		p.must(err)
		_, _, _ = h.sip.Dial(t.Context(), signaling.DialRequest{ // the application declines it
			Target: "sip:" + scriptNumber + "@" + p.nodes["a"].sip.Addrs()[0].Addr.String(), From: signaling.Party{User: "+4940555123"},
			Offer:   append(offer, "a=ice-pwd:secret\r\n"...),
			Headers: append(headers, signaling.Header{Name: "X-CRM-id", Value: "M\xfcller"}),
		}, h)
		if len(bodies) == 0 {
			t.Fatal("the application was not asked")
		}
		return <-bodies
	}
	body := told(
		signaling.Header{Name: "Proxy-Authorization", Value: `Digest username="secret"`},
		signaling.Header{Name: "P-Charge-Info", Value: "secret"},
		signaling.Header{Name: "Diversion", Value: "<sip:secret@example.com>;privacy=full"},
	)
	if strings.Contains(body, "secret") || !strings.Contains(body, "\"X-CRM-id\":\"M\ufffdller\"") || !strings.Contains(body, "m=audio") {
		t.Errorf("the application is told %s", body)
	}
	body = told(signaling.Header{Name: "Privacy", Value: "id"})
	if strings.Contains(body, "4940555123") || strings.Contains(body, "X-CRM") {
		t.Errorf("of an anonymous caller, the application is told %s", body)
	}
}
