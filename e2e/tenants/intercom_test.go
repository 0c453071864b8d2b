package tenants

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
)

func TestNoCommandPassesAnIntercomCallOn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newWorld(t, start(t)).firm()
	ann, bob, cat, dan := f.user(), f.user(), f.user(), f.user()
	f.command("office", "set", f.name, "--intercom")
	callOf := func(p *party) v1.LiveCall {
		return f.liveCall(func(c v1.LiveCall) bool { return c.User == p.name && c.ConferenceID != "" })
	}
	refuses := func(path, body string, args ...any) {
		t.Helper()
		if status, text := f.ask(f.token, "POST "+path, body, args...); status < http.StatusBadRequest || !strings.Contains(text, "intercom") {
			t.Errorf("%s: %d %s", path, status, text)
		}
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a refused stream has connected") }))
	defer receiver.Close()
	stream := `{"url":"ws://` + receiver.Listener.Addr().String() + `/"}`
	outsider := f.outsider()
	_, bystander := dan.calls(outsider.name, outsider)
	near, far := ann.calls("*80"+bob.name, bob)
	calling, called, other := callOf(ann), callOf(bob), callOf(dan)
	for _, id := range []string{calling.ID, called.ID} {
		path := "/calls/" + id
		refuses(path+"/conference", `{}`)
		refuses(path+"/leave", "")
		refuses(path+"/record", `{"on":true}`)
		refuses(path+"/streams", "%s", stream)
		refuses(path+"/redirect", `{"verbs":[{"verb":"conference","name":"all"}]}`)
		refuses(path+"/transfer", `{"number":%q}`, outsider.name)
		for _, verb := range []string{"/bridge", "/join"} {
			refuses(path+verb, `{"call":%q}`, other.ID)
			refuses("/calls/"+other.ID+verb, `{"call":%q}`, id)
		}
		refuses("/accounts/"+f.account+"/calls", `{"to":{"user":%q},"join":%q}`, cat.name, id)
		refuses("/Accounts/"+f.account+"/Calls/"+id, `{"conf_hold_status":"hold","wait_hook":%q}`, f.node.API())
		f.send(f.token, "POST "+path+"/hold", `{"on":false}`)
	}
	refuses("/calls/"+called.ID+"/transfer", `{"user":%q}`, cat.name)
	refuses("/calls/"+called.ID+"/park", `{}`)
	refuses("/conferences/"+called.ConferenceID+"/recording", `{}`)
	status, text := f.ask(f.token, "POST /conferences/"+called.ConferenceID+"/streams", "%s", stream)
	if status != http.StatusConflict || !strings.Contains(text, "two-party") {
		t.Errorf("a stream of the bridge: %d %s", status, text)
	}
	f.must(near.AwaitTone(f.ctx, phoneTone, time.Second))
	f.must(bystander.AwaitTone(f.ctx, phoneTone, time.Second))

	f.transfers(far, cat.name, cat) // cat has accepted the call, so it is an ordinary one
	f.liveCall(func(c v1.LiveCall) bool { return c.ID == calling.ID && c.Remote == cat.name })
	f.send(f.token, "POST /calls/"+callOf(cat).ID+"/record", `{"on":true}`)
	var recordings []v1.Recording
	f.await("the recording is listed", func() bool {
		recordings = list[v1.Recording](f.world, f.token, "/recordings")
		return len(recordings) > 0
	})
	if got, want := recordings[0].RoomName, ann.name+" to "+cat.name; got != want {
		t.Errorf("the recording is named %q, want %q", got, want)
	}
	f.send(f.token, "POST /calls/"+other.ID+"/join", `{"call":%q}`, calling.ID)
}
