package call

import (
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// ShowAsGuest gives a phone that calls a service of another customer the identity that a carrier would pass on. It does nothing to
// any other call.
func (c *Call) ShowAsGuest(of store.CustomerID) {
	p := &c.Party
	if c.Outgoing() || of == "" || p.Customer == "" || p.Customer == of || c.Row.Guest || fault.Planted(fault.GuestNamed) {
		return
	}
	c.Row.Guest, c.Row.From, p.Name = true, "+"+p.Outside, ""
	if p.Outside == "" {
		c.Row.From, c.Row.Withheld = Anonymous, true
	}
}

// concealed reports whether the records must hide the remote party from the customer. Its own users are never hidden from it.
func (c *Call) concealed() bool {
	own := !c.Outgoing() && c.Party.Customer != "" && !c.Row.Guest
	// A customer must not unmask its callers by passing them on to a number that shows them.
	return c.Row.Withheld && !own && (!c.Target.ShowsWithheld || c.Peer().Internal)
}

// isFromCarrier is for store.Call.FromCarrier. A user's phone may be in a trusted network too.
func (c *Call) isFromCarrier() bool {
	return !c.Outgoing() && c.Party.Trusted && c.Party.User == "" && c.Row.User == store.NoUser
}
