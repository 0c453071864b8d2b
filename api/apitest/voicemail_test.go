package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// twoSeconds is a tone of 1 kHz.
var twoSeconds = slices.Repeat([]int16{0, 2000, 3000, 2000, 0, -2000, -3000, -2000}, 2*clips.Rate/8)

// leaveMessage adds the first customer's user bob, with one message.
func (f *fixture) leaveMessage() mailbox.Box {
	f.answers(http.StatusOK, "operator", http.MethodPut, "/sip-users/bob", `{"account":"account one","password":"long enough"}`)
	u, err := f.store.SIPUser(f.Context(), "conclave", "bob")
	f.must(err)
	box := mailbox.Of(f.one.customer.ID, u)
	r := f.config.Mailboxes.Record(box, mailbox.Message{
		ID: "m1", From: mailbox.Caller{Number: "4930123456", Name: "<b>Eve</b>"}, To: "bob", At: f.clock.Now(), Call: store.NewCallID(),
	})
	r.Tape.Push(twoSeconds, nil)
	_, err = r.Deliver()
	f.must(err)
	return box
}

func TestMailbox(t *testing.T) {
	f := newFixture(t, false)
	box := f.leaveMessage()
	const path = "/sip-users/bob/mailbox"
	shows := func(want v1.Mailbox) {
		t.Helper()
		var page v1.Page[v1.Mailbox]
		f.must(json.Unmarshal([]byte(f.answers(http.StatusOK, "reader", http.MethodGet, "/mailboxes", "")), &page))
		want.Username = "bob"
		if !slices.Equal(page.Items, []v1.Mailbox{want}) {
			t.Errorf("%+v, want %+v", page.Items, want)
		}
	}
	if wav := f.answers(http.StatusOK, "customer", http.MethodGet, path+"/messages/m1/audio", ""); len(wav) != 44+2*len(twoSeconds) {
		t.Errorf("the audio has %d bytes", len(wav))
	}
	f.answers(http.StatusForbidden, "reader", http.MethodGet, path+"/messages/m1/audio", "")
	if list := f.answers(http.StatusOK, "reader", http.MethodGet, path+"/messages", ""); !strings.Contains(list, `"from":"4930123456"`) {
		t.Error(list)
	}
	shows(v1.Mailbox{New: 1})

	f.answers(http.StatusOK, "customer", http.MethodPatch, path+"/messages/m1", `{"heard":true}`)
	f.answers(http.StatusUnprocessableEntity, "customer", http.MethodPut, path+"/pin", `{"pin":"12"}`)
	f.answers(http.StatusOK, "customer", http.MethodPut, path+"/pin", `{"pin":"47114711"}`)
	tooShort := soundfile.WAV(twoSeconds[:800], clips.Rate, true)
	f.answers(http.StatusUnprocessableEntity, "customer", http.MethodPost, path+"/greeting", string(tooShort))
	greeting := put[v1.Mailbox](f, http.StatusOK, http.MethodPost, rest.Prefix+path+"/greeting", bodies(f.one)["add-greeting"]).GreetingSeconds
	f.answers(http.StatusOK, "reader", http.MethodGet, path+"/greeting", "")
	shows(v1.Mailbox{Heard: 1, HasPIN: true, GreetingSeconds: greeting})
	if greeting < 1.9 || !f.config.Mailboxes.IsPIN(box, "47114711") {
		t.Errorf("the greeting lasts %v s, or the PIN is wrong", greeting)
	}

	for name, op := range f.operations() {
		if method, at, _ := strings.Cut(name, " "); strings.Contains(at, "/mailbox/") || strings.HasSuffix(at, "/mailbox") {
			at = strings.NewReplacer(rest.Prefix, "", "{username}", "bob", "{message}", "m1").Replace(at)
			f.answers(http.StatusNotFound, "other", method, at, bodies(f.one)[op.OperationID])
		}
	}
	if list := f.answers(http.StatusOK, "other", http.MethodGet, "/mailboxes", ""); strings.Contains(list, "bob") {
		t.Error(list)
	}

	for _, part := range []string{"/messages/m1", "/pin", "/greeting"} {
		f.answers(http.StatusNoContent, "customer", http.MethodDelete, path+part, "")
	}
	f.answers(http.StatusNotFound, "customer", http.MethodDelete, path+"/messages/m1", "")
	shows(v1.Mailbox{})
	f.delivering()
	trail := fmt.Sprintf("%+v", f.trail("customer", ""))
	if strings.Contains(trail, "47114711") || !strings.Contains(trail, "download-voice-message") {
		t.Error(trail)
	}
}

func TestRemovingAUserEmptiesItsMailbox(t *testing.T) {
	f := newFixture(t, false)
	box := f.leaveMessage()
	f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/sip-users/bob", "")
	if left := f.config.Mailboxes.Messages(box); len(left) > 0 {
		t.Errorf("%+v", left)
	}
}

func TestPortalVoiceMail(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	box, boxes := f.leaveMessage(), f.config.Mailboxes
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix)
	b.Holds("document.querySelector('main h1')")
	b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens["customer"]))
	b.Open("about:blank")
	b.Open(f.server.URL + portal.Prefix + "#/voicemail")
	b.Click("tbody", "bob")
	b.Shows("<b>Eve</b>")
	b.Click("main", "Play")
	b.Holds(fmt.Sprintf("document.querySelector('audio')?.duration === %v", (2 * time.Second).Seconds()))
	b.Click("main", "Mark as heard")
	b.Shows("Mark as new")
	b.Click("main", "Set PIN")
	b.Holds("document.querySelector('[name=pin]')")
	b.Evaluate("document.querySelector('[name=pin]').value = '4711'")
	b.Click("dialog", "Save")
	b.Shows("Remove PIN")
	b.Click("main", "Delete")
	b.Click("dialog", "Delete")
	b.Shows("no messages")
	if !boxes.IsPIN(box, "4711") || len(boxes.Messages(box)) > 0 {
		t.Errorf("the PIN is not set, or there are the messages %+v", boxes.Messages(box))
	}
}
