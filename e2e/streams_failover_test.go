package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// awaitClose reads a stream until the node closes it.
func (s stream) awaitClose() {
	s.Helper()
	for _, _, err := s.Read(); err != socket.ErrClosed; _, _, err = s.Read() {
		must(s.T, err)
	}
}

// neverReceived fails if a message to a hook had a value, and awaitHook did not consume it.
func (p *customerApp) neverReceived(hook, name, value string) {
	p.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.heard, func(m hookMessage) bool { return m.Hook == hook && fmt.Sprint(m.Data[name]) == value }); i >= 0 {
		p.Errorf("the program was told %v", p.heard[i])
	}
}

// inConference waits until a number of calls are in conferences or bridges.
func inConference(t *testing.T, ctx context.Context, n *node.Node, count int) []v1.LiveCall {
	t.Helper()
	return live(t, ctx, n, "all calls have joined", func(calls []v1.LiveCall) bool {
		return len(calls) == count && !slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.ParticipantID == "" })
	})
}

// A room's stream follows its conference through a drain and a kill, as the same participant and with its mute.
func TestStreamFollowsItsConference(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"inside1", "inside2", "edge"})
	edge, p := c.nodes["edge"], startProgram(t, ctx, nil)
	ann := c.call(0, "edge")
	conf := inConference(t, ctx, edge, 1)[0].ConferenceID
	request := fmt.Sprintf(`{"url":%q,"name":"Minutes","metadata":{"topic":"rent"}}`, p.ws("/audio"))
	id := mustPost(t, ctx, edge, "/conferences/"+conf+"/streams", "", request).ParticipantID
	old := p.stream()
	old.hears(0, 8000, linear)
	command(t, ctx, edge, "conferences", "mute", conf, "Minutes")
	command(t, ctx, edge, "conferences", "lock", conf)

	first, others := c.focus("edge", "inside1", "inside2")
	command(t, ctx, edge, "nodes", "drain", first)
	s := p.stream()
	s.says(`"topic":"rent"`)
	s.hears(0, 8000, linear)
	old.awaitClose()
	s.sings(5, 8000, time.Minute)
	conf = c.only("edge", "a").ID
	show(t, ctx, edge, func(s shown) bool {
		return len(s.Participants) == 2 && s.Participants[1].ParticipantID == id && s.Participants[1].MutedByModerator
	}, conf)
	must(t, ann.HearsNone(ctx, time.Second, tone.Caller(5)))
	command(t, ctx, edge, "conferences", "unmute", conf, "Minutes")
	must(t, ann.Hears(ctx, tone.Caller(5), 500*time.Millisecond))

	command(t, ctx, edge, "nodes", "undrain", first)
	c.nodes[others[0]].Kill9()
	s = p.stream()
	s.hears(0, 8000, linear)
	s.sings(6, 8000, time.Minute)
	must(t, ann.Hears(ctx, tone.Caller(6), 500*time.Millisecond))

	conf = inConference(t, ctx, edge, 1)[0].ConferenceID
	must(t, client.Send(ctx, apiOf(t, edge), http.MethodDelete, client.Path("conferences", conf, "streams"), nil, nil))
	s.awaitClose()
	if len(p.audio) > 0 {
		t.Error("the stream was connected twice")
	}
}

// Calls of an application fail over from a node that stops, and from one that is killed. The conference's statusHook reports only what the
// callers do, and its stream continues.
func TestConferenceHooksSurviveFailover(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"a1", "a2", "a3"})
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"conference","name":"team","listen":{"url":"/audio"},
		"statusHook":"/events","statusEvents":["start","end","join","leave"]}]`})
	routeToApp(t, ctx, c.nodes["a1"], "acme-1", "4930111", "--url", p.ws("/"))
	ann := phone(t, 0, baresip.Options{})
	must(t, ann.Call(ctx, "4930111", c.nodes["a1"].SIP()))
	anns := p.awaitHook("/events", "event", "join")["call_sid"].(string)
	p.stream().hears(0, 8000, linear)

	must(t, c.nodes["a1"].Stop(ctx))
	p.awaitHook("session:reconnect", "call_sid", anns)
	must(t, c.nodes["a1"].StartAgain())
	must(t, c.nodes["a1"].WaitReady(ctx))
	inConference(t, ctx, c.nodes["a1"], 1)
	p.neverReceived("/events", "event", "leave")

	for len(p.audio) > 0 {
		p.stream().hears(0, 8000, linear)
	}
	focus, _ := c.focus("a1")
	ingress := inConference(t, ctx, c.nodes["a1"], 1)[0].Node.Node
	c.nodes[ingress].Kill9()
	p.awaitHook("session:reconnect", "call_sid", anns)
	if focus == ingress {
		p.stream().hears(0, 8000, linear)
	}
	inConference(t, ctx, c.nodes["a1"], 1)
	p.neverReceived("/events", "event", "leave")
	must(t, ann.Hangup(ctx))
	p.awaitHook("/events", "event", "leave", "call_sid", anns)
	p.awaitHook("/events", "event", "end")
}

// An edge streams a bridged call, and reports its DTMF. Both continue at the other edge after a kill.
func TestStreamAndHooksAtAnEdge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"inside1", "edge1", "edge2"})
	inside := c.nodes["inside1"]
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"dial","target":[{"type":"phone","number":"+49891234567"}],
		"listen":{"url":"/audio","mixType":"mixed"},"dtmfCapture":["*2"],"dtmfHook":"/keys","actionHook":"/dialed"},
		{"verb":"play","url":"/tone/6","loop":0}]`})
	routeToApp(t, ctx, inside, "acme-1", "4930111", "--url", p.ws("/"))
	ann, bob := phone(t, 0, baresip.Options{}), outside(t, ctx, inside, "acme-1", "49891234567", 1, true)
	must(t, ann.Call(ctx, "4930111", c.nodes["edge1"].SIP()))
	anns := p.call("/", ann.Name())
	works := func() stream {
		s := p.stream()
		s.hears(0, 8000, linear)
		s.hears(1, 8000, linear)
		talk(t, ctx, ann, 0, bob, 1)
		must(t, ann.SendDigits(ctx, "*2"))
		p.awaitHook("/keys", "dtmf", "*2")
		return s
	}
	works()
	c.nodes["edge1"].Kill9()
	p.awaitHook("session:reconnect", "call_sid", anns)
	s := works()

	must(t, bob.Hangup(ctx))
	p.awaitHook("/dialed", "dial_call_status", "completed")
	p.awaitHook("call:status", "call_status", "completed", "parent_call_sid", anns)
	s.awaitClose()
	must(t, ann.Hears(ctx, tone.Caller(6), 500*time.Millisecond))
}

// A forwarded call has no application, and an edge relays it. The API starts its stream, which continues after a kill.
func TestStreamOfARelayedCall(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"inside1", "edge1", "edge2"})
	inside, p := c.nodes["inside1"], startProgram(t, ctx, nil)
	ann, desk := phone(t, 0, baresip.Options{}), baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(1), Answers: true})
	command(t, ctx, inside, "numbers", "add", "4989111", "--forward", "sip:desk@"+desk.Address(), "--account", "acme-1")
	must(t, ann.Call(ctx, "4989111", c.nodes["edge1"].SIP()))
	talk(t, ctx, ann, 0, desk, 1)
	calls := inConference(t, ctx, inside, 2)
	anns := calls[slices.IndexFunc(calls, func(c v1.LiveCall) bool { return c.Direction == "in" })].ID
	mustPost(t, ctx, inside, "/calls/"+anns+"/streams", "", fmt.Sprintf(`{"url":%q,"mixType":"mixed"}`, p.ws("/audio")))
	works := func(nth int) {
		s := p.stream()
		s.hears(0, 8000, linear)
		s.hears(1, 8000, linear)
		s.sings(nth, 8000, 5*time.Second)
		must(t, ann.Hears(ctx, tone.Caller(nth), 500*time.Millisecond))
		talk(t, ctx, ann, 0, desk, 1)
	}
	works(5)
	c.nodes["edge1"].Kill9()
	works(6)
}
