package serviceaddress

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// A lease ends when its addresses have no home at this site any more. A phone behind a NAT cannot follow its call to another address,
// so the lease outlasts its calls where it can.

// awaitCallsTime is how long addresses that have just arrived wait for their calls.
const awaitCallsTime = 20 * time.Second

// isOver reports whether this node, which owns the lease, must end it.
func (l *lease) isOver() bool {
	switch site := siteOf(l.home); {
	case site != "":
		return l.isUnused() && l.config.SiteAlive(site)
	case l.isOwn():
		return l.removed || !l.isCapable(l.record.Addresses)
	case l.removed:
		return l.isUnused() || l.problem != "" || l.isInherited()
	}
	return false
}

// isUnused looks through the calls only when a renewal is due.
func (l *lease) isUnused() bool {
	return l.served != nil && l.now().Sub(l.renewed) >= renewInterval &&
		!slices.ContainsFunc(l.served, func(a Address) bool { return !l.isIdle(a) })
}

// isIdle reports whether an address of the lease has no calls, and expects none from another node.
func (l *lease) isIdle(a Address) bool {
	return l.served != nil && l.now().Sub(l.since) > awaitCallsTime && !l.config.InUse(a.Addr)
}

// isInherited reports whether a node that replaces the removed one has one of its addresses. The calls then follow the address there.
func (l *lease) isInherited() bool {
	return slices.ContainsFunc(l.rivals(l.home, l.record.Addresses), func(r rival) bool { return !r.removed })
}

// awaitsInheritance reports whether the lease of a removed node still has one of the addresses.
func (l *lease) awaitsInheritance() bool {
	return !l.removed && slices.ContainsFunc(l.rivals(l.home, l.record.Addresses), func(r rival) bool { return r.removed })
}

func (l *lease) end(ctx context.Context) {
	l.withdraw()
	if l.request(ctx, func(ctx context.Context) error { return l.config.Group.DropDialog(ctx, l.name) }) == nil {
		_ = l.request(ctx, l.config.Group.Sync) // a renewal from a stale view would write it anew
		l.see(registry.Dialog{})
	}
}
