package program

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// readers turn each property of a jambonz call update into a command.
var readers = map[string]func(json.RawMessage) (control.Command, error){
	"call_status_hook": reads(func(h verb.Hook) (control.Command, error) {
		return control.Command{Verb: control.Report, Hook: h}, nil
	}),
	"conf_hold_status": either(control.Hold, "hold", "unhold"),
	"stream_status":    either(control.Pause, "pause", "resume"),
	"call_status":      either(control.End, "completed", "no-answer"),
	"mute_status":      either(control.Mute, "mute", "unmute"),
	"conf_mute_status": either(control.Mute, "mute", "unmute"),
	"listen_status":    either(control.Pause, "pause", "resume"),
	"whisper": func(text json.RawMessage) (control.Command, error) {
		if !strings.HasPrefix(string(text), "[") {
			text = slices.Concat([]byte("["), text, []byte("]"))
		}
		verbs, err := verb.Parse(text)
		return control.Command{Verb: control.Whisper, Verbs: verbs}, err
	},
	"record": reads(func(r verb.Record) (control.Command, error) {
		return control.Command{Verb: control.Record, On: r.On()}, r.Check()
	}),
	"dtmf": reads(func(d struct{ Digit string }) (control.Command, error) {
		return control.Command{Verb: control.Keys, Text: d.Digit}, nil
	}),
	"tag": func(text json.RawMessage) (control.Command, error) {
		return control.Command{Verb: control.Tag, Data: text}, nil
	},
	"dub":         reads(dubCommand),
	"sip_request": reads(requestCommand),
	"conferenceParticipantAction": reads(func(a struct{ Action, Tag string }) (control.Command, error) {
		k, known := map[string]control.Command{
			"tag": {Verb: control.Member, Text: a.Tag}, "untag": {Verb: control.Member},
			"coach": {Verb: control.Coach, Text: a.Tag}, "uncoach": {Verb: control.Coach},
			"mute": {Verb: control.Mute, On: true}, "unmute": {Verb: control.Mute},
			"hold": {Verb: control.Hold, On: true}, "unhold": {Verb: control.Hold},
		}[a.Action]
		if !known || a.Action == "coach" && a.Tag == "" {
			return k, fmt.Errorf("the action %.20q: write tag or coach with a tag, or untag, uncoach, mute, unmute, hold or unhold", a.Action)
		}
		return k, nil
	}),
}

// readProperty returns the command of a known property. waitHook is for a hold, and may be nil.
func readProperty(name string, value, waitHook json.RawMessage) (control.Command, error) {
	k, err := readers[name](value)
	if err == nil && name == "conf_hold_status" && waitHook != nil {
		err = json.Unmarshal(waitHook, &k.Hook)
	}
	return k, err
}

func reads[T any](command func(T) (control.Command, error)) func(json.RawMessage) (control.Command, error) {
	return func(text json.RawMessage) (control.Command, error) {
		var value T
		if json.Unmarshal(text, &value) != nil {
			return control.Command{}, fmt.Errorf("%.40s has the wrong type", text)
		}
		return command(value)
	}
}

func either(v control.Verb, on, off string) func(json.RawMessage) (control.Command, error) {
	return reads(func(word string) (control.Command, error) {
		if word != on && word != off {
			return control.Command{}, fmt.Errorf("write %s or %s", on, off)
		}
		return control.Command{Verb: v, On: word == on}, nil
	})
}

// Commands parses a call update of the jambonz REST API. Errors wrap store.ErrInvalid.
func Commands(update map[string]json.RawMessage) (list []control.Command, err error) {
	known := strings.Join(slices.Concat(redirectProperties, slices.Sorted(maps.Keys(readers))), ", ")
	if len(update) == 0 {
		return nil, fmt.Errorf("%w update: it is empty; give one of %s", store.ErrInvalid, known)
	}
	if redirects(update) {
		k, err := redirectOf(update)
		if err != nil {
			return nil, fmt.Errorf("%w %w", store.ErrInvalid, err)
		}
		list = append(list, k)
	}
	for _, name := range slices.Sorted(maps.Keys(update)) {
		if slices.Contains(redirectProperties, name) || name == "wait_hook" && update["conf_hold_status"] != nil {
			continue
		}
		if readers[name] == nil {
			return nil, fmt.Errorf("%w update: unknown property %.40q; the properties are %s", store.ErrInvalid, name, known)
		}
		k, err := readProperty(name, update[name], update["wait_hook"])
		if err != nil {
			return nil, fmt.Errorf("%w %s: %w", store.ErrInvalid, name, err)
		}
		if k.Verb == control.Report { // first, so that it gets what the other commands cause
			list = slices.Insert(list, 0, k)
		} else {
			list = append(list, k)
		}
	}
	return list, nil
}

func redirects(update map[string]json.RawMessage) bool {
	return slices.ContainsFunc(redirectProperties, func(name string) bool { return update[name] != nil })
}

// properties maps WebSocket commands to update properties. A command's data is the property's value, or an object that has it.
var properties = map[string]string{
	"redirect":                "call_hook",
	"call:status":             "call_status",
	"mute:status":             "mute_status",
	"conf:mute-status":        "conf_mute_status",
	"conf:hold-status":        "conf_hold_status",
	"conf:participant-action": "conferenceParticipantAction",
	"listen:status":           "listen_status",
	"sip:request":             "sip_request",
	"whisper":                 "whisper",
	"record":                  "record",
	"dtmf":                    "dtmf",
	"dub":                     "dub",
	"tag":                     "tag",
}

func commandOf(m appMessage) (control.Command, error) {
	name, known := properties[m.Command]
	if !known {
		return control.Command{}, fmt.Errorf("unknown command; the commands are %s", strings.Join(slices.Sorted(maps.Keys(properties)), ", "))
	}
	if m.Command == "redirect" && strings.HasPrefix(string(m.Data), "[") {
		verbs, err := verb.Parse(m.Data)
		return control.Command{Verb: control.Redirect, Verbs: verbs, On: m.Later}, err
	}
	var within map[string]json.RawMessage
	_ = json.Unmarshal(m.Data, &within) // it may be the bare value
	if m.Command == "redirect" {
		if !redirects(within) {
			within = map[string]json.RawMessage{name: m.Data}
		}
		return redirectOf(within)
	}
	if within[name] != nil && name != "tag" && name != "conferenceParticipantAction" {
		m.Data = within[name]
	}
	return readProperty(name, m.Data, within["wait_hook"])
}

// execute runs a command from the application's WebSocket, on this call or on one that it has dialled.
func (s *Session) execute(ctx context.Context, m appMessage) error {
	k, err := commandOf(m)
	switch me := s.line.Call(); {
	case err != nil:
	case m.Call == "" || m.Call == string(me.Known):
		s.line.Note("command", string(k.Verb))
		_, err = s.Do(ctx, k)
	default:
		k.Call, k.From, k.Account = store.CallID(m.Call), me.Known, me.Account
		_, err = s.config.Board.Do(ctx, k)
	}
	if err != nil {
		return fmt.Errorf("the command %.40q: %w", m.Command, err)
	}
	return nil
}
