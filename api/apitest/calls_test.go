package apitest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
)

func TestCallHasItsQ850Cause(t *testing.T) {
	f := newFixture(t, false)
	now := f.clock.Now()
	for cause, want := range map[store.Q850]string{17: `"q850":17`, 0: ""} {
		call := store.Call{ID: store.NewCallID(), SIPCallID: "x", CustomerID: f.one.customer.ID, Direction: "in",
			StartedAt: now, EndedAt: now, SIPStatus: 486, Cause: store.CauseBusy, Q850: cause}
		f.must(f.store.PutCall(t.Context(), call))
		status, text := f.ask("operator", http.MethodGet, "/api/v1/calls/"+string(call.ID), "")
		if status != http.StatusOK || !strings.Contains(text, want) || want == "" && strings.Contains(text, "q850") {
			t.Errorf("cause %d: %d %s", cause, status, text)
		}
	}
}

// Calls are found by what somebody who complains can tell, in the form in which people write it.
func TestSearchOfCalls(t *testing.T) {
	f := newFixture(t, false)
	now := f.clock.Now()
	call := store.Call{ID: store.NewCallID(), SIPCallID: "x", CustomerID: f.one.customer.ID, Direction: "in", From: "+4989123456", To: "18665552637", Source: "192.0.2.1:5060",
		StartedAt: now, EndedAt: now.Add(time.Minute), SIPStatus: 486, Cause: store.CauseBusy}
	f.must(f.store.PutCall(t.Context(), call))
	for query, want := range map[string]int{
		"number=" + url.QueryEscape("+49 (0)89 / 123456"): 1, "number=089+123456": 1, "number=sip:%2B4989123456@x": 1, "number=5552637": 1, "number=9999": 0, "number=+": 3,
		"outcome=failed": 1, "outcome=Busy": 1, "outcome=4xx": 1, "outcome=486": 1, "outcome=487": 0, "outcome=in-progress": 2, "outcome=In+progress": 2,
		"room=room+one": 1, "room=" + string(f.one.room.ID): 1, "room=room+one&outcome=failed": 0, "number=5552637&outcome=lost": 0,
	} {
		if page := put[v1.Page[v1.Call]](f, http.StatusOK, http.MethodGet, "/api/v1/calls?"+query, ""); len(page.Items) != want || page.Next != "" {
			t.Errorf("%s: %d calls, want %d", query, len(page.Items), want)
		}
	}
	for query, why := range map[string]string{"outcome=good": "write failed, in-progress", "outcome=9xx": "write failed", "room=none": "not found"} {
		if status, text := f.ask("operator", http.MethodGet, "/api/v1/calls?"+query, ""); status != http.StatusUnprocessableEntity || !strings.Contains(text, why) {
			t.Errorf("%s: %d %s", query, status, text)
		}
	}
	if status, text := f.ask("other", http.MethodGet, "/api/v1/calls?number=5552637", ""); status != http.StatusOK || !strings.Contains(text, `"items":[]`) {
		t.Errorf("another customer: %d %s", status, text)
	}
}

// A customer sees the messages of its calls, and nothing of what the cluster looks like from within.
func TestMessagesOfACall(t *testing.T) {
	f := newFixture(t, false)
	seen := `{"node":"n1","peers":[{"k":"node","n":"n2","a":"10.0.0.2:5060"},{"k":"caller","a":"192.0.2.1:5060"},{"k":"carrier","n":"sip.carrier.example","a":"198.51.100.1:5060"}],` +
		`"messages":[{"t":5,"p":0,"s":true,"m":"INVITE","q":7},{"t":1,"p":1,"m":"INVITE","q":1,"d":"PCMA"},{"t":6,"p":2,"s":true,"m":"INVITE","q":1},{"t":9,"p":1,"s":true,"m":"INVITE","c":200,"r":"OK","q":1}],"omitted":2}`
	f.must(f.store.AppendCallSteps(t.Context(), []store.CallStep{{CallID: f.one.call.ID, Seq: 1, At: f.clock.Now(), Step: "invite", Outcome: "ok"},
		{CallID: f.one.call.ID, Seq: 2, At: f.clock.Now(), Step: ladder.Step, Outcome: "ok", Detail: seen}}))
	path := "/api/v1/calls/" + string(f.one.call.ID)
	v := put[v1.CallTrace](f, http.StatusOK, http.MethodGet, path, "")
	if len(v.Steps) != 1 || len(v.Messages) != 4 || v.Omitted != 2 || len(v.Parties) != 4 || v.Parties[0].Kind != "caller" || v.Parties[1].Name != "n1" {
		t.Errorf("%+v", v)
	}
	if m := v.Messages[0]; m.From != 0 || m.To != 1 || m.Method != "INVITE" || m.Media != "PCMA" {
		t.Errorf("%+v", m)
	}
	for _, token := range []string{"customer", "reader"} {
		status, text := f.ask(token, http.MethodGet, path, "")
		if status != http.StatusOK || !strings.Contains(text, "192.0.2.1:5060") || strings.Contains(text, "10.0.0.2") || strings.Contains(text, "198.51.100.1") || strings.Contains(text, "carrier.example") {
			t.Errorf("%s: %d %s", token, status, text)
		}
	}
}
