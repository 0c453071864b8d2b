package program

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

func TestFlow(t *testing.T) {
	run(t, map[string]scenario{
		"answer, pause, hangup": {
			hooks: map[string]string{
				"/": `[{"verb": "answer"}, {"verb": "pause", "length": 2}, {"verb": "hangup"}, {"verb": "say", "text": "never"}]`,
			},
			want: `
				0s hook /
				0s answer
				2s end program`,
			notified: `
				0s call trying 100
				2s call completed 200 call_termination_by=jambonz duration=2`,
		},
		"sip:decline": {
			verbs: `[{"verb": "sip:decline", "status": 486}]`,
			want:  `0s end program 486`,
		},
		"the caller cancels": {
			verbs: `[{"verb": "pause", "length": 9}]`, during: hangsUp(1),
			want:     `1s end hangup`,
			notified: `1s call no-answer 100 call_termination_by=caller duration=0`,
		},
		"tag goes with later hooks": {
			verbs: `[{"verb": "tag", "data": {"ticket": 7}}, {"verb": "redirect", "actionHook": "/next"}]`,
			want: `
				0s hook /next customerData=map[ticket:7]
				0s end program`,
		},
		"an empty redirect drops the remaining verbs": {
			verbs: `[{"verb": "redirect", "actionHook": "/next"}, {"verb": "say", "text": "never"}]`,
			want: `
				0s hook /next
				0s end program`,
		},
		"an empty action hook keeps them": {
			verbs: `[{"verb": "gather", "timeout": 1, "actionHook": "/next"}, {"verb": "sip:decline", "status": 603}]`,
			hooks: map[string]string{"/next": "OK"}, // as Express responds without a body
			want: `
				0s answer
				1s hook /next reason=timeout
				1s end program 603`,
		},
		"a redirect to an absolute URL changes the base URL": {
			verbs: `[{"verb": "redirect", "actionHook": "https://other.test/ivr/", "statusHook": "http://app.test/status/new"}]`,
			hooks: map[string]string{"other.test/ivr/": `[{"verb": "play", "url": "a.wav", "earlyMedia": true}]`},
			want: `
				0s hook other.test/ivr/
				0s play other.test/ivr/a.wav
				1s end program`,
			notified: `1s /status/new call_termination_by=jambonz duration=0`,
		},
		"config starts a recording": {
			verbs: `[{"verb": "config", "record": {"action": "startCallRecording"}}]`,
			want: `
				0s record on
				0s end program`,
		},
		"leave is only for a waitHook": {
			verbs: `[{"verb": "leave"}, {"verb": "answer"}]`,
			want: `
				0s error leave: *waitHook
				0s answer
				0s end program`,
		},
		"the trace names ignored properties": {
			verbs: `[{"verb": "answer", "colour": "red"}, {"verb": "hangup"}]`,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				if !slices.Equal(call.trace, []string{"answer ignored: colour", "hangup"}) {
					t.Errorf("trace: %q", call.trace)
				}
			},
			want: `
				0s answer
				0s end program`,
		},
	})
}

func TestApplicationFailures(t *testing.T) {
	failing := func(response, want string) scenario {
		return scenario{hooks: map[string]string{"/": response}, want: "0s hook /\n" + want}
	}
	const script = "hooks: {/: [{verb: gather, numDigits: 1, actionHook: /key}], /key: [{verb: say, text: 'key ${digits}'}]}"
	run(t, map[string]scenario{
		"HTTP error":   failing("500", "0s error *500 Internal Server Error\n0s end program-failed"),
		"timeout":      failing(neverResponds, "5s error *5s\n5s end program-failed"),
		"no verbs":     failing("[]", "0s error *no verbs*\n0s end program-failed"),
		"no JSON":      failing("<html>", "0s error *JSON array*\n0s end program-failed"),
		"unknown verb": failing(`[{"verb": "sing"}]`, "0s error *verb 1: *\"sing\"*\n0s end program-failed"),
		"blocked URL": {
			app: store.Program{URL: "https://blocked.test/"},
			want: `
				0s error blocked by the operator
				0s end program-failed`,
		},
		"the status hook gets the error, without the query": {
			verbs: `[{"verb": "redirect", "actionHook": "/next?token=secret"}]`, hooks: map[string]string{"/next": "404"},
			want: `
				0s hook /next
				0s error * /next: *404 Not Found
				0s end program-failed`,
			notified: `
				0s /status error=* /next: *404 Not Found
				0s call failed 100 call_termination_by=jambonz duration=0`,
		},
		"the fallback URL is next, and then the script": {
			app:   store.Program{URL: "http://app.test/", FallbackURL: "https://fallback.test/", Script: script},
			hooks: map[string]string{"/": "503", "fallback.test/": neverResponds}, during: presses(6, "4"),
			want: `
				0s hook /
				0s error *503 Service Unavailable
				0s hook fallback.test/
				5s error *5s
				5s answer
				6s play key 4
				7s end program`,
		},
		"a redirect loop is stopped": {
			app: store.Program{Script: "hooks: {/: [{verb: redirect, actionHook: /}]}"},
			want: `
				0s error *more than 300 verbs*
				0s end program-failed`,
		},
		"a customer's connections are limited": {
			app: store.Program{URL: "http://app.test/"},
			setup: func(t *testing.T, n *testNode) {
				n.config.Connections = quota.NewPool[store.CustomerID](2, 1)
				if _, err := n.config.Connections.Take("customer", 1); err != nil {
					t.Error(err)
				}
			},
			want: `
				0s error *connections*
				0s end program-failed`,
		},
	})
}

func TestHookRequests(t *testing.T) {
	run(t, map[string]scenario{
		"a new call is described and signed": {
			app:   store.Program{URL: "http://app.test/", Secret: "secret", Variables: map[string]string{"company": "A&B"}},
			hooks: map[string]string{"/": `[{"verb": "hangup"}]`},
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				n.at(1)
				const body = `{"account_sid":"account","application_sid":"application","call_id":"sip-call-id","call_sid":"call",` +
					`"call_status":"trying","caller_id":"100","caller_name":"Ann",` +
					`"defaults":{"recognizer":{"language":"en","vendor":"default"},"synthesizer":{"language":"en","vendor":"default"}},` +
					`"direction":"inbound","env_vars":{"company":"A&B"},"from":"100","sbc_callid":"sip-call-id",` +
					`"sip":{"body":"","calledNumber":"+200","callingNumber":"100",` +
					`"headers":{"call-id":"sip-call-id","from":"<sip:100@unknown.invalid>","to":"<sip:+200@unknown.invalid>"},` +
					`"method":"INVITE","payload":[],"source":"network","type":"request","uri":"sip:+200@unknown.invalid","version":"2.0"},` +
					`"sip_reason":"Trying","sip_status":100,"to":"200","trace_id":"call"}`
				r, mac, now := n.app.request(0), hmac.New(sha256.New, []byte("secret")), n.actions.start.Unix()
				fmt.Fprintf(mac, "%d.%s", now, body)
				if r.Method != "POST" || string(r.body) != body || r.Header.Get("Content-Type") != "application/json" {
					t.Errorf("%s %v %s", r.Method, r.Header, r.body)
				}
				if got, want := r.Header.Get("Jambonz-Signature"), fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil)); got != want {
					t.Errorf("signature %q, want %q", got, want)
				}
			},
			want: `
				0s hook / env_vars=map[company:A&B]
				0s end program`,
		},
		"GET with basic authentication": {
			verbs: `[{"verb": "redirect", "actionHook": {"url": "/next?a=1", "method": "GET", "username": "ann", "password": "pw"}}]`,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				n.at(1)
				r := n.app.request(0)
				user, password, _ := r.BasicAuth()
				if q := r.URL.Query(); r.Method != "GET" || user != "ann" || password != "pw" || q.Get("a") != "1" || q.Get("from") != "100" {
					t.Errorf("%s %s as %s:%s", r.Method, r.URL, user, password)
				}
			},
			want: `
				0s hook /next
				0s end program`,
		},
	})
}

func TestUnansweredCallsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNode(t, nil)
		causes := []store.ReleaseCause{store.CauseBusy, store.CauseDeclined, store.CauseNoAnswer, store.CauseNoNumber}
		for _, cause := range causes {
			call := callinfo.Call{Known: store.CallID(cause), Status: callinfo.Ended, Cause: cause, SIPStatus: 400}
			ReportUnanswered(n.config, store.Program{StatusURL: "http://app.test/status"}, State{}, call)
		}
		n.notifications.check(t, strings.ReplaceAll(`
			0s busy busy $
			0s declined busy $
			0s no-answer no-answer $
			0s no-such-number failed $`, "$", "400 call_termination_by=jambonz duration=0"), false)
	})
}
