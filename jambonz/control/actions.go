package control

import "github.com/conclave-voice/conclave/callflow/rights"

// actions has the action of each command. Everybody is refused a command that is missing here.
var actions = map[Verb]rights.Action{
	Answer: rights.Answer, End: rights.End, Deflect: rights.Deflect, Park: rights.Transfer, Refer: rights.PassOn, Record: rights.Record,

	Mute: rights.Hold, Hold: rights.Hold, RecordPhone: rights.PressRecord,

	Whisper: rights.Play, Keys: rights.Play, Tag: rights.Play,

	Open: rights.Join, Enter: rights.Join, Leave: rights.Join, Claim: rights.Join, Member: rights.Join, Coach: rights.Join,

	Stream: rights.Listen, Pause: rights.Listen, Attend: rights.Listen, Reattend: rights.Listen, Transcribed: rights.Listen,

	Redirect: rights.Script, Split: rights.Script, Adopt: rights.Script, Report: rights.Script, Dub: rights.Script, Request: rights.Script,
	Ask: rights.Script, AskHold: rights.Script, Referred: rights.Script, Progress: rights.Script,
}

// Action returns the action that a command asks for.
func (k Command) Action() rights.Action {
	switch {
	case k.Verb == Redirect && k.To.Type != "":
		return rights.Transfer
	case k.Verb == Open && k.To.Type != "":
		return rights.AddParty
	case k.Verb == Hold && k.Hook.URL != "": // its verbs may gather speech
		return rights.Script
	}
	return actions[k.Verb]
}
