package browser

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// A page cannot tell a reload from the closing of its tab. In both cases it reports that it unloads, and sends no BYE. After a
// reload it reconnects. Otherwise the call ends as if the page had hung up when it unloaded.

// reloadTimeout is how long the seat of an unloaded page is held.
const reloadTimeout = 20 * time.Second

// unload ignores a report from an earlier dialog, which the next page's INVITE has overtaken.
func (p *page) unload(sipCallID string) {
	c := p.call
	if sipCallID != c.Leg.Dialog().CallID() || p.unloaded() {
		return
	}
	p.unloadedAt = c.Now()
	c.Step("unload", call.OK, "the page was closed or is reloading")
	c.Failover.Save()
}

func (p *page) unloaded() bool { return !p.unloadedAt.IsZero() }

// hangUpIfUnloaded releases the call if its page has been gone for at least a time.
func (p *page) hangUpIfUnloaded(atLeast time.Duration) {
	if c := p.call; p.unloaded() && c.Now().Sub(p.unloadedAt) >= atLeast {
		c.Release(store.CauseHangup)
	}
}
