package program

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

func joinTeam(properties string) string {
	return `[{"verb": "conference", "name": "team", "actionHook": "/left"` + properties + `}]`
}

func released(at float64) func(*testing.T, *testNode, *fakeLine) {
	return func(_ *testing.T, n *testNode, call *fakeLine) {
		n.at(at)
		call.release()
	}
}

// Each of these callers may count all others, or none of them.
func TestCallersWhoComeAndGoTogetherReportOneStartAndOneEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		verbs := `[{"verb": "conference", "name": "team", "statusHook": "http://app.test/status/room", "statusEvents": ["start", "end"]}]`
		n := newTestNode(t, nil)
		n.config.Board = control.NewBoard(slowList{n}, nil, n.config.Clock)
		calls := []*fakeLine{n.start(t, "ann", verbs), n.start(t, "bob", verbs), n.start(t, "eve", verbs)}
		n.at(5)
		for _, call := range calls {
			call.release()
		}
		n.finish(t)
		n.notifications.check(t, `
			1s /status/room * event=start friendly_name=team members=3 *
			6s /status/room * event=end friendly_name=team members=0 *`, false)
	})
}

// slowList takes a second to list the calls.
type slowList struct{ *testNode }

func (s slowList) Live(ctx context.Context, f callinfo.Filter) ([]callinfo.Call, error) {
	time.Sleep(time.Second)
	return s.testNode.Live(ctx, f)
}

func TestConference(t *testing.T) {
	const waits = `, "startConferenceOnEnter": false, "waitHook": "/wait"`
	run(t, map[string]scenario{
		"the properties shape the room": {
			app: store.Program{HomeSite: "east"},
			verbs: joinTeam(`, "beep": true, "maxParticipants": 5, "endConferenceOnExit": true, "joinMuted": true,
				"memberTag": "agent", "record": {}`),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(5)
				e, id := call.entry, control.RoomOf("customer", "account", "team", "east").ID
				if e.Room.ID != id || e.Room.MaxParticipants != 5 || e.Room.EntrySound != store.SoundTone || !e.Traits.Ends {
					t.Errorf("%+v", e)
				}
				call.release()
			},
			want: `
				0s answer
				0s member tag "agent"
				0s enter "team" as moderator, muted
				0s record on
				5s released
				5s hook /left
				5s end program`,
		},
		"enterHook and status events": {
			verbs: joinTeam(`, "enterHook": "/enter", "statusHook": "/status/room", "statusEvents": ["start", "join", "end"]`),
			hooks: map[string]string{"/enter": `[{"verb": "say", "text": "welcome"}]`}, during: released(5),
			want: `
				0s answer
				0s hook /enter
				0s play welcome
				1s enter "team" as moderator
				5s released
				5s hook /left
				5s end program`,
			notified: `
				1s /status/room conference_sid=conf:account:team event=start friendly_name=team members=1 time=2000-01-01T00:00:01Z
				1s /status/room * event=join *
				5s /status/room * event=end friendly_name=team members=0 *
				5s call completed *`,
		},
		"waitHook runs until the conference starts": {
			verbs: joinTeam(waits), hooks: map[string]string{"/wait": `[{"verb": "play", "url": "/hold.wav"}]`},
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				close(call.Seat().Open)
				n.at(5)
				call.release()
			},
			want: `
				0s answer
				0s enter "team" as speaker
				0.25s hook /wait
				0.25s play hold.wav
				1.25s hook /wait
				1.25s play hold.wav
				2s stop hold.wav
				5s released
				5s hook /left
				5s end program`,
		},
		"waitHook says leave": {
			verbs: joinTeam(waits), hooks: map[string]string{"/wait": `[{"verb": "leave"}]`},
			want: `
				0s answer
				0s enter "team" as speaker
				0.25s hook /wait
				0.25s leave
				0.25s hook /left
				0.25s end program`,
		},
		"the room is full": {
			verbs: joinTeam(""), refuses: map[string]error{"admission": errors.New("full")},
			want: `
				0s answer
				0s enter "team" as moderator
				0s error conference team: *limit
				0s hook /left
				0s end program`,
		},
		"listen streams the conference": {
			verbs: joinTeam(`, "listen": {"url": "/audio"}`), during: hangsUp(1),
			want: `
				0s answer
				0s enter "team" as moderator
				0s stream the conference to ws://app.test/audio
				1s end hangup
				1s hook /left`,
		},
		"a coach is muted until the agent joins": {
			verbs: joinTeam(`, "speakOnlyTo": "agent"`),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1.5)
				agent := n.start(t, "eve", `[{"verb": "conference", "name": "team", "memberTag": "agent"}]`)
				n.at(3)
				agent.hangUp()
				call.hangUp()
			},
			want: `
				0s answer
				0s enter "team" as moderator, muted
				1.5s eve: answer
				1.5s eve: member tag "agent"
				1.5s eve: enter "team" as moderator
				2s speak only to "eve"
				2s mute off
				3s eve: end hangup
				3s end hangup
				3s hook /left`,
		},
	})
}
