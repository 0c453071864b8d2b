package conferencing

import (
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/ivr"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
)

// dialOut is the call.App of a call that invites somebody into a room.
type dialOut struct {
	ivr.Menu
	app  *Application
	call *call.Call
	in   *outbound.Invitation
}

func (a *Application) newDialOut(c *call.Call, in *outbound.Invitation) *dialOut {
	d := &dialOut{app: a, call: c, in: in}
	d.Menu = ivr.NewMenu(c, d.perform)
	options := &member.Of(c).Options
	options.Resume, options.Traits.Invited = in.Back, true
	return d
}

func (d *dialOut) Start() { d.Run(&dialogue.Invitation{}) }

func (d *dialOut) Handle(e call.Event) bool {
	// A participant is called back only once. A SIP user is not a number, even if its name has only digits.
	if _, completed := e.(call.Completed); completed && wantsCallBack(d.call) && d.in.Back == nil && d.in.Contact == "" {
		d.app.callBack(d.call, "+"+d.call.Row.To)
	}
	return d.Menu.Handle(e)
}

func (d *dialOut) perform(e dialogue.Effect) {
	switch e.Kind {
	case dialogue.Introduce:
		d.Play(append(d.introduction(), d.call.Audio.Prompts(e.Prompts...)...)...)
	case dialogue.Join:
		d.Stop()
		member.Of(d.call).Join()
	}
}

// introduction returns the sounds that announce the inviter.
func (d *dialOut) introduction() []mixer.Sound {
	audio := &d.call.Audio
	switch {
	case d.in.Back != nil:
		return audio.Prompts(prompt.CallLost)
	case d.in.Inviter != nil:
		return append(audio.Prompts(prompt.InvitedBy), d.in.Inviter)
	case d.in.InviterNumber != "":
		return append(audio.Prompts(prompt.InvitedBy), audio.Prompts(audio.Library().Keys(d.in.InviterNumber)...)...)
	}
	return audio.Prompts(prompt.Invited)
}
