package program

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/jambonz/control"
)

// expect checks all messages that have arrived since the last check.
func (s *appSocket) expect(t *testing.T, patterns ...string) {
	t.Helper()
	synctest.Wait()
	for _, want := range patterns {
		if len(s.received) == 0 {
			t.Errorf("no message, want %s", want)
		} else if got := <-s.received; !matches(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for len(s.received) > 0 {
		t.Errorf("unexpected message %s", <-s.received)
	}
}

func TestListen(t *testing.T) {
	listen := func(properties string) string {
		return `[{"verb": "listen", "actionHook": "/listened", ` + properties + `}]`
	}
	run(t, map[string]scenario{
		"audio and DTMF until the finishing key": {
			verbs: listen(`"url": "/audio", "playBeep": true, "passDtmf": true, "finishOnKey": "#", "metadata": {"ticket": 7}`),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				audio := <-n.app.sockets
				n.at(2)
				call.speak(20 * time.Millisecond)
				call.press("5")
				audio.expect(t, `{*"callSid":"call"*"ticket":7*}`, "320 bytes", `{"dtmf":"5","event":"dtmf"}`)
				call.command(t, control.Command{Verb: control.Pause, On: true})
				call.speak(20 * time.Millisecond)
				audio.expect(t)
				n.at(4)
				call.press("#")
			},
			want: `
				0s answer
				0s play tone-beep
				1s stream on
				4s stream off
				4s hook /listened dial_call_duration=3 digits=#
				4s end program`,
		},
		"maxLength": {
			verbs: listen(`"url": "/audio", "maxLength": 6`),
			want: `
				0s answer
				0s stream on
				6s stream off
				6s hook /listened dial_call_duration=6
				6s end program`,
		},
		"the application disconnects": {
			verbs: listen(`"url": "/audio"`),
			during: func(_ *testing.T, n *testNode, _ *fakeLine) {
				n.at(2)
				(<-n.app.sockets).send(`{"type": "disconnect"}`)
			},
			want: `
				0s answer
				0s stream on
				2s stream off
				2s hook /listened dial_call_duration=2
				2s end program`,
		},
		"the server is down": {
			verbs: listen(`"url": "wss://down.test/"`),
			want: `
				0s answer
				0s error *listen: *connection refused
				0s hook /listened dial_call_duration=0
				0s end program`,
		},
		"in the background, by config": {
			verbs: `[{"verb": "config", "listen": {"url": "/audio"}}, {"verb": "say", "text": "hello"},
				{"verb": "config", "listen": {"enable": false}}, {"verb": "pause", "length": 1}]`,
			want: `
				0s stream on
				0s answer
				0s play hello
				1s stream off
				2s end program`,
		},
	})
}

func TestVoiceMail(t *testing.T) {
	const voiceMail = `[{"verb": "voicemail", "mail": "bob@example.com", "maxLength": 30, "actionHook": "/recorded"}]`
	const recording = `
		0s answer
		0s enter "Voice mail from 100 to 200" as moderator
		0s play tone-beep
		1s stream on`
	speaks := func(length time.Duration, then func(*fakeLine)) func(*testing.T, *testNode, *fakeLine) {
		return func(_ *testing.T, n *testNode, call *fakeLine) {
			n.at(5)
			call.speak(length)
			then(call)
		}
	}
	run(t, map[string]scenario{
		"ended by #": {
			verbs: voiceMail, during: speaks(3*time.Second, func(call *fakeLine) { call.press("#") }),
			want: recording + `
				5s leave
				5s stream off
				5s mail bob@example.com RIFF
				5s hook /recorded duration=3
				5s end program`,
		},
		"ended by a hangup": {
			verbs: voiceMail, during: speaks(3*time.Second, (*fakeLine).hangUp),
			want: recording + `
				5s end hangup
				5s mail bob@example.com RIFF
				5s hook /recorded duration=3`,
		},
		"a call that moves leaves both parts": {
			verbs: voiceMail,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(5)
				call.speak(3 * time.Second)
				call = n.failover(t, call)
				n.at(8)
				call.speak(2 * time.Second)
				call.press("#")
			},
			want: recording + `
				5s failover
				5s mail bob@example.com RIFF
				5s stream on
				8s leave
				8s stream off
				8s mail bob@example.com RIFF
				8s hook /recorded
				8s end program`,
		},
		"less than a second is not mailed": {
			verbs: voiceMail, during: speaks(time.Second/2, func(*fakeLine) {}),
			want: recording + `
				31s leave
				31s stream off
				31s hook /recorded duration=0
				31s end program`,
		},
		"the e-mail fails": {
			verbs: voiceMail, refuses: map[string]error{"Mail": errors.New("no mail server")},
			during: speaks(time.Second, func(call *fakeLine) { call.press("#") }),
			want: recording + `
				5s leave
				5s stream off
				5s mail bob@example.com RIFF
				5s error voicemail: no mail server
				5s hook /recorded duration=1
				5s end program`,
		},
		"recording is impossible": {
			verbs: voiceMail, refuses: map[string]error{"admission": errors.New("full")},
			want: `
				0s answer
				0s enter "Voice mail from 100 to 200" as moderator
				0s error voicemail: *limit
				0s end program-failed`,
		},
	})
}
