package frontdesk

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
)

// Notify sends all notices at once, so that a silent phone or database delays no other.
func (d *Desk) Notify(ctx context.Context, caller store.SIPUser, e events.Emergency) {
	c, text := d.config, textOf(caller, e)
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
			mail := mailbox.Email{Customer: customer, To: to.Email, Subject: "Emergency call by " + caller.Username, Text: text + "\n"}
			send("e-mail", func() error { return c.Email(ctx, mail) })
		}
	}
}

func textOf(caller store.SIPUser, e events.Emergency) string {
	text := fmt.Sprintf("EMERGENCY: %s (%s) has dialled %s. Location: %s. Callback number: %s.",
		cmp.Or(caller.Name, caller.Username), cmp.Or(caller.Extension, caller.Username), e.To, cmp.Or(e.Location, "unknown"),
		cmp.Or(e.From, "none"))
	if e.Refused {
		text += " The call was NOT connected."
	}
	return text
}
