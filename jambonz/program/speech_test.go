package program

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/store"
)

func (l *fakeLine) Recognize(r Recognition) (stop func(bool), err error) {
	if err := l.Answer(); err != nil {
		return nil, err
	}
	err = l.do("Recognize", "recognize "+r.Language+" "+strings.Join(r.Hints, ","), func() { l.speech = &r })
	stopped := sync.OnceFunc(func() { _ = l.do("", "stop recognizing", nil) })
	return func(bool) { stopped() }, err
}

func (l *fakeLine) recognition() *Recognition {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.speech
}

// withRecognizer configures one. The fake line stands in for it.
func withRecognizer(t *testing.T, n *testNode) {
	backend, err := recognizer.ParseBackend("ws://recognizer.test/", "")
	if err != nil {
		t.Fatal(err)
	}
	n.config.Recognizer = recognizer.New(recognizer.Config{Primary: backend})
}

// says has the caller begin an utterance at a time. Each of the results follows a second later, and the last one is final.
func says(at float64, results ...string) func(*testing.T, *testNode, *fakeLine) {
	return func(_ *testing.T, n *testNode, call *fakeLine) {
		n.at(at)
		sink := call.recognition().Begin()
		for i, text := range results {
			n.at(at + float64(i+1))
			if text != "" {
				sink.Recognized(recognizer.Result{Text: text, Final: i == len(results)-1, Confidence: 0.5})
			}
		}
		sink.Done(nil)
	}
}

func TestGatherSpeech(t *testing.T) {
	gather := func(properties string) string {
		return `[{"verb": "gather", "actionHook": "/heard", "timeout": 3, ` + properties + `}]`
	}
	const listening = "0s answer\n0s recognize en\n"
	run(t, map[string]scenario{
		"a final result ends it, even after the timeout": {
			setup: withRecognizer, during: says(2, "sales", "sales please"),
			verbs: gather(`"input": ["speech"], "partialResultHook": "/partial",
				"recognizer": {"language": "en-GB", "hints": [{"phrase": "sales", "boost": 5}]}`),
			want: `
				0s answer
				0s recognize en-GB sales
				3s hook /partial speech=map[alternatives:[map[confidence:0.5 transcript:sales]] channel_tag:1 is_final:false language_code:en-GB]
				4s stop recognizing
				4s hook /heard reason=speechDetected speech=map[alternatives:[map[confidence:0.5 transcript:sales please]] * is_final:true *]
				4s end program`,
		},
		"noise delays the timeout until it is over": {
			setup: withRecognizer, verbs: gather(`"input": ["speech"]`), during: says(2, "", ""),
			want: listening + `4s stop recognizing
				4s hook /heard reason=timeout
				4s end program`,
		},
		"digits still work": {
			setup: withRecognizer, verbs: gather(`"input": ["speech", "digits"], "numDigits": 1`), during: presses(1, "4"),
			want: listening + `1s stop recognizing
				1s hook /heard digits=4 reason=dtmfDetected
				1s end program`,
		},
		"enough words interrupt the prompt": {
			setup: withRecognizer, during: says(0.5, "no", "no thanks", "no thanks"), concurrent: true,
			verbs: gather(`"input": ["speech"], "bargein": true, "minBargeinWordCount": 2, "say": {"text": "offer", "loop": 9}`),
			want: listening + `0s play offer
				1s play offer
				2s play offer
				2.5s stop offer
				3.5s stop recognizing
				3.5s hook /heard reason=speechDetected *
				3.5s end program`,
		},
		"a failed recognizer is an outcome": {
			setup: withRecognizer, verbs: gather(`"input": ["speech"]`),
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.recognition().Begin().Done(recognizer.ErrFailed)
			},
			want: listening + `1s stop recognizing
				1s hook /heard details=the speech recognizer has failed reason=error
				1s end program`,
		},
		"without funds it takes digits": {
			setup: withRecognizer, verbs: gather(`"input": ["speech", "digits"], "numDigits": 1`), during: presses(1, "4"),
			refuses: map[string]error{"Recognize": errors.New("no funds")},
			want: `
				0s answer
				0s error gather: no funds
				1s hook /heard digits=4 reason=dtmfDetected
				1s end program`,
		},
		"without a recognizer its properties are ignored": {
			verbs: gather(`"input": ["speech", "digits"], "numDigits": 1, "bargein": "yes"`),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				presses(1, "4")(t, n, call)
				n.at(2)
				if !slices.ContainsFunc(call.trace, func(step string) bool { return strings.Contains(step, "bargein, input by speech") }) {
					t.Errorf("%q", call.trace)
				}
			},
			want: `
				0s answer
				1s hook /heard digits=4 reason=dtmfDetected
				1s end program`,
		},
		"without a recognizer, speech alone refuses the whole list": {
			hooks: map[string]string{"/": `[{"verb": "answer"}, {"verb": "gather", "input": ["speech"]}]`},
			want: `
				0s hook /*
				0s error *verb 2: gather: speech is not recognized here*
				0s end program-failed`,
		},
	})
}

func TestTranscribe(t *testing.T) {
	run(t, map[string]scenario{
		"runs until its hook has verbs": {
			setup: withRecognizer, during: says(1, "good", "goodbye"),
			verbs: `[{"verb": "config", "recognizer": {"language": "de"}}, {"verb": "transcribe", "transcriptionHook": "/text"}]`,
			hooks: map[string]string{"/text": `[{"verb": "hangup"}]`},
			want: `
				0s answer
				0s recognize de
				3s hook /text speech=*goodbye*
				3s stop recognizing
				3s end program`,
		},
		"ends with the money": {
			setup: withRecognizer, verbs: `[{"verb": "transcribe", "transcriptionHook": "/text"}]`,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				call.recognition().Refused(store.ErrInsufficientFunds)
			},
			want: `
				0s answer
				0s recognize en
				1s stop recognizing
				1s error transcribe: *funds*
				1s end program`,
		},
		"the last words outlast the call": {
			setup: withRecognizer, verbs: `[{"verb": "transcribe", "transcriptionHook": "/text"}]`,
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				sink := call.recognition().Begin()
				n.at(2)
				call.hangUp()
				n.at(3)
				sink.Recognized(recognizer.Result{Text: "goodbye", Final: true})
				sink.Done(nil)
			},
			want: `
				0s answer
				0s recognize en
				2s end hangup
				3s hook /text speech=*goodbye*`,
		},
		"during a dial, through a failover": {
			setup: withRecognizer, verbs: dialBob(`, "transcribe": {"transcriptionHook": "/text", "channel": 1}`),
			hooks: map[string]string{"/text": `[{"verb": "hangup"}]`, "/dialed": `[{"verb": "pause", "length": 1}]`}, concurrent: true,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.calleeAnswers("bob")
				n.at(3)
				call = n.failover(t, call)
				says(4, "hello")(t, n, call)
				n.at(9)
				call.release()
			},
			want: ringsBob + `
				2s recognize en
				3s failover
				3s recognize en
				5s hook /text speech=*hello*channel_tag:1*
				9s released
				9s stop recognizing
				9s hook /dialed *
				10s end program`,
		},
		"in the background, through a failover": {
			setup: withRecognizer,
			verbs: `[{"verb": "config", "transcribe": {"transcriptionHook": "/text", "recognizer": {"interim": true, "hints": ["a"]}}},
				{"verb": "pause", "length": 5}, {"verb": "config", "transcribe": {"enable": false}}, {"verb": "pause", "length": 1}]`,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				says(2, "good", "goodbye")(t, n, n.failover(t, call))
			},
			want: `
				0s answer
				0s recognize en a
				1s failover
				1s recognize en a
				3s hook /text speech=*good]*is_final:false*
				4s hook /text speech=*goodbye*is_final:true*
				6s stop recognizing
				7s end program`,
		},
	})
}
