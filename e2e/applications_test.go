package e2e

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// outside starts a phone behind its own carrier, which an account may call at 0.05 a minute.
func outside(t *testing.T, ctx context.Context, n *node.Node, account, number string, nth int, answers bool) *baresip.Phone {
	t.Helper()
	p := baresip.Start(t, baresip.Options{Name: "+" + number, Tone: tone.Caller(nth), Answers: answers})
	routeTo(t, ctx, n, account, number, p.Address())
	return p
}

func routeTo(t *testing.T, ctx context.Context, n *node.Node, account, number, carrier string) {
	t.Helper()
	command(t, ctx, n, "carriers", "set", number, carrier)
	command(t, ctx, n, "routes", "add", number, "--number", number)
	command(t, ctx, n, "accounts", "edit", account, "--calls-to", "*")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
}

// talk waits until two phones hear one another's tones.
func talk(t *testing.T, ctx context.Context, a *baresip.Phone, nthA int, b *baresip.Phone, nthB int) {
	t.Helper()
	must(t, a.Hears(ctx, tone.Caller(nthB), 500*time.Millisecond))
	must(t, b.Hears(ctx, tone.Caller(nthA), 500*time.Millisecond))
}

// An application collects digits, tries a forbidden number, connects the caller to another, and plays a final prompt.
func TestProgramAsksAndConnects(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{
		"/":        `[{"verb":"tag","data":{"order":42}},{"verb":"gather","play":{"url":"/tone/5","loop":"forever"},"finishOnKey":"#","actionHook":"/chosen"}]`,
		"/chosen":  `[{"verb":"dial","target":[{"type":"phone","number":"+12025550123"}],"actionHook":"/refused"}]`,
		"/refused": `[{"verb":"dial","target":[{"type":"phone","number":"+49 89 1234567"}],"actionHook":"/talked"}]`,
		"/talked":  `[{"verb":"play","url":"/tone/6"},{"verb":"hangup"}]`,
	})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.http("/"), "--status-url", p.http("/status"), "--set", "team=sales")
	ann, bob := phone(t, 0, baresip.Options{}), outside(t, ctx, n, "conf1234", "49891234567", 1, true)
	command(t, ctx, n, "accounts", "edit", "conf1234", "--calls-to", "49")

	must(t, ann.Call(ctx, "4930111", n.SIP()))
	p.awaitHook("/", "from", ann.Name(), "to", "4930111", "direction", "inbound", "env_vars", "team:sales")
	must(t, ann.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	must(t, ann.SendDigits(ctx, "47#"))
	p.awaitHook("/chosen", "digits", "47", "reason", "dtmfDetected", "customerData", "order:42")
	p.awaitHook("/refused", "dial_call_status", "failed", "dial_sip_status", "403")
	p.awaitHook("/status", "error", "+12025550123")
	talk(t, ctx, ann, 0, bob, 1)
	must(t, bob.Hangup(ctx))
	p.awaitHook("/talked", "dial_call_status", "completed")
	must(t, ann.Hears(ctx, tone.Caller(6), 500*time.Millisecond))
	closedByNode(t, ctx, ann)
	p.awaitHook("/status", "call_status", "completed", "direction", "inbound", "call_termination_by", "jambonz")
	paid(t, ctx, n, map[string]string{"4930111": "0.02 program", "49891234567": "0.05 hangup"})
}

// An application is notified of its errors. Its caller gets the fallback, or else an announcement.
func TestMistakesOfApplications(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, w := startRun(t, ctx, localAppFlags(t)...), loadWords(t)
	p := startProgram(t, ctx, map[string]string{"/wrong": `[{"verb":"answer"},{"verb":"sing"}]`, "/many": "[" + strings.Repeat(`{"verb":"answer"},`, 100) + `{"verb":"answer"}]`,
		"/none": `[]`, "/fails": "fail", "/hangs": "hang", "/circles": `[{"verb":"redirect","actionHook":"/circles"}]`, "/spare": `[{"verb":"play","url":"/tone/5"}]`})
	script := filepath.Join(t.TempDir(), "spare.yaml")
	must(t, os.WriteFile(script, []byte("hooks:\r\n  /:\r\n    - {verb: play, url: \""+p.http("/tone/6")+"\"}\r\n"), 0o600))
	cases := []struct {
		number, error string
		flags         []string
		hears         int // 0: the announcement
		phone         *baresip.Phone
	}{
		{number: "4930001", error: `verb 2: unknown verb "sing"`, flags: []string{"--url", p.http("/wrong")}},
		{number: "4930002", error: "101 verbs are too many", flags: []string{"--url", p.ws("/many")}},
		{number: "4930003", error: "no verbs", flags: []string{"--url", p.http("/none")}},
		{number: "4930004", error: "500 Internal Server Error", flags: []string{"--url", p.http("/fails"), "--fallback-url", p.ws("/spare")}, hears: 5},
		{number: "4930005", error: "no response within 5s", flags: []string{"--url", p.http("/hangs"), "--script", script}, hears: 6},
		{number: "4930006", error: "is in a loop", flags: []string{"--url", p.http("/circles")}},
	}
	for i, c := range cases {
		routeToApp(t, ctx, n, "conf1234", c.number, append(c.flags, "--status-url", p.http("/status"))...)
		cases[i].phone = silent(t, c.number)
		must(t, cases[i].phone.Dial(ctx, c.number, n.SIP()))
	}
	for _, c := range cases {
		p.awaitHook("/status", "to", c.number, "error", c.error)
		closedByNode(t, ctx, c.phone)
		heard, err := c.phone.Heard()
		must(t, err)
		w.heard(c.phone, c.hears == 0, prompt.ServiceError)
		if c.hears != 0 && !has(heard, c.hears) {
			t.Errorf("after %q the caller has not heard the fallback", c.error)
		}
		if _, steps := trace(t, ctx, n, c.number); !traceContains(steps, c.error) {
			t.Errorf("the trace does not say %q: %+v", c.error, steps)
		}
	}
	paid(t, ctx, n, map[string]string{"4930001": "0.00", "4930002": "0.00", "4930003": "0.00", "4930004": "0.02", "4930005": "0.02", "4930006": "0.00"})
}

// A node contacts applications in its own network only if the operator allows it.
func TestProgramsPassTheGuard(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n, p := startRun(t, ctx), startProgram(t, ctx, nil)
	if _, err := n.Command(ctx, "applications", "add", "Menu", "--account", "conf1234", "--url", "wss://127.0.0.1/"); err == nil || !strings.Contains(err.Error(), "webhook-private") {
		t.Errorf("an address of this machine: %v", err)
	}
	byName := strings.Replace(p.http("/"), "http://127.0.0.1", "https://localhost", 1)
	script := filepath.Join(t.TempDir(), "inward.yaml")
	must(t, os.WriteFile(script, []byte(`hooks: {/: [{verb: play, url: "`+byName+`"}, {verb: listen, url: "`+byName+`audio"}, {verb: redirect, actionHook: "`+byName+`"}]}`), 0o600))
	routeToApp(t, ctx, n, "conf1234", "4930111", "--script", script)
	sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: "4930111", End: sipp.AwaitBye})
	if call, steps := trace(t, ctx, n, "5550199"); call.Cause != "program-failed" || strings.Count(fmt.Sprint(steps), "webhook-private") != 3 {
		t.Errorf("a file, a stream and a hook were to be refused: %+v", steps)
	}
}

// The other verbs that end a call, and those that only callees notice.
func TestDeclineReferAndKeys(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/decline": `[{"verb":"sip:decline","status":486}]`,
		"/refer": `[{"verb":"dtmf","dtmf":"1w2"},{"verb":"sip:refer","referTo":"bob","actionHook":"/referred"}]`})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.ws("/decline"))
	routeToApp(t, ctx, n, "conf1234", "4930222", "--url", p.ws("/refer"))
	if result := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: "4930111", Expect: 486}); result.Successful != 1 {
		t.Errorf("the call that is declined: %v", result)
	}
	addUser(t, ctx, n, "ann", "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	ann, bob := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{Answers: true})
	must(t, ann.Call(ctx, "4930222", n.SIP()))
	for _, key := range []string{"1", "2"} {
		if e, err := ann.Await(ctx, baresip.KeyDown); err != nil || e.Param != key {
			t.Fatalf("the key %s: %+v, %v", key, e, err)
		}
	}
	p.awaitHook("/referred", "refer_status", "202", "final_referred_call_status", "200")
	must(t, bob.Hears(ctx, tone.Caller(0), 500*time.Millisecond))
}

// Callers meet in a conference by its name. A supervisor listens, then coaches the agent, and then talks to all.
func TestProgramMakesAConference(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{
		"/caller":     `[{"verb":"conference","name":"help","startConferenceOnEnter":false,"waitHook":"/waits","actionHook":"/over"}]`,
		"/waits":      `[{"verb":"play","url":"/tone/5"}]`,
		"/agent":      `[{"verb":"conference","name":"help","memberTag":"agent","endConferenceOnExit":true}]`,
		"/supervisor": `[{"verb":"conference","name":"help","joinMuted":true,"statusHook":"/news","statusEvents":["join"],"actionHook":"/over"}]`,
		"/over":       `[{"verb":"hangup"}]`})
	var phones []*baresip.Phone
	for i, part := range []string{"caller", "agent", "supervisor"} {
		number := "493011" + string(rune('0'+i))
		routeToApp(t, ctx, n, "conf1234", number, "--url", p.ws("/"+part))
		phones = append(phones, phone(t, i, baresip.Options{}))
		must(t, phones[i].Call(ctx, number, n.SIP()))
		if i == 0 {
			must(t, phones[0].Hears(ctx, tone.Caller(5), 500*time.Millisecond))
		}
	}
	caller, agent, supervisor := phones[0], phones[1], p.call("/supervisor", phones[2].Name())
	p.awaitHook("/news", "event", "join", "members", "3")
	hearsExactly(t, ctx, phones[2], 3, 0, 1)
	hearsExactly(t, ctx, caller, 6, 1)
	p.command(supervisor, "conf:participant-action", `{"action":"coach","tag":"agent"}`)
	p.command(supervisor, "conf:mute-status", `{"conf_mute_status":"unmute"}`)
	hearsExactly(t, ctx, agent, 3, 0, 2)
	if heard, err := caller.Heard(); err != nil || has(heard, 2) {
		t.Errorf("the caller has heard the supervisor: %v", err)
	}
	p.command(supervisor, "conf:participant-action", `{"action":"uncoach"}`)
	hearsExactly(t, ctx, caller, 3, 1, 2)
	must(t, agent.Hangup(ctx))
	closedByNode(t, ctx, caller)
	closedByNode(t, ctx, phones[2])
	paid(t, ctx, n, map[string]string{"4930110": "0.02", "4930111": "0.02 hangup", "4930112": "0.02"})
}

// An application that floods its WebSocket with invalid messages loses it, and causes few events. Its verbs continue.
func TestFloodOfWrongMessages(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"play","url":"/tone/5","loop":"forever"}]`})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.ws("/"))
	api, err := client.New(n.API(), n.Token())
	must(t, err)
	ann, reported := silent(t, "ann"), 0
	for message, err := range api.Events(ctx, url.Values{"type": {"application,call.ended"}}) {
		must(t, err)
		switch text := string(message); {
		case strings.Contains(text, "stream.ready"):
			must(t, ann.Call(ctx, "4930111", n.SIP()))
			for socket := p.socket(p.call("/", "ann")); socket.WriteText([]byte("nonsense")) == nil && ctx.Err() == nil; {
			}
			must(t, ann.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
			must(t, ann.Hangup(ctx))
		case strings.Contains(text, "application.error"):
			reported++
		case strings.Contains(text, "call.ended"):
			if _, steps := trace(t, ctx, n, "ann"); reported != 50 || !traceContains(steps, "closed after more than 100 invalid messages") {
				t.Errorf("%d events; the trace: %+v", reported, steps)
			}
			return
		}
	}
}
