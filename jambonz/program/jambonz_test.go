package program

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

var jambonzApp = store.Program{URL: "http://app.test/", StatusURL: "/status", Dialect: store.DialectJambonz}

func TestStatusesOfADialledCall(t *testing.T) {
	refused := func(status int, cause store.ReleaseCause) func(*testing.T, *testNode, *fakeLine) {
		return func(_ *testing.T, n *testNode, call *fakeLine) {
			n.at(1)
			ring := call.ringOf("bob")
			for _, r := range []callinfo.Response{{Status: 180}, {Status: 100}, {Status: 180}, {Status: 183, Media: true}, {Status: status}} {
				ring.Responded("to-bob", r)
			}
			ring.OnOutcome("to-bob", store.Ending{Cause: cause, Status: status})
			ring.Responded("to-bob", callinfo.Response{Status: 180})
		}
	}
	scenarios := map[string]scenario{}
	for _, c := range []struct {
		status            int
		cause             store.ReleaseCause
		conclave, jambonz string
	}{
		{480, store.CauseNoAnswer, "no-answer", "failed"}, {603, store.CauseDeclined, "busy", "failed"},
		{600, store.CauseBusy, "busy", "busy"},
		{484, store.CauseNoNumber, "failed", "failed"}, {487, store.CauseNoAnswer, "no-answer", "no-answer"},
	} {
		for i, app := range []store.Program{{}, jambonzApp} {
			name := []string{c.conclave, c.jambonz}[i]
			scenarios[fmt.Sprint(c.status, app.Dialect)] = scenario{
				app: app, verbs: dialBob(""), during: refused(c.status, c.cause),
				want: ringsBob + fmt.Sprintf(`
					1s leave
					1s hook /dialed * dial_call_status=%s dial_sip_status=%d
					1s end program`, name, c.status),
				notified: fmt.Sprintf(`
					0s to-bob trying 100
					1s to-bob ringing 180
					1s to-bob early-media 183
					1s to-bob %s %d *
					1s call completed *`, name, c.status),
			}
		}
	}
	run(t, scenarios)
}

func TestStatusesOfAPlacedCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNode(t, nil)
		p := NewPlaced(n.config, store.Program{StatusURL: "http://app.test/status"}, State{}, callinfo.Call{Direction: "out"})
		p.Responded("out", callinfo.Response{SIPCallID: "first", Status: 180}) // it has overtaken the 100
		p.Responded("out", callinfo.Response{SIPCallID: "first", Status: 410, Phrase: "Moved Away"})
		p.Responded("out", callinfo.Response{SIPCallID: "second", Status: 100})
		p.Conclude("out", store.Ending{Cause: store.CauseNoNumber, Status: 410})()
		n.notifications.check(t, "0s out trying 100\n0s out ringing 180\n0s out failed 410 *", false)
		if last := payload(t, n, 2); last["call_id"] != "first" || last["sip_reason"] != "Moved Away" {
			t.Errorf("the failure is reported as %v", last)
		}
	})
}

func TestAPlacedCallThatIsEndedWhileItRingsHasNotFailed(t *testing.T) {
	for _, app := range []store.Program{{}, jambonzApp} {
		for _, status := range []int{0, 487} { // the response to the CANCEL may be missing
			synctest.Test(t, func(t *testing.T) {
				n := newTestNode(t, nil)
				app.StatusURL = "http://app.test/status"
				p := NewPlaced(n.config, app, State{}, callinfo.Call{Direction: "out"})
				p.Responded("out", callinfo.Response{Status: 180})
				p.Conclude("out", store.Ending{Cause: store.CauseProgram, Status: status})()
				n.notifications.check(t, "0s out trying 100\n0s out ringing 180\n0s out no-answer 487 *", false)
			})
		}
	}
}

func payload(t *testing.T, n *testNode, nth int) (data object) {
	t.Helper()
	if err := json.Unmarshal(n.app.request(nth).body, &data); err != nil {
		t.Fatal(err)
	}
	return data
}

func TestPayloadOfANewCall(t *testing.T) {
	newCall := func(app store.Program, to string) scenario {
		return scenario{
			app: app, hooks: map[string]string{"/": `[{"verb": "hangup"}]`}, want: "0s hook /\n0s end program",
			setup: func(_ *testing.T, n *testNode) {
				n.invite = callinfo.Invite{Source: netip.MustParseAddrPort("192.0.2.1:5060"), Headers: []store.Header{
					{Name: "X-Ticket", Value: "7"}, {Name: "X-Ticket", Value: "8"}, {Name: "from", Value: "<sip:ann@example.com>"},
				}}
			},
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				n.at(0)
				data := payload(t, n, 0)
				sip := data["sip"].(object)
				got := fmt.Sprintln(data["to"], data["sip_reason"], sip["headers"], sip["source_address"],
					data["defaults"].(object)["synthesizer"])
				want := to + " Trying map[X-Ticket:7, 8 call-id:sip-call-id from:<sip:ann@example.com> to:<sip:+200@unknown.invalid>] " +
					"192.0.2.1 map[language:en vendor:default]\n"
				if got != want {
					t.Errorf("got  %swant %s", got, want)
				}
			},
		}
	}
	run(t, map[string]scenario{"conclave": newCall(store.Program{}, "200"), "jambonz": newCall(jambonzApp, "+200")})
}

func TestGatherTimeoutOfEachDialect(t *testing.T) {
	gather := func(properties string) string {
		return `[{"verb": "gather", "id": "menu", "actionHook": "/key"` + properties + `}]`
	}
	timesOut := func(at string) string {
		return "0s answer\n" + at + " hook /key reason=timeout verb_id=menu\n" + at + " end program"
	}
	run(t, map[string]scenario{
		"conclave, by default": {verbs: gather(""), want: timesOut("10s")},
		"conclave, 0":          {verbs: gather(`, "timeout": 0`), want: timesOut("10s")},
		"jambonz, by default":  {app: jambonzApp, verbs: gather(""), want: timesOut("15s")},
		"jambonz, 0": {
			app: jambonzApp, verbs: gather(`, "timeout": 0, "numDigits": 1`),
			during: func(_ *testing.T, n *testNode, call *fakeLine) { n.at(55); call.press("4") },
			want:   "0s answer\n55s hook /key digits=4 reason=dtmfDetected verb_id=menu\n55s end program",
		},
	})
}

func TestActionHookAnswersThatAreNoVerbs(t *testing.T) {
	answers := func(app store.Program, response string, ignored bool) scenario {
		outcome := map[bool]string{true: "2s end program", false: "1s error *\n1s end program-failed"}[ignored]
		return scenario{
			app: app, verbs: `[{"verb": "gather", "timeout": 1, "actionHook": "/key"}, {"verb": "pause", "length": 1}]`,
			hooks: map[string]string{"/key": response},
			want:  "0s answer\n1s hook /key *\n" + outcome,
		}
	}
	run(t, map[string]scenario{
		"an acknowledgement":      answers(store.Program{}, `{"ok": true}`, true),
		"a page":                  answers(store.Program{}, `<html>`, false),
		"a single verb":           answers(store.Program{}, `{"verb": "hangup"}`, false),
		"jambonz: a page":         answers(jambonzApp, `<html>`, true),
		"jambonz: a broken array": answers(jambonzApp, ` [{"verb": `, false),
	})
}

// The files of the fake application last a second, at 16,000 Hz.
func TestSeekOffset(t *testing.T) {
	play := func(properties, want string) scenario {
		verbs := `[{"verb": "play", "url": "/a.wav", "actionHook": "/done", ` + properties + `}]`
		return scenario{verbs: verbs, want: "0s answer\n0s play a.wav\n" + want}
	}
	const quarter = "* hook /done playback_last_offset_pos=16000 playback_milliseconds=250 *\n* end program"
	run(t, map[string]scenario{
		"in seconds": play(`"seekOffset": 0.75`, quarter),
		"in samples": play(`"seekOffset": "12000"`, quarter),
		"the position to resume from": play(`"seekOffset": 4000, "timeoutSecs": 0.5`,
			"* stop a.wav\n* hook /done playback_last_offset_pos=12000 *\n* end program"),
	})
}

func TestCaptureOfTheCalleesDigits(t *testing.T) {
	captures := func(app store.Program, capture, hooks string) scenario {
		return scenario{
			app: app, verbs: dialBob(`, "dtmfHook": "/keys", "dtmfCapture": ` + capture),
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.calleeAnswers("bob")
				bob, ring := n.newLine("to-bob", nil), call.ringOf("bob")
				_ = bob.do("", "", func() { bob.call.Parent, bob.call.Room = "call", ring.Room.ID })
				n.at(2)
				call.press("*1*2")
				n.at(3)
				for _, digit := range []byte("*1*2") {
					if ring.Capture != nil {
						bob.session.CaptureDigit(ring.Capture, digit)
					}
				}
				n.at(4)
				bob.hangUp()
				call.hangUp()
			},
			want: ringsBob + hooks + "\n4s to-bob: end hangup\n4s end hangup\n4s hook /dialed *",
		}
	}
	const byCaller = "\n2s hook /keys dtmf=*1"
	run(t, map[string]scenario{
		"by party":        captures(store.Program{}, `{"parentCall": ["*1"], "childCall": ["*2"]}`, byCaller+"\n3s hook /keys dtmf=*2"),
		"a list":          captures(store.Program{}, `["*1"]`, byCaller),
		"jambonz: a list": captures(jambonzApp, `["*1"]`, byCaller+"\n3s hook /keys dtmf=*1"),
	})
}

// updates executes call updates, one in each second from 1 s on.
func updates(t *testing.T, texts ...string) func(*testing.T, *testNode, *fakeLine) {
	var all [][]control.Command
	for _, text := range texts {
		var update map[string]json.RawMessage
		if err := json.Unmarshal([]byte(text), &update); err != nil {
			t.Fatal(err)
		}
		list, err := Commands(update)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, list)
	}
	return func(t *testing.T, n *testNode, call *fakeLine) {
		for i, list := range all {
			n.at(float64(i + 1))
			for _, k := range list {
				if _, err := call.session.Do(t.Context(), k); err != nil {
					t.Errorf("%s: %v", k.Verb, err)
				}
			}
		}
	}
}

func TestUpdatesWithHooks(t *testing.T) {
	const waits = `[{"verb": "answer"}, {"verb": "pause", "length": 4}]`
	run(t, map[string]scenario{
		"call_status_hook": {
			verbs: waits, during: updates(t, `{"call_status": "completed", "call_status_hook": {"url": "/status/new"}}`),
			want: "0s answer\n1s end program", notified: "1s /status/new call_termination_by=jambonz duration=1",
		},
		"wait_hook": {
			verbs: waits, hooks: map[string]string{"/held": `[{"verb": "say", "text": "wait"}, {"verb": "pause", "length": 9}]`},
			during: updates(t, `{"conf_hold_status": "hold", "wait_hook": "/held"}`, `{"tag": {}}`, `{"conf_hold_status": "unhold"}`),
			want:   "0s answer\n1s hold on\n1s hook /held\n1s play wait\n3s hold off\n4s end program",
		},
	})
	k, err := commandOf(appMessage{Command: "conf:hold-status", Data: []byte(`{"conf_hold_status": "hold", "wait_hook": "/held"}`)})
	if err != nil || k.Hook != (verb.Hook{URL: "/held"}) {
		t.Errorf("by WebSocket: %+v, %v", k, err)
	}
}

func TestRedirectOfBothParties(t *testing.T) {
	for _, text := range []string{
		`{"call_hook": "/caller", "child_call_hook": "/callee"}`, `{"call_hook": "/caller", "child_call": [{"verb": "hangup"}]}`,
	} {
		k, err := commandOf(appMessage{Command: "redirect", Data: []byte(text)})
		if err != nil || k.Verb != control.Split || k.Hook.URL != "/caller" || len(k.Data) == 0 {
			t.Errorf("%s: %+v, %v", text, k, err)
		}
	}
	run(t, map[string]scenario{"it needs a callee": {
		verbs: `[{"verb": "pause", "length": 2}]`, want: "2s end program",
		during: func(t *testing.T, n *testNode, call *fakeLine) {
			n.at(1)
			_, err := call.session.Do(t.Context(), control.Command{Verb: control.Split, Data: []byte(`{}`)})
			if !errors.Is(err, callinfo.ErrNotNow) {
				t.Errorf("got %v", err)
			}
		},
	}})
}
