package program

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// dialBob is a dial verb with further properties, and ringsBob the transcript of its start.
func dialBob(properties string) string {
	return `[{"verb": "dial", "target": [{"type": "user", "name": "bob"}], "actionHook": "/dialed"` + properties + `}]`
}

const ringsBob = `
	0s answer
	0s enter "100 to bob" as moderator
	0s ring bob`

// bobTalks has the callee answer after two seconds, and hang up after ten.
func bobTalks(_ *testing.T, n *testNode, call *fakeLine) {
	n.at(2)
	call.calleeAnswers("bob")
	n.at(10)
	call.release()
}

func TestDial(t *testing.T) {
	const both = `[{"verb": "dial", "target": [{"type": "user", "name": "bob"}, {"type": "phone", "number": "300"}], "actionHook": "/dialed"}]`
	run(t, map[string]scenario{
		"the callee answers and hangs up": {
			verbs: dialBob(""), during: bobTalks,
			want: ringsBob + `
				10s released
				10s hook /dialed dial_call_sid=to-bob dial_call_status=completed dial_sip_status=200
				10s end program`,
			notified: `
				0s to-bob trying 100
				2s to-bob in-progress 200
				10s to-bob completed 200 call_termination_by=jambonz duration=8
				10s call completed 200 call_termination_by=jambonz duration=10`,
		},
		"the hook is called after the caller has hung up": {
			verbs: dialBob(""),
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.calleeAnswers("bob")
				n.at(3)
				call.hangUp()
			},
			want: ringsBob + `
				3s end hangup
				3s hook /dialed dial_call_sid=to-bob dial_call_status=completed dial_sip_status=200`,
		},
		"ring timeout, without answering the caller": {
			verbs: dialBob(`, "timeout": 20, "answerOnBridge": true`),
			want: `
				0s enter "100 to bob" as moderator
				0s ring bob
				20s leave
				20s hook /dialed dial_call_sid=to-bob dial_call_status=no-answer dial_sip_status=487
				20s end program`,
			notified: `
				0s to-bob trying 100
				20s to-bob no-answer 487 *
				20s call *`,
		},
		"each target that rings when the caller hangs up has one final status": {
			verbs: both,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.hangUp()
				n.at(3)
				call.calleeFails("bob", store.CauseCancelled)
			},
			want: ringsBob + `
				0s ring 300
				2s end hangup
				2s hook /dialed dial_call_sid=to-bob dial_call_status=no-answer dial_sip_status=487`,
			notified: `
				0s to-bob trying 100
				0s to-300 trying 100
				2s to-bob no-answer 487 *
				2s to-300 no-answer 487 *
				2s call completed *`,
		},
		"no target's end is reported twice": {
			verbs: strings.TrimSuffix(both, "}]") + `, "timeout": 2}, {"verb": "pause", "length": 2}]`,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.calleeFails("bob", store.CauseBusy)
				n.at(3)
				call.calleeFails("300", store.CauseCancelled)
			},
			want: ringsBob + `
				0s ring 300
				2s leave
				2s hook /dialed dial_call_sid=to-300 dial_call_status=no-answer dial_sip_status=487
				4s end program`,
			notified: `
				0s to-bob trying 100
				0s to-300 trying 100
				1s to-bob busy 486 *
				2s to-300 no-answer 487 *
				4s call completed *`,
		},
		"the first answer cancels the other targets": {
			verbs: both,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				if pacing.IsClosed(call.ringOf("bob").Over) {
					t.Error("bob was cancelled before anybody answered")
				}
				call.calleeAnswers("300")
				n.at(2)
				if !pacing.IsClosed(call.ringOf("bob").Over) {
					t.Error("bob still rings")
				}
				if !call.ringOf("bob").AnsweredElsewhere() {
					t.Error("bob has a missed call")
				}
				call.release()
			},
			want: ringsBob + `
				0s ring 300
				2s released
				2s hook /dialed dial_call_sid=to-300 dial_call_status=completed dial_sip_status=200
				2s end program`,
		},
		"busy outranks other failures": {
			verbs: both,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.calleeFails("bob", store.CauseBusy)
				n.at(2)
				call.calleeFails("300", store.CauseNoNumber)
			},
			want: ringsBob + `
				0s ring 300
				2s leave
				2s hook /dialed dial_call_sid=to-bob dial_call_status=busy dial_sip_status=486
				2s end program`,
		},
		"a forbidden target": {
			verbs: dialBob(""), refuses: map[string]error{"Ring": errors.New("no funds")},
			want: `
				0s answer
				0s enter "100 to bob" as moderator
				0s error dial bob: no funds
				0s leave
				0s hook /dialed dial_call_sid= dial_call_status=failed dial_sip_status=403
				0s end program`,
		},
		"nobody is rung if the bridge cannot be opened": {
			verbs: dialBob(""), refuses: map[string]error{"admission": errors.New("full")},
			want: `
				0s answer
				0s enter "100 to bob" as moderator
				0s hook /dialed dial_call_sid= dial_call_status=failed dial_sip_status=503
				0s end program`,
		},
		"time limit and DTMF capture": {
			verbs: dialBob(`, "timeLimit": 5, "dtmfCapture": ["*2"], "dtmfHook": "/status/dtmf"`),
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.press("*2") // before the answer
				n.at(2)
				call.calleeAnswers("bob")
				n.at(3)
				call.press("1*22")
			},
			want: ringsBob + `
				7s leave
				7s hook /dialed * dial_call_status=completed *
				7s end program`,
			notified: `
				0s to-bob trying 100
				2s to-bob in-progress 200
				3s /status/dtmf dtmf=*2
				7s to-bob completed *
				7s call completed *`,
		},
		"dialMusic plays until the answer": {
			verbs: dialBob(`, "dialMusic": "/ring.wav"`), concurrent: true,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1.5)
				call.calleeAnswers("bob")
				n.at(4)
				call.release()
			},
			want: ringsBob + `
				0s play ring.wav
				1s play ring.wav
				1.5s stop ring.wav
				4s released
				4s hook /dialed *
				4s end program`,
		},
		"listen lasts while the two talk": {
			verbs: dialBob(`, "listen": {"url": "/audio"}`), during: bobTalks,
			want: ringsBob + `
				2s stream on
				10s released
				10s stream off
				10s hook /dialed *
				10s end program`,
		},
	})
}

func TestConfirmHook(t *testing.T) {
	confirms := func(verbs, want string) scenario {
		return scenario{
			app:   store.Program{URL: "http://app.test/", Trusted: []string{"pbx.test"}},
			verbs: dialBob(`, "confirmHook": "/confirm", "callerId": "555"`), hooks: map[string]string{"/confirm": verbs},
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				r := call.ringOf("bob")
				if r.Shown != "555" || !slices.Equal(r.Trusted, []string{"pbx.test"}) {
					t.Errorf("%+v", r)
				}
				callee := n.newLine("bob", nil)
				callee.call.Parent, callee.call.Status = "call", call.Call().Status
				callee.session.Start(store.Program{}, *r.Confirm, false)
				n.at(3)
				callee.hangUp()
				call.hangUp()
			},
			want: ringsBob + "\n1s hook /confirm" + want + "\n3s end hangup\n3s hook /dialed *",
		}
	}
	run(t, map[string]scenario{
		"the callee joins after the verbs": confirms(`[{"verb": "say", "text": "accept?"}]`, `
			1s bob: play accept?
			2s bob: join the parent
			3s bob: end hangup`),
		"the callee may not dial": confirms(dialBob(""), `
			1s bob: error *dial cannot be used*
			1s bob: end program-failed`),
	})
}

func TestRefer(t *testing.T) {
	const refer = `[{"verb": "sip:refer", "referTo": "300", "actionHook": "/referred", "eventHook": "/status/refer"}]`
	run(t, map[string]scenario{
		"the transfer succeeds": {
			verbs: refer,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.notify <- 180
				n.at(2)
				call.notify <- 200
			},
			want: `
				0s answer
				0s refer 300
				2s refer ended 200
				2s hook /referred final_referred_call_status=200 refer_status=202
				2s end program`,
			notified: `
				1s /status/refer event=transfer-status refer_status=180
				2s /status/refer event=transfer-status refer_status=200
				2s call completed *`,
		},
		"no NOTIFY comes": {
			verbs: refer,
			want: `
				0s answer
				0s refer 300
				30s refer ended 0
				30s hook /referred refer_status=202
				30s end program`,
		},
		"the phone rejects the REFER": {
			verbs: refer, refuses: map[string]error{"Refer": &signaling.StatusError{Status: 405}},
			want: `
				0s answer
				0s hook /referred refer_status=405
				0s end program`,
		},
		"the REFER cannot be sent": {
			verbs: refer, refuses: map[string]error{"Refer": errors.New("not allowed")},
			want: `
				0s answer
				0s error sip:refer: not allowed
				0s hook /referred refer_status=500
				0s end program`,
		},
	})
}
