package callback

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/ivr"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/media/prompt"
)

// Greet takes the outbound calls whose user has yet to enter a destination.
func (a *Application) Greet(c *call.Call, _ *outbound.Invitation) call.App {
	if !outbound.LacksDestination(member.Of(c).Room()) {
		return nil
	}
	d := &destination{dialer: a.dialer, call: c}
	d.Menu = ivr.NewMenu(c, d.perform)
	return d
}

// destination is the call.App that asks for the number to connect to.
type destination struct {
	ivr.Menu
	dialer *outbound.Dialer
	call   *call.Call
	script dialogue.Destination
}

func (d *destination) Start() { d.Run(&d.script) }

func (d *destination) perform(e dialogue.Effect) {
	if e.Kind != dialogue.Dial {
		return
	}
	c, m := d.call, member.Of(d.call)
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	room := *m.Room()
	target, err := d.dialer.Check(ctx, outbound.Invitation{Room: room, Origin: dialplan.FromRoom, To: dialplan.Number(e.Code)})
	if err != nil {
		c.Step("dial", call.Refused, err.Error())
		d.Do(d.script.Refused(c.Now(), outbound.RefusalPrompt(err)))
		return
	}
	c.Step("dial", call.OK, target.CallerID())
	d.dialer.SetSecondParty(&room, target)
	m.SetRoom(&room, m.Role())
	c.Audio.Say(call.NoTag, prompt.Calling)
	d.Stop()
	m.Join()
}
