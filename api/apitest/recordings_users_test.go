package apitest

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// recordCallOf makes the recording of customer one that of a user's call.
func (f *fixture) recordCallOf(username string) {
	u, err := f.store.SIPUser(f.Context(), "conclave", username)
	f.must(err)
	r, g := &f.one.recording, &f.one.segment
	r.ID, r.Call, r.Users = store.NewRecordingID(), store.NewCallID(), [2]string{"", u.Key()}
	g.ID, g.RecordingID = store.NewSegmentID(), r.ID
	f.must(f.store.PutRecording(f.Context(), *r))
	f.must(f.store.PutSegment(f.Context(), *g))
}

func TestEmployeesHearOnlyTheirOwnCalls(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	f.signInBob()
	f.employ("mia", "member", "bob")
	f.employ("max", "receptionist", "carol")
	f.recordCallOf("bob")
	r, g := f.one.recording, f.one.segment
	one, ofCall := "/recordings/"+string(r.ID), "/recordings?call=another,"+string(r.Call)
	audio := one + "/segments/" + string(g.ID) + "/audio"
	for _, c := range []struct {
		token, method, path string
		status              int
	}{
		{"mia", "GET", "/sip-users/bob" + audio, 200}, {"customer", "GET", audio, 200},
		{"mia", "DELETE", one, 404}, {"mia", "GET", one + "/links", 404},
		{"max", "GET", audio, 404}, {"max", "GET", "/sip-users/bob" + audio, 403}, {"max", "GET", "/sip-users/carol" + audio, 404},
		{"reader", "GET", "/sip-users/bob" + audio, 403}, {"other", "GET", "/sip-users/bob" + audio, 404},
	} {
		f.answers(c.status, c.token, c.method, c.path, "")
	}
	for _, c := range []struct {
		token, path string
		listed      bool
	}{
		{"mia", "/sip-users/bob" + ofCall, true}, {"customer", ofCall, true},
		{"customer", "/recordings?call=another", false}, {"max", "/sip-users/carol" + ofCall, false}, {"other", ofCall, false},
	} {
		if status, text := f.ask(c.token, "GET", rest.Prefix+c.path, ""); status != 200 || strings.Contains(text, string(r.ID)) != c.listed {
			t.Errorf("%s gets %s: %d %s", c.token, c.path, status, text)
		}
	}
	for _, path := range []string{one, ofCall} {
		if _, text := f.ask("mia", "GET", rest.Prefix+"/sip-users/bob"+path, ""); !strings.Contains(text, `"roomName":"Phone call"`) {
			t.Errorf("a user is told the parties: %s", text)
		}
	}
	orders := backend.NewRemoteCommands(f.store, oneRoom{f.one.room}, f.clock).WithSIPUsers(auth.SIPUsers{})
	for name, want := range map[string]bool{"mia": true, "max": false, "other": false} {
		if err := orders.MayHear(rpc.WithToken(t.Context(), f.tokens[name]), r.ID, g.Path); (err == nil) != want {
			t.Errorf("the node with the file answers %s: %v", name, err)
		}
	}
}

func TestOnlyTheOperatorAllowsCallRecording(t *testing.T) {
	t.Parallel()
	f := newFixture(t, false)
	f.signInBob()
	office := "/customers/" + string(f.one.customer.ID) + "/office"
	const allow, always = `{"recording":{"allowed":true}}`, `{"recordCalls":"always"}`
	const queue = `{"name":"recorded","account":"account one","kind":"queue","recordCalls":true}`
	f.answers(403, "customer", "PATCH", office, allow)
	f.answers(409, "customer", "PATCH", "/sip-users/bob", always)
	f.answers(409, "customer", "POST", "/groups", queue)
	f.answers(200, "operator", "PATCH", office, allow)
	f.answers(200, "customer", "PATCH", "/sip-users/bob", always)
	f.answers(422, "customer", "POST", "/groups", strings.Replace(queue, "queue", "ring", 1))
	f.answers(201, "customer", "POST", "/groups", queue)
	f.answers(200, "operator", "PATCH", office, `{"recording":{"allowed":false}}`)
	f.answers(200, "customer", "PATCH", "/sip-users/bob", always) // a form sends the unchanged value too
}
