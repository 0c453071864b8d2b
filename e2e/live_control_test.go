package e2e

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Two colleagues talk. The API mutes one, holds it and plays it an announcement, and then adds a third. The first leaves, and the others
// continue.
func TestCallBecomesAConference(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n, p := startRun(t, ctx, localAppFlags(t)...), startProgram(t, ctx, nil)
	addUser(t, ctx, n, "ann", "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	ann, bob := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{Answers: true})
	cyd := outside(t, ctx, n, "conf1234", "49891234567", 2, true)
	must(t, ann.Call(ctx, "bob", n.SIP()))
	talk(t, ctx, ann, 0, bob, 1)
	calls := live(t, ctx, n, "both are listed", func(calls []v1.LiveCall) bool { return len(calls) == 2 })
	anns, bobs := calls[0].ID, calls[1].ID

	command(t, ctx, n, "calls", "mute", anns)
	hearsExactly(t, ctx, bob, 3)
	command(t, ctx, n, "calls", "mute", anns, "--off")
	mustPost(t, ctx, n, "/calls/"+bobs+"/play", "", `{"url":"`+p.http("/tone/5")+`"}`)
	must(t, bob.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	command(t, ctx, n, "calls", "hold", bobs)
	hearsExactly(t, ctx, ann, 6)
	awaitMusic(t, ctx, loadWords(t), bob, true)
	command(t, ctx, n, "calls", "hold", bobs, "--off")
	talk(t, ctx, ann, 0, bob, 1)
	if heard, err := ann.Heard(); err != nil || has(heard, 5) {
		t.Errorf("ann has heard what was played to bob: %v", err)
	}

	third := `{"to":{"number":"+49 89 1234567"},"join":"` + anns + `"}`
	made := mustPost(t, ctx, n, "/accounts/conf1234/calls", "third", third)
	if again := mustPost(t, ctx, n, "/accounts/conf1234/calls", "third", third); again != made {
		t.Errorf("the same request has made %+v and %+v", made, again)
	}
	hearsExactly(t, ctx, cyd, 3, 0, 1)
	hearsExactly(t, ctx, ann, 3, 1, 2)
	calls = live(t, ctx, n, "three are in one conference", func(calls []v1.LiveCall) bool {
		return len(calls) == 3 && !slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.ConferenceID != calls[0].ConferenceID })
	})
	show(t, ctx, n, func(s shown) bool {
		for _, m := range s.Participants {
			if m.Owner {
				return m.ParticipantID == calls[0].ParticipantID
			}
		}
		return false
	}, calls[0].ConferenceID)
	must(t, ann.Hangup(ctx))
	hearsExactly(t, ctx, bob, 3, 2)
	command(t, ctx, n, "calls", "end", made.CallID)
	closedByNode(t, ctx, cyd)
	closedByNode(t, ctx, bob)
	noCalls(t, ctx, n)
	if status, answer := postAPI(t, ctx, n, "/calls/"+anns+"/mute", "", `{"on":true}`); status != http.StatusNotFound {
		t.Errorf("a command to a call that is over: %d %s", status, answer)
	}
	await(t, ctx, "the records of two calls and three participants", func() (map[string]int, bool) {
		var records []v1.XDR
		must(t, n.Read(ctx, &records, "xdrs", "list"))
		got := map[string]int{}
		for _, x := range records {
			got[x.Service+" "+x.Amount.String()]++
		}
		return got, maps.Equal(got, map[string]int{"incoming 0.00": 1, "outgoing 0.05": 1, "conferencing 0.03": 3})
	})
}

// Calls are made at one node and commanded at another: answered, bridged, recorded, transferred and redirected.
func TestCallsAreControlledFromAnyNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"a1", "a2", "a3"})
	a1, a2, a3 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"pause","length":100},{"verb":"pause","length":100}]`, "/made": `[{"verb":"play","url":"/tone/5","loop":0}]`})
	routeToApp(t, ctx, a1, "acme-1", "4930111", "--url", p.ws("/"))
	ann, bob, cyd := phone(t, 0, baresip.Options{}), outside(t, ctx, a1, "acme-1", "49891234567", 1, true), outside(t, ctx, a1, "acme-1", "49892234567", 2, true)

	must(t, ann.Dial(ctx, "4930111", a1.SIP()))
	anns := p.call("/", ann.Name())
	mustPost(t, ctx, a2, "/calls/"+anns+"/answer", "", "")
	must(t, ann.Answered(ctx))
	request := `{"to":{"number":"+49891234567"},"url":"` + p.ws("/made") + `"}`
	bobs := mustPost(t, ctx, a2, "/accounts/acme-1/calls", "once", request).CallID
	if again := mustPost(t, ctx, a3, "/accounts/acme-1/calls", "once", request).CallID; again != bobs || p.awaitHook("/made", "direction", "outbound")["call_sid"] != bobs {
		t.Errorf("the same request has made %s and %s", bobs, again)
	}
	must(t, bob.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	command(t, ctx, a3, "calls", "bridge", anns, bobs)
	talk(t, ctx, ann, 0, bob, 1)

	mustPost(t, ctx, a3, "/calls/"+bobs+"/record", "", `{"on":true}`)
	listensOn(t, ctx, ann, 2*time.Second)
	mustPost(t, ctx, a3, "/calls/"+bobs+"/record", "", `{"on":false}`)
	if mixes, _ := download(t, ctx, a2, finished(t, ctx, a2, 0, 1)); !has(mixes[0], 0) || !has(mixes[0], 1) {
		t.Error("the recording has not both of them")
	}
	mustPost(t, ctx, a2, "/calls/"+bobs+"/redirect", "", `{"verbs":[{"verb":"play","url":"/tone/6"},{"verb":"hangup"}]}`)
	must(t, bob.Hears(ctx, tone.Caller(6), 500*time.Millisecond))
	closedByNode(t, ctx, bob)
	for _, by := range []string{"a2", "a3"} {
		mustPost(t, ctx, c.nodes[by], "/calls/"+anns+"/transfer", "to cyd", `{"number":"+49892234567"}`)
	}
	talk(t, ctx, ann, 0, cyd, 2)
	must(t, ann.Hangup(ctx))
	closedByNode(t, ctx, cyd)
	if rung := strings.Count(command(t, ctx, a1, "calls", "list"), "49892234567"); rung != 1 {
		t.Errorf("the transfer was made %d times", rung)
	}
	paid(t, ctx, a1, map[string]string{"4930111": "0.02 hangup", "49891234567": "0.05 program", "49892234567": "0.05"})
	c.balanced()
}

// A caller and an agent become a conference. A supervisor drops in to listen, is appointed, and talks to the agent in private. The agent
// leaves and continues with its verbs; then the caller is removed.
func TestSupervisorDropsIn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/caller": `[{"verb":"enqueue","name":"help"}]`, "/supervisor": `[{"verb":"answer"},{"verb":"pause","length":100}]`,
		"/agent": `[{"verb":"dequeue","name":"help"},{"verb":"play","url":"/tone/5","loop":0}]`})
	var phones []*baresip.Phone
	var ids []string
	for i, path := range []string{"/caller", "/agent", "/supervisor"} {
		routeToApp(t, ctx, n, "conf1234", fmt.Sprint(4930110+i), "--url", p.http(path))
		phones = append(phones, phone(t, i, baresip.Options{}))
		must(t, phones[i].Call(ctx, fmt.Sprint(4930110+i), n.SIP()))
		ids = append(ids, p.call(path, phones[i].Name()))
	}
	caller, agent, supervisor := phones[0], phones[1], phones[2]
	talk(t, ctx, caller, 0, agent, 1)
	mustPost(t, ctx, n, "/calls/"+ids[1]+"/conference", "", "")
	mustPost(t, ctx, n, "/calls/"+ids[2]+"/join", "", `{"call":"`+ids[0]+`","role":"listen-only"}`)
	hearsExactly(t, ctx, supervisor, 3, 0, 1)
	hearsExactly(t, ctx, agent, 3, 0)
	conf := live(t, ctx, n, "all are in", func(calls []v1.LiveCall) bool { return len(calls) == 3 && calls[2].ConferenceID != "" })[2].ConferenceID
	if in, err := client.Get[v1.Page[v1.Participant]](ctx, apiOf(t, n), "/conferences/"+conf+"/participants", nil); len(in.Items) != 3 {
		t.Errorf("the participants: %+v, %v", in, err)
	}
	command(t, ctx, n, "conferences", "role", conf, supervisor.Name(), "moderator")
	hearsExactly(t, ctx, caller, 3, 1, 2)
	command(t, ctx, n, "conferences", "talk", conf, supervisor.Name(), "--to", agent.Name(), "--private")
	hearsExactly(t, ctx, caller, 3)
	hearsExactly(t, ctx, agent, 3, 2)

	mustPost(t, ctx, n, "/calls/"+ids[1]+"/leave", "", "")
	hearsExactly(t, ctx, agent, 6, 5)
	mustPost(t, ctx, n, "/calls/"+ids[1]+"/keys", "", `{"keys":"7"}`)
	if e, err := agent.Await(ctx, baresip.KeyDown); err != nil || e.Param != "7" {
		t.Errorf("the key: %+v, %v", e, err)
	}
	mustPost(t, ctx, n, "/calls/"+ids[0]+"/streams", "", `{"url":"`+p.ws("/audio")+`"}`)
	s := p.stream()
	s.says(ids[0])
	s.hears(0, 8000, linear)
	command(t, ctx, n, "conferences", "kick", conf, caller.Name())
	closedByNode(t, ctx, caller)
	closedByNode(t, ctx, supervisor)
}
