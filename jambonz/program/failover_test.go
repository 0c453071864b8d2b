package program

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestStateJSONIsFrozen(t *testing.T) {
	at := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	listen := parse(t, `[{"verb": "listen", "url": "wss://app.example/audio", "name": "bot", "mixType": "stereo", "sampleRate": 16000,
		"wsAuth": {"username": "user", "password": "password"}, "metadata": {"ticket": 7}, "actionHook": "/listened", "finishOnKey": "#",
		"maxLength": 60, "passDtmf": true, "playBeep": true, "bidirectionalAudio": {"enabled": false}, "enable": true}]`)
	wiretest.Frozen(t, "state", State{
		Source:     1,
		Hook:       verb.Hook{URL: "https://app.example/", Method: "GET", Auth: verb.Auth{Username: "user", Password: "password"}},
		StatusHook: verb.Hook{URL: "/status"},
		Parent:     "parent",
		Begun:      true,
		Verbs:      parse(t, `[{"verb": "say", "text": "Hello", "unknown": true}]`),
		Due:        &Due{Hook: verb.Hook{URL: "/dialed"}, Data: object{"dial_sip_status": 200}},
		Until:      at.Add(time.Hour),
		Place:      &queueing.Place{Queue: "sales", Call: "call", Part: queueing.Attended, Priority: 5, Since: at},
		Stream:     listen[0].Does.(*verb.Listen),
		Tag:        json.RawMessage(`{"ticket":7}`),
		Voice:      verb.Voice{Language: "en-US", Name: "bob"},
		Notify:     true,
	})
}

func failsOver(at float64) func(*testing.T, *testNode, *fakeLine) {
	return func(t *testing.T, n *testNode, call *fakeLine) {
		n.at(at)
		n.failover(t, call)
	}
}

func TestFailover(t *testing.T) {
	run(t, map[string]scenario{
		"the running verb starts again, and the old node reports no end": {
			verbs: `[{"verb": "say", "text": "one"}, {"verb": "say", "text": "two"}]`, during: failsOver(1.5),
			want: `
				0s answer
				0s play one
				1s play two
				1.5s failover
				1.5s play two
				2.5s end program`,
			notified: `2.5s call completed *`,
		},
		"a bridged call goes on from the frozen state": {
			verbs: `[{"verb": "tag", "data": {"ticket": 7}},
				{"verb": "config", "synthesizer": {"voice": "eve"}, "listen": {"url": "/audio"}},
				{"verb": "dial", "target": [{"type": "user", "name": "bob"}], "timeLimit": 20, "actionHook": "/dialed"},
				{"verb": "say", "text": "bye"}]`,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.calleeAnswers("bob")
				n.at(5)
				state := call.savedState(t)
				state.Until = state.Until.UTC()
				n.failoverWith(call, wiretest.Frozen(t, "bridged", state))
			},
			want: "0s stream on" + ringsBob + `
				5s failover
				5s stream on
				22s leave
				22s hook /dialed customerData=map[ticket:7] dial_call_sid=to-bob dial_call_status=completed dial_sip_status=200
				22s play bye by eve
				23s end program`,
		},
		"nobody is dialled twice": {
			verbs: dialBob(""),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call = n.failover(t, call)
				n.at(3)
				call.release()
			},
			want: ringsBob + `
				2s failover
				3s released
				3s hook /dialed dial_call_sid= dial_call_status=no-answer dial_sip_status=487
				3s end program`,
		},
		"a conference is not entered again": {
			verbs: joinTeam(""),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call = n.failover(t, call)
				n.at(9)
				call.release()
			},
			want: `
				0s answer
				0s enter "team" as moderator
				2s failover
				9s released
				9s hook /left
				9s end program`,
		},
		"a REFER is not repeated": {
			verbs: `[{"verb": "sip:refer", "referTo": "300", "actionHook": "/referred"}]`, during: failsOver(2),
			want: `
				0s answer
				0s refer 300
				2s failover
				2s hook /referred refer_status=202
				2s end program`,
		},
		"the fallback URL stays in use": {
			app:    store.Program{URL: "http://app.test/", FallbackURL: "https://fallback.test/"},
			hooks:  map[string]string{"/": "500", "fallback.test/": `[{"verb": "gather", "timeout": 3, "actionHook": "/digits"}]`},
			during: failsOver(2),
			want: `
				0s hook /
				0s error *500*
				0s hook fallback.test/
				0s answer
				2s failover
				5s hook fallback.test/digits reason=timeout
				5s end program`,
		},
		"a waiting caller keeps its place": {
			verbs: enqueueSales(`, "timeout": 30`), during: failsOver(20),
			want: queued + `
				0s play music
				20s failover
				20s queue sales: waits
				20s play music
				30s stop music
				30s queue left timeout
				30s hook /queued queue_result=timeout * queue_time=30
				30s end program`,
		},
		"a brief state starts the application again": {
			verbs: `[{"verb": "tag", "data": {"ticket": 7}}, {"verb": "pause", "length": 9}]`,
			hooks: map[string]string{"/": `[{"verb": "hangup"}]`},
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				n.failoverWith(call, call.savedState(t).Brief())
			},
			want: `
				2s failover
				2s hook / customerData=map[ticket:7]
				2s end program`,
		},
		"a WebSocket reconnects": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				old := n.accept(t, `[{"verb": "pause", "length": 3}, {"verb": "hangup"}]`)
				n.at(2)
				n.failover(t, call)
				old.expect(t, "closed 1001")
				(<-n.app.sockets).expect(t, `*"type":"session:reconnect"*`)
			},
			want: `
				2s failover
				5s end program`,
		},
	})
}

func TestPausedStreamStaysPausedAfterFailover(t *testing.T) {
	run(t, map[string]scenario{"listen": {
		verbs: `[{"verb": "listen", "url": "/audio", "maxLength": 3}]`,
		during: func(t *testing.T, n *testNode, call *fakeLine) {
			n.at(1)
			if _, err := call.session.Do(t.Context(), control.Command{Verb: control.Pause, On: true}); err != nil {
				t.Fatal(err)
			}
			<-n.app.sockets
			call = n.failover(t, call)
			socket := <-n.app.sockets
			socket.expect(t, `*"callSid":"call"*`)
			n.at(2)
			call.mu.Lock()
			wire := call.wire
			call.mu.Unlock()
			wire.Push([]int16{1}, []int16{1})
			n.at(5)
			socket.expect(t, "closed 1000")
		},
		want: `
			0s answer
			0s stream on
			1s failover
			1s stream on
			4s stream off
			4s end program`,
	}})
}
