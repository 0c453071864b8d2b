package frontdesk

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
)

// Notices pass the usual quotas of messages and e-mail. Those about a phone that dials without end are thinned out, to one in each
// repeatInterval. That holds back nobody else's.
const repeatBurst, repeatInterval = 100, time.Minute

// repeat identifies the notices that say the same.
type repeat struct {
	user    string
	refused bool
}

// Notify sends all notices at once, so that a silent phone or database delays no other.
func (d *Desk) Notify(ctx context.Context, caller store.SIPUser, e events.Emergency) {
	c, text := d.config, textOf(caller, e)
	if !d.repeats.Allow(repeat{caller.Key(), e.Refused}, c.Node.Clock.Now()) {
		c.Node.Logger.Warn("the front desk is not told again of a user who keeps dialling an emergency number", "call", e.CallID)
		return
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	send := func(by string, f func() error) {
		sending.Go(func() {
			if err := contain.Do("emergency notice", c.Node.Logger, f); err != nil {
				c.Node.Logger.Error("notifying the front desk of an emergency call failed", "call", e.CallID, "by", by, "error", err)
			}
		})
	}
	for _, name := range c.Directory.Settings(ctx, e.CustomerID).Emergency.FrontDesk {
		to, customer := c.Directory.User(ctx, name)
		if customer != e.CustomerID {
			continue
		}
		send("message", func() error { return c.Messages.Alert(ctx, customer, caller, to, text) })
		if c.Email != nil && to.Email != "" {
			subject := "Emergency call by " + caller.LocalName()
			mail := mailbox.Email{Customer: customer, To: to.Email, Subject: subject, Text: text + "\n", Emergency: true}
			send("e-mail", func() error { return c.Email(ctx, mail) })
		}
	}
}

func textOf(caller store.SIPUser, e events.Emergency) string {
	text := fmt.Sprintf("EMERGENCY: %s (%s) has dialled %s. Location: %s. Callback number: %s.",
		cmp.Or(caller.Name, caller.LocalName()), cmp.Or(caller.Extension, caller.LocalName()), e.To, cmp.Or(e.Location, "unknown"),
		cmp.Or(e.From, "none"))
	if e.Refused {
		text += " The call was NOT connected."
	}
	return text
}
