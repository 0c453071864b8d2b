package e2e

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/node"
)

// The caller's node writes the recording that a phone at another site has started. It is killed.
func TestCallRecordingOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, b1 := c.nodes["a1"], c.nodes["b1"]
	r := newReception(t, ctx, b1, "acme-1")
	command(t, ctx, b1, "office", "set", "Acme", "--allow-recording")
	bobs, answered := r.ring(a1, r.register("bob", b1))
	must(t, bobs.Answer(ctx))
	outside := answered()
	live(t, ctx, b1, "bob can record", func(calls []v1.LiveCall) bool {
		return slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.CanStartRecording })
	})
	must(t, bobs.PressRecord(ctx, true))
	must(t, outside.AwaitTone(ctx, parkTones["bob"], 4*time.Second))

	a1.Kill9()
	await(t, ctx, "the new focus continues the recording", func() ([]recorded, bool) {
		all := recordings(t, ctx, b1)
		return all, len(all) == 1 && all[0].Segments[len(all[0].Segments)-1].Number == 2
	})
	must(t, bobs.AwaitTone(ctx, parkTones["outside"], 2*time.Second))
	must(t, bobs.PressRecord(ctx, false))
	must(t, a1.Restart(ctx))
	must(t, a1.WaitReady(ctx))
	whole := finished(t, ctx, b1, 0, len(recordings(t, ctx, b1)[0].Segments))
	mixes, _ := download(t, ctx, b1, whole)
	for i, mix := range mixes {
		coversGap := whole.Segments[i].Node.Node == "b1" // the caller is cut off meanwhile
		if !coversGap && (!has(mix, 0) || !has(mix, 1)) {
			t.Errorf("segment %d lacks a party", i+1)
		}
	}
	for _, n := range c.nodes { // two of them have no copy
		hearsOwnRecording(t, n, "bob", whole)
	}
	must(t, outside.HangUp(ctx))
	r.charged(b1, 1)
}

func hearsOwnRecording(t *testing.T, n *node.Node, user string, r recorded) {
	jar, err := cookiejar.New(nil)
	must(t, err)
	client, api := http.Client{Jar: jar}, n.API()+"/api/v1"
	succeeds := func(res *http.Response, err error) {
		must(t, err)
		defer res.Body.Close()
		if res.StatusCode != http.StatusOK {
			t.Errorf("%s: %s", res.Request.URL, res.Status)
		}
	}
	login := fmt.Sprintf(`{"username":%q,"password":%q}`, user, userPassword)
	succeeds(client.Post(api+"/session/sip-user", "application/json", strings.NewReader(login)))
	succeeds(client.Get(api + "/sip-users/" + user + "/recordings/" + r.ID + "/segments/" + r.Segments[1].ID + "/audio"))
}

func TestCallIsRecordedAndPlayedInTheBrowser(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startRun(t, ctx)
	furnishReception(t, ctx, n, "conf1234")
	a := signInOfficeAdmin(t, ctx, n)
	a.Click("nav", "Recordings")
	a.Shows("has not allowed call recording")
	command(t, ctx, n, "office", "set", "Acme", "--allow-recording")
	a.Reload()
	a.Click("main", "Recording settings")
	a.Type("dialog [name=retentionDays]", "30")
	a.inspect("recording-settings")
	a.confirm("Save")
	a.Shows("30 days")

	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("cat", userPassword)
	s.Shows("Ready for calls.")
	c := s.answers(registeredLine(t, ctx, n, "bob", userPassword), "cat")
	s.Click("main", "Record")
	s.Shows("Stop recording")
	a.Click("nav", "Switchboard")
	a.Shows("Stop recording")
	a.inspect("recording-switchboard")
	a.Click("main", "Stop recording")
	s.Hides("Stop recording")
	s.hangsUpOn(c)
	if mixes, _ := download(t, ctx, n, finished(t, ctx, n, 0, 1)); !has(mixes[0], 0) || !has(mixes[0], 1) {
		t.Error("the recording lacks a party")
	}

	a.Click("nav", "Recordings")
	a.Shows("Call from bob to cat")
	a.inspect("recording-list")
	a.Click("nav", "Call log")
	a.Click("tbody", "Play")
	a.Holds("document.querySelector('dialog audio')?.duration > 0")
	a.inspect("recording-player")
}
