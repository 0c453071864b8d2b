package program

import (
	"errors"
	"strings"
	"testing"
)

// presses has the caller press digits at a time.
func presses(at float64, digits string) func(*testing.T, *testNode, *fakeLine) {
	return func(_ *testing.T, n *testNode, call *fakeLine) {
		n.at(at)
		call.press(digits)
	}
}

func hangsUp(at float64) func(*testing.T, *testNode, *fakeLine) {
	return func(_ *testing.T, n *testNode, call *fakeLine) {
		n.at(at)
		call.hangUp()
	}
}

func TestSay(t *testing.T) {
	run(t, map[string]scenario{
		"answers, and loops": {
			verbs: `[{"verb": "say", "text": "hello", "loop": 2}]`,
			want: `
				0s answer
				0s play hello
				1s play hello
				2s end program`,
		},
		"early media": {
			verbs: `[{"verb": "say", "text": "hello", "earlyMedia": true}]`,
			want: `
				0s play hello
				1s end program`,
		},
		"its voice overrides the configured one": {
			verbs: `[{"verb": "config", "synthesizer": {"voice": "bob"}}, {"verb": "say", "text": "one"},
				{"verb": "say", "text": "two", "synthesizer": {"voice": "eve"}}]`,
			want: `
				0s answer
				0s play one by bob
				1s play two by eve
				2s end program`,
		},
		"a failure skips only this verb": {
			verbs: `[{"verb": "say", "text": "missing"}, {"verb": "say", "text": "next"}]`,
			want: `
				0s error say: *404 Not Found
				0s answer
				0s play next
				1s end program`,
		},
	})
}

func TestPlay(t *testing.T) {
	run(t, map[string]scenario{
		"the offset applies to the first file": {
			verbs: `[{"verb": "play", "url": ["/a.wav", "https://cdn.test/b.wav"], "seekOffset": 0.25, "actionHook": "/done"}]`,
			want: `
				0s answer
				0s play a.wav
				0.75s play cdn.test/b.wav
				1.75s hook /done playback_last_offset_pos=16000 playback_milliseconds=1750 playback_seconds=1 reason=playCompleted
				1.75s end program`,
		},
		"the timeout ends an endless loop": {
			verbs: `[{"verb": "play", "url": "/a.wav", "loop": "forever", "timeoutSecs": 1.5}]`,
			want: `
				0s answer
				0s play a.wav
				1s play a.wav
				1.5s stop a.wav
				1.5s end program`,
		},
		"the hook learns of a failure": {
			verbs: `[{"verb": "play", "url": "/missing.wav", "actionHook": "/done"}]`,
			want: `
				0s error play: *404 Not Found
				0s hook /done reason=playFailed status=fail
				0s end program`,
		},
		"a blocked URL is not fetched": {
			verbs: `[{"verb": "play", "url": "https://blocked.test/a.wav"}]`,
			want: `
				0s error play: blocked by the operator
				0s end program`,
		},
	})
}

func TestGather(t *testing.T) {
	gather := func(properties string) string {
		return `[{"verb": "gather", "actionHook": "/digits", "say": {"text": "menu"}, ` + properties + `}]`
	}
	const prompted = "0s answer\n0s play menu"
	run(t, map[string]scenario{
		"a digit interrupts the prompt, and the hook's verbs follow": {
			verbs: gather(`"numDigits": 2`), during: presses(0.5, "123"),
			hooks: map[string]string{"/digits": `[{"verb": "say", "text": "thanks"}]`},
			want: prompted + `
				0.5s stop menu
				0.5s hook /digits digits=12 reason=dtmfDetected
				0.5s play thanks
				1.5s end program`,
		},
		"the timeout starts after the prompt": {
			verbs: gather(`"timeout": 3`),
			want: prompted + `
				4s hook /digits reason=timeout
				4s end program`,
		},
		"the finishing key is not reported": {
			verbs: gather(`"finishOnKey": "#"`), during: presses(2, "42#"),
			want: prompted + `
				2s hook /digits digits=42 reason=dtmfDetected
				2s end program`,
		},
		"the inter-digit timeout completes the input": {
			verbs: gather(`"interDigitTimeout": 2`), during: presses(2, "42"),
			want: prompted + `
				4s hook /digits digits=42 reason=dtmfDetected
				4s end program`,
		},
		"too few digits are a timeout": {
			verbs: gather(`"minDigits": 3, "finishOnKey": "#"`), during: presses(2, "42#"),
			want: prompted + `
				2s hook /digits reason=timeout
				2s end program`,
		},
		"without barge-in the prompt goes on": {
			verbs: gather(`"dtmfBargein": false`), during: presses(0.5, "7"),
			want: prompted + `
				5.5s hook /digits digits=7 reason=dtmfDetected
				5.5s end program`,
		},
		"digits during the prompt can be ignored": {
			verbs: gather(`"listenDuringPrompt": false, "timeout": 1`), during: presses(0.5, "7"),
			want: prompted + `
				2s hook /digits reason=timeout
				2s end program`,
		},
		"type-ahead counts for two seconds": {
			verbs: `[{"verb": "pause", "length": 4}, {"verb": "gather", "numDigits": 1, "actionHook": "/digits"}]`,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1.5)
				call.press("1")
				n.at(2.5)
				call.press("2")
			},
			want: `
				4s answer
				4s hook /digits digits=2 reason=dtmfDetected
				4s end program`,
		},
		"a full DTMF buffer drops the oldest digit": {
			verbs:  `[{"verb": "pause", "length": 1}, {"verb": "gather", "numDigits": 1, "actionHook": "/digits"}]`,
			during: presses(0.5, "12"+strings.Repeat("3", 63)),
			want: `
				1s answer
				1s hook /digits digits=2 reason=dtmfDetected
				1s end program`,
		},
		"no hook after a hangup": {
			verbs: gather(`"numDigits": 1`), during: hangsUp(2),
			want: prompted + `
				2s end hangup`,
		},
	})
}

func TestDTMF(t *testing.T) {
	run(t, map[string]scenario{
		"w pauses": {
			verbs: `[{"verb": "dtmf", "dtmf": "1wa"}]`,
			want: `
				0s answer
				0s send 1
				0.75s send A
				1s end program`,
		},
		"a failure skips the remaining digits": {
			verbs: `[{"verb": "dtmf", "dtmf": "12"}]`, refuses: map[string]error{"Press": errors.New("relayed")},
			want: `
				0s answer
				0s error relayed
				0s end program`,
		},
	})
}
