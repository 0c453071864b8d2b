package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// received waits until a phone's SIP trace has all the texts.
func received(t *testing.T, ctx context.Context, p *baresip.Phone, texts ...string) {
	t.Helper()
	for _, text := range texts {
		await(t, ctx, p.Name()+" has received "+text, func() (string, bool) { return "", strings.Contains(p.Log(), text) })
	}
}

// The SIP that verbs ask for, behind an edge: Alert-Info, an INFO, digest credentials, a carrier and a display name.
func TestVerbsShapeSIP(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"inside1", "edge"})
	n := c.nodes["inside1"]
	pbx := sipp.Answer(t, sipp.Answerer{Username: "gate", Password: "sesame", End: sipp.AwaitBye})
	p := startProgram(t, ctx, map[string]string{
		"/": `[{"verb":"alert","message":"https://example.com/ring.wav"},
			{"verb":"sip:request","method":"info","body":"Signal=5\r\nDuration=250","actionHook":"/sent",
			 "headers":{"Content-Type":"application/dtmf-relay","X-Ticket":42,"P-Asserted-Identity":"<sip:mayor@example.com>"}}]`,
		"/sent": fmt.Sprintf(`[{"verb":"dial","timeLimit":1,"actionHook":"/pbx",
			"target":[{"type":"sip","sipUri":"sip:door@%s","auth":{"username":"gate","password":"sesame"},"proxy":"sip:p"}]}]`, pbx.Address()),
		"/pbx": `[{"verb":"dial","callerName":"Acme \"Support\"\r\nX-Evil: 1","actionHook":"/second",
			"target":[{"type":"phone","number":"+49891234567","trunk":"Second"}]}]`,
		"/second": `[{"verb":"dial","actionHook":"/third","target":[{"type":"phone","number":"+49891234567","trunk":"Elsewhere"}]}]`,
		"/third":  `[{"verb":"dial","target":[{"type":"phone","number":"+49891234567","trunk":"Premium"}]}]`,
	})
	routeToApp(t, ctx, n, "acme-1", "4930111", "--url", p.http("/"), "--trust", "127.0.0.1", "--carriers", "second,Elsewhere")
	first := outside(t, ctx, n, "acme-1", "49891234567", 1, true)
	second := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(2), Answers: true})
	for _, args := range [][]string{
		{"carriers", "set", "Second", second.Address()}, {"routes", "add", "Second", "--number", "49"},
		{"carriers", "set", "Elsewhere", second.Address()}, {"routes", "add", "Elsewhere", "--number", "33"},
		{"carriers", "set", "Premium", second.Address()}, {"routes", "add", "Premium", "--number", "49"},
	} {
		command(t, ctx, c.nodes["edge"], args...) // it chooses the route, and would see another node's change only after 2 s
	}
	ann := phone(t, 0, baresip.Options{})
	must(t, ann.Call(ctx, "4930111", n.SIP()))
	anns := p.awaitHook("/sent", "result", "success", "sip_status", "200")["call_sid"].(string)
	received(t, ctx, ann, "180 Ringing", "Alert-Info: <https://example.com/ring.wav>", "X-Ticket: 42", "Signal=5")
	p.awaitHook("/pbx", "dial_call_status", "completed")

	talk(t, ctx, ann, 0, second, 2)
	received(t, ctx, second, `From: "Acme \"Support\" X-Evil: 1"`)
	const update = `{"sip_request":{"method":"INFO","content_type":"text/x-note","content":"beside"}}`
	if status, answer := postAPI(t, ctx, n, "/Accounts/acme-1/Calls/"+anns, "", update); status != http.StatusNoContent {
		t.Fatalf("sip_request: %d %s", status, answer)
	}
	received(t, ctx, ann, "text/x-note", "beside")
	must(t, second.Hangup(ctx))
	talk(t, ctx, ann, 0, first, 1) // the carrier that it names has no route for the number
	must(t, first.Hangup(ctx))
	p.awaitHook("/third", "dial_call_status", "completed")
	inConference(t, ctx, n, 2)
	talk(t, ctx, ann, 0, first, 1) // the operator has not allowed this one
	must(t, ann.Hangup(ctx))
	if strings.Contains(ann.Log(), "mayor") {
		t.Error("the application has set P-Asserted-Identity")
	}
	await(t, ctx, "the trace names what was ignored", func() (string, bool) {
		trace := command(t, ctx, n, "calls", "show", anns)
		return trace, strings.Contains(trace, "ignored: headers.P-Asserted-Identity") && strings.Contains(trace, "ignored: target.proxy") &&
			strings.Contains(trace, "ignored: target.trunk")
	})
	await(t, ctx, "all calls to the number cost the same", func() (string, bool) {
		records := command(t, ctx, n, "xdrs", "list", "--output", "json")
		return records, strings.Count(records, `"amount": "0.05`) == 3
	})
}

// Tracks, the onHoldHook and the referHook of a dial work for both parties, at an edge, and after it is killed.
func TestDialHooksAndTracksSurviveAKill(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"inside1", "edge1", "edge2"})
	n, p := c.nodes["inside1"], startProgram(t, ctx, map[string]string{})
	dial := `{"verb":"dial","target":[{"type":"phone","number":"%s"}],"referHook":"/refer","onHoldHook":"/held","actionHook":"/dialed",
		"dub":[{"action":"addTrack","track":"b","play":"/tone/4","loop":true}]}`
	answers := func(hook, verbs string) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.verbs[hook] = verbs
	}
	answers("/", `[{"verb":"dub","action":"playOnTrack","track":"a","play":"/tone/3","loop":true,"gain":"-3 dB"},`+
		fmt.Sprintf(dial, "+49891234567")+"]")
	answers("/held", fmt.Sprintf(`[{"verb":"play","url":%q}]`, p.http("/tone/5")))
	routeToApp(t, ctx, n, "acme-1", "4930111", "--url", p.ws("/"))
	ann, bob := phone(t, 0, baresip.Options{}), outside(t, ctx, n, "acme-1", "49891234567", 1, true)
	cyd := outside(t, ctx, n, "acme-1", "49892234567", 2, true)
	must(t, ann.Call(ctx, "4930111", c.nodes["edge1"].SIP()))
	anns := p.call("/", ann.Name())
	hearsExactly(t, ctx, ann, 6, 1, 3)
	hearsExactly(t, ctx, bob, 6, 0, 4)
	must(t, bob.Hold(ctx))
	p.awaitHook("/held", "hold_detail", "from:+49891234567")
	must(t, ann.Hears(ctx, tone.Caller(5), 500*time.Millisecond))

	c.nodes["edge1"].Kill9()
	p.awaitHook("session:reconnect", "call_sid", anns)
	inConference(t, ctx, n, 2)
	hearsExactly(t, ctx, ann, 6, 3, 5)
	must(t, bob.Resume(ctx)) // baresip records nothing after its own hold, so only the other party is asked
	hearsExactly(t, ctx, ann, 6, 1, 3)
	must(t, c.nodes["edge1"].StartAgain())
	p.command(anns, "dub", `{"action":"removeTrack","track":"a"}`)
	hearsExactly(t, ctx, ann, 6, 1)

	// The callee transfers the caller.
	answers("/refer", "["+fmt.Sprintf(dial, "+49892234567")+"]")
	must(t, bob.Transfer(ctx, "sip:sales@example.com"))
	p.awaitHook("/refer", "refer_details", "refer_to_user:sales", "refer_details", "referred_call_sid:"+anns)
	talk(t, ctx, ann, 0, cyd, 2)
	received(t, ctx, bob, "terminated;reason=noresource")

	// The caller holds, and the callee's node is killed.
	must(t, ann.Hold(ctx))
	hearsExactly(t, ctx, cyd, 6, 4, 5)
	must(t, c.nodes["edge1"].WaitReady(ctx))
	calls := inConference(t, ctx, n, 2)
	lost := calls[slices.IndexFunc(calls, func(c v1.LiveCall) bool { return c.ParentID != "" })].Node.Node
	c.nodes[lost].Kill9()
	live(t, ctx, n, "both calls have failed over", func(calls []v1.LiveCall) bool {
		return len(calls) == 2 && !slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.Node.Node == lost || c.ParticipantID == "" })
	})
	hearsExactly(t, ctx, cyd, 6, 4, 5)
	must(t, ann.Resume(ctx))
	hearsExactly(t, ctx, cyd, 6, 0, 4)

	// The caller transfers the callee, who then has the application to itself.
	answers("/refer", `[{"verb":"gather","play":{"url":"/tone/5","loop":0},"numDigits":1,"actionHook":"/rated"}]`)
	must(t, ann.Transfer(ctx, "sip:survey@example.com"))
	p.awaitHook("/refer", "refer_details", "refer_to_user:survey", "refer_details", "referring_call_sid:"+anns)
	p.awaitHook("session:adulting", "parent_call_sid", anns)
	must(t, cyd.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	must(t, cyd.SendDigits(ctx, "7"))
	p.awaitHook("/rated", "digits", "7", "parent_call_sid", anns)
	noCalls(t, ctx, n)
	c.balanced()
}

// Outside a dial, the referHook of config gets the caller's REFER.
func TestReferHookOfConfig(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{
		"/":      `[{"verb":"config","referHook":"/refer"},{"verb":"play","url":"/tone/4","loop":0}]`,
		"/refer": `[{"verb":"play","url":"/tone/5","loop":0}]`,
	})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.http("/"))
	ann := phone(t, 0, baresip.Options{})
	must(t, ann.Call(ctx, "4930111", n.SIP()))
	must(t, ann.Hears(ctx, tone.Caller(4), 500*time.Millisecond))
	must(t, ann.Transfer(ctx, "sip:sales@example.com"))
	p.awaitHook("/refer", "refer_details", "sip:sales@example.com", "refer_details", "sip_user_agent:")
	hearsExactly(t, ctx, ann, 6, 5)
}
