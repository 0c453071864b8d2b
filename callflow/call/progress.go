package call

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// reminderInterval is between the provisional responses that keep proxies waiting for an answer (RFC 3261 section 13.3.1.1).
const reminderInterval = time.Minute

// Progress returns a function that passes a callee's provisional response on to a caller who is not answered yet. Any goroutine
// may call that. It does not wait.
func (c *Call) Progress() func(status int) {
	return func(status int) {
		if d := c.Leg.Dialog(); d != nil {
			d.Report(status)
		}
	}
}

// remind repeats the last provisional response of an inbound call, when that is due.
func (r *ringing) remind(now time.Time) {
	if c := r.call; !c.Answered() && now.Sub(cmp.Or(r.remindedAt, c.Row.StartedAt)) >= reminderInterval {
		r.remindedAt = now
		c.Progress()(0)
	}
}

// Connected is the party that an endpoint talks to. Without a number it is anonymous.
type Connected struct{ Name, Number, Realm string }

// Show tells the endpoint, and the lamps of its user, unless it knows that number already.
func (to Connected) Show(c *Call) {
	known := c.Party.Shown
	if known == "" && c.Outgoing() {
		known = cmp.Or(c.Row.From, Anonymous)
	}
	if cmp.Or(to.Number, Anonymous) == known {
		return
	}
	to.showFor(c)
	c.updateActivity()
	if d := c.Leg.Dialog(); d != nil {
		d.Assert(to.party())
	}
}

func (to Connected) party() signaling.Party {
	return signaling.Party{Display: to.Name, User: to.Number, Host: to.Realm}
}
