package program

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

func (l *fakeLine) command(t *testing.T, k control.Command) control.Outcome {
	t.Helper()
	o, err := l.session.Do(t.Context(), k)
	if err != nil {
		t.Errorf("%s: %v", k.Verb, err)
	}
	return o
}

func (l *fakeLine) refused(t *testing.T, k control.Command, want error) {
	t.Helper()
	if _, err := l.session.Do(t.Context(), k); !errors.Is(err, want) {
		t.Errorf("%s: got %v, want %v", k.Verb, err, want)
	}
}

// commands gives one command each second, starting after the first.
func commands(list ...control.Command) func(*testing.T, *testNode, *fakeLine) {
	return func(t *testing.T, n *testNode, call *fakeLine) {
		for i, k := range list {
			n.at(float64(i + 1))
			call.command(t, k)
		}
	}
}

func TestCommandsToACall(t *testing.T) {
	const pause = `[{"verb": "pause", "length": 9.5}, {"verb": "redirect", "actionHook": "/last"}]`
	const paused = "\n9.5s hook /last\n9.5s end program"
	hello := parse(t, `[{"verb": "say", "text": "hello", "earlyMedia": true}]`)
	team := control.RoomOf("customer", "account", "team", "west")
	run(t, map[string]scenario{
		"simple ones leave the verb running": {
			verbs: pause,
			during: commands(
				control.Command{Verb: control.Answer},
				control.Command{Verb: control.Mute, On: true},
				control.Command{Verb: control.Record, On: true},
				control.Command{Verb: control.Keys, Text: "12"},
				control.Command{Verb: control.Member, Text: "agent"},
				control.Command{Verb: control.Coach},
				control.Command{Verb: control.Tag, Data: json.RawMessage(`{"ticket":7}`)},
			),
			want: `
				1s answer
				2s mute on
				3s record on
				4s send 1
				4.25s send 2
				5s member tag "agent"
				6s speak only to ""
				9.5s hook /last customerData=map[ticket:7]
				9.5s end program`,
		},
		"end": {verbs: pause, during: commands(control.Command{Verb: control.End}), want: `1s end program`},
		"hold plays music": {
			verbs: pause, during: commands(control.Command{Verb: control.Hold, On: true}, control.Command{Verb: control.Hold}),
			want: `
				1s hold on
				1s play music
				2s hold off
				2s stop music` + paused,
		},
		"whisper": {
			verbs: pause, during: commands(control.Command{Verb: control.Whisper, Verbs: hello}),
			want: `
				1s hush
				1s play hello` + paused,
		},
		"stream": {
			verbs: pause,
			during: commands(
				control.Command{Verb: control.Stream, Verbs: parse(t, `[{"verb": "listen", "url": "/audio"}]`)},
				control.Command{Verb: control.Stream},
			),
			want: `
				1s stream on
				2s stream off` + paused,
		},
		"redirect replaces all verbs": {
			verbs: pause, during: commands(control.Command{Verb: control.Redirect, Verbs: hello}),
			want: `
				1s play hello
				2s end program`,
		},
		"redirect can append": {
			verbs: `[{"verb": "pause", "length": 5}]`, during: commands(control.Command{Verb: control.Redirect, Verbs: hello, On: true}),
			want: `
				5s play hello
				6s end program`,
		},
		"redirect skips the action hook of the verb that it ends": {
			verbs: joinTeam(""), during: commands(control.Command{Verb: control.Redirect, Hook: verb.Hook{URL: "/next"}}),
			want: `
				0s answer
				0s enter "team" as moderator
				1s leave
				1s hook /next
				1s end program`,
		},
		"enter and leave, then the next verb": {
			verbs: pause,
			during: commands(
				control.Command{Verb: control.Enter, Room: &team, Role: store.RoleSpeaker},
				control.Command{Verb: control.Leave},
			),
			want: `
				1s answer
				1s enter "team" as speaker
				2s leave
				2s hook /last
				2s end program`,
		},
		"a bridge whose other call does not come": {
			verbs:  pause,
			during: commands(control.Command{Verb: control.Enter, Room: new(control.PairOf(callinfo.Call{From: "100"}, "300"))}),
			want: `
				1s enter "100 to 300" as moderator
				6s leave
				6s error bridge: *5s
				6s hook /last
				6s end program`,
		},
		"open creates one conference": {
			verbs: pause,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				for _, at := range []float64{1, 2} {
					n.at(at)
					if o := call.command(t, control.Command{Verb: control.Open}); o.Room.Name != "ad hoc" {
						t.Errorf("%+v", o.Room)
					}
				}
				call.hangUp()
			},
			want: `
				1s answer
				1s enter "ad hoc" as moderator
				2s end hangup`,
		},
		"refused ones change nothing": {
			verbs: pause,
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				for _, k := range []control.Command{
					{Verb: "sing"},
					{Verb: control.Keys, Text: "xyz"},
					{Verb: control.Tag, Data: json.RawMessage(`7`)},
					{Verb: control.Whisper, Verbs: parse(t, dialBob(""))},
					{Verb: control.Stream, Verbs: hello},
					{Verb: control.Redirect, Hook: verb.Hook{URL: "ftp://app.test/"}},
				} {
					call.refused(t, k, store.ErrInvalid)
				}
				for _, k := range []control.Command{
					{Verb: control.Pause},
					{Verb: control.Coach, Text: "nobody"},
					{Verb: control.Claim, Text: "sales"},
					{Verb: control.Ask, Data: json.RawMessage(`{"parent_call_sid": "another"}`)},
					{Verb: control.Redirect, On: true, Verbs: slices.Repeat(hello, verb.MaxVerbs)},
				} {
					call.refused(t, k, callinfo.ErrNotNow)
				}
			},
			want: paused,
		},
		"a call to a room cannot be steered": {
			verbs: pause, refuses: map[string]error{"Steerable": callinfo.ErrNotNow},
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(1)
				steering := []control.Verb{control.Redirect, control.Stream, control.Open, control.Enter, control.Leave, control.Record, control.Coach}
				for _, v := range steering {
					call.refused(t, control.Command{Verb: v}, callinfo.ErrNotNow)
				}
				call.command(t, control.Command{Verb: control.Mute, On: true})
			},
			want: "1s mute on" + paused,
		},
	})
}

func TestUpdatesBecomeCommands(t *testing.T) {
	read := func(text string) ([]control.Command, error) {
		var update map[string]json.RawMessage
		if err := json.Unmarshal([]byte(text), &update); err != nil {
			t.Fatal(err)
		}
		return Commands(update)
	}
	for text, want := range map[string]control.Command{
		`{"call_hook": "/next"}`:                       {Verb: control.Redirect, Hook: verb.Hook{URL: "/next"}},
		`{"call_status": "no-answer"}`:                 {Verb: control.End},
		`{"mute_status": "mute"}`:                      {Verb: control.Mute, On: true},
		`{"conf_mute_status": "unmute"}`:               {Verb: control.Mute},
		`{"conf_hold_status": "hold"}`:                 {Verb: control.Hold, On: true},
		`{"listen_status": "pause"}`:                   {Verb: control.Pause, On: true},
		`{"record": {"action": "startCallRecording"}}`: {Verb: control.Record, On: true},
		`{"dtmf": {"digit": "5"}}`:                     {Verb: control.Keys, Text: "5"},
		`{"tag": {"a":1}}`:                             {Verb: control.Tag, Data: json.RawMessage(`{"a":1}`)},
		`{"whisper": {"verb":"pause"}}`:                {Verb: control.Whisper, Verbs: parse(t, `[{"verb":"pause"}]`)},

		`{"conferenceParticipantAction": {"action": "coach", "tag": "agent"}}`: {Verb: control.Coach, Text: "agent"},
	} {
		if got, err := read(text); err != nil || !reflect.DeepEqual(got, []control.Command{want}) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{
		`{}`, `{"colour": "red"}`, `{"mute_status": "loud"}`, `{"mute_status": 1}`, `{"record": {"action": "x"}}`,
		`{"whisper": {"verb": "sing"}}`, `{"conferenceParticipantAction": {"action": "coach"}}`,
	} {
		if _, err := read(text); !errors.Is(err, store.ErrInvalid) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
