package program

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/store"
)

var overWebSocket = store.Program{URL: "ws://app.test/control"}

// await skips to the next message of a type.
func (s *appSocket) await(t *testing.T, kind string) socketMessage {
	t.Helper()
	for synctest.Wait(); len(s.received) > 0; {
		var m socketMessage
		if json.Unmarshal([]byte(<-s.received), &m) == nil && m.Type == kind {
			return m
		}
	}
	t.Fatalf("no %s has arrived", kind)
	return socketMessage{}
}

// accept takes the session's WebSocket, and answers the new call with verbs.
func (n *testNode) accept(t *testing.T, verbs string) *appSocket {
	s := <-n.app.sockets
	if s.path != "/control" || s.protocol != "ws.jambonz.org" {
		t.Errorf("a WebSocket to %s with the subprotocol %q", s.path, s.protocol)
	}
	s.ack(s.await(t, "session:new"), verbs)
	s.await(t, "call:status")
	return s
}

func TestWebSocket(t *testing.T) {
	const gather = `[{"verb": "gather", "timeout": 1, "actionHook": "/digits"}]`
	run(t, map[string]scenario{
		"hooks, then the idle timeout": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				s := n.accept(t, gather)
				n.at(1.5)
				m := s.await(t, "verb:hook")
				if m.Hook != "/digits" || m.Data["reason"] != "timeout" {
					t.Errorf("%+v", m)
				}
				s.ack(m, `[{"verb": "say", "text": "bye"}]`)
				n.at(13)
				s.expect(t, `*"call_status":"completed"*`, "closed 1000")
			},
			want: `
				0s answer
				1.5s play bye
				12.5s end program`,
		},
		"commands": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				s := n.accept(t, "")
				n.start(t, "bob", `[{"verb": "pause", "length": 60}]`)
				for i, command := range []string{
					`"command": "redirect", "data": [{"verb": "pause", "length": 30}]`,
					`"command": "mute:status", "data": {"mute_status": "mute"}`,
					`"command": "conf:mute-status", "data": "unmute"`,
					`"command": "sing"`,
					`"command": "call:status", "callSid": "bob", "data": "completed"`,
					`"command": "redirect", "queueCommand": true, "data": [{"verb": "hangup"}]`,
				} {
					n.at(float64(i + 1))
					s.send(`{"type": "command", ` + command + `}`)
				}
				if m := s.await(t, "jambonz:error"); !strings.Contains(m.Data["error"].(string), "sing") {
					t.Errorf("%+v", m)
				}
			},
			want: `
				2s mute on
				3s mute off
				4s error *"sing"*
				5s bob: end program
				31s end program`,
		},
		"notifyEvents": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				s := n.accept(t, `[{"verb": "config", "notifyEvents": true}, {"verb": "pause", "length": 1, "id": "p"}]`)
				n.at(2)
				s.expect(t, `*"event":"starting"*"id":"p"*"verb:status"*`, `*"event":"finished"*"id":"p"*"verb:status"*`)
			},
			want: `11s end program`,
		},
		"an unanswered hook is repeated after a reconnect": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				s := n.accept(t, gather)
				n.at(1.5)
				first := s.await(t, "verb:hook")
				n.app.setDown(true)
				s.conn.Close()
				n.at(2)
				n.app.setDown(false)
				s = <-n.app.sockets // after pauses of 0.1, 0.2 and 0.4 seconds
				s.await(t, "session:reconnect")
				again := s.await(t, "verb:hook")
				if again.ID != first.ID {
					t.Errorf("msgid %s, was %s", again.ID, first.ID)
				}
				s.ack(again, `[{"verb": "hangup"}]`)
			},
			want: `
				0s answer
				2.2s end program`,
		},
		"an unreachable application fails over at once": {
			app:   store.Program{URL: "wss://down.test/", FallbackURL: "http://app.test/"},
			hooks: map[string]string{"/": `[{"verb": "hangup"}]`},
			want: `
				0s error *connection refused
				0s hook /
				0s end program`,
		},
		"a flood of invalid messages closes the socket": {
			app: overWebSocket,
			during: func(t *testing.T, n *testNode, _ *fakeLine) {
				s := n.accept(t, gather)
				for range maxErrors {
					s.send("nonsense")
					s.await(t, "jambonz:error")
				}
				s.send("nonsense")
				s.expect(t, "closed 1001")
			},
			want: "0s answer\n" + strings.Repeat("0s error *nonsense*\n", maxErrors) + `1s error *more than 100*
				1s end program-failed`,
		},
	})
}
