package callflow

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/callflow/browser"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// refuseBlocked rejects an admitted call if the called number's customer has blocked its caller. It runs before the number's handler,
// so nothing has rung or been charged. If the list cannot be read, the call goes on.
func (e *Engine) refuseBlocked(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	toNumber := c.Target.ID != "" || c.Party.IMS != nil && c.Party.IMS.Terminating
	if !toNumber || c.Party.Local || browser.IsVisitor(in) || browser.IsPage(in) {
		return nil
	}
	ctx, cancel := e.Node.StoreContext(ctx)
	defer cancel()
	owner := e.ownerOf(ctx, c.Target)
	if owner == "" || owner == c.Party.Customer {
		return nil
	}
	entries, err := e.Directory.BlockedAmong(ctx, owner, callerPatterns(c))
	if err != nil {
		c.Log().Warn("cannot read the blocked callers; the call is admitted", "error", err)
	}
	if len(entries) == 0 {
		return nil
	}
	if user, _ := e.callingPhone(ctx, c, in); user.Customer == owner { // a trust rule has admitted it without a password
		return nil
	}
	if e.Emergency.MayBeCallback(c, in) {
		c.Step("blocked-callers", call.OK, "not applied: this may be an emergency callback")
		return nil
	}
	c.ShowAsGuest(owner)
	c.Row.CustomerID = owner
	// After a 4xx a carrier may try its other routes, and a 607 would report the caller as a spammer (RFC 8197).
	return &call.Rejection{Status: 603, Cause: store.CauseCallerBlocked, Step: "blocked-callers", Detail: "entry " + slices.Max(entries)}
}

// callerPatterns returns the entries that would block a caller. A withheld number matches no number or prefix, because a customer could
// find it out digit by digit.
func callerPatterns(c *call.Call) []string {
	number := c.Row.From
	if c.Party.Customer != "" { // another customer's user
		number = "+" + c.Party.Outside
	}
	if patterns := c.Node.Country.Read(number).Patterns(); len(patterns) > 0 && !c.Row.Withheld {
		return patterns
	}
	return []string{store.Anonymous}
}
