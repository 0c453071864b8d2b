package call

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Standby is a node's view of its standby site; standby.Guard implements it. Only Offer blocks.
type Standby interface {
	Site() string
	// Outcome returns the outcome of a call with a Migration.Term.
	Outcome(call store.CallID, term uint64) ownership.SiteOutcome
	// Evacuates reports whether calls must leave the site, and the standby site takes them.
	Evacuates() bool
	// Offer asks the standby site to take a call over within a time. It returns nil if the call has moved.
	Offer(ctx context.Context, call store.CallID, checkpoint []byte, within time.Duration) error
	// Follows reports whether the standby site takes over the service addresses too.
	Follows() bool
}

// fenceTimeout bounds the wait until the site has the CSeq of a fence.
const fenceTimeout = 3 * time.Second

// siteGuard connects a call to its standby site.
type siteGuard struct {
	call      *Call
	migration *Migration // nil before a failover; constant, and without the fields of a takeover
	floor     uint32     // the CSeq of the last fence, which the checkpoint must have before the endpoint
	leased    uint32     // the CSeq of the fence that a lease begins at
	renews    bool       // it counts toward Node.renewing
}

// MigratedFrom returns the site from which the call has come, or "".
func (f *Failover) MigratedFrom() string { return f.site.origin().From }

func (g *siteGuard) origin() Migration {
	if g.migration == nil {
		return Migration{}
	}
	return *g.migration
}

func (g *siteGuard) standby() Standby { return g.call.Node.Replication.Standby }

func (g *siteGuard) outcome() ownership.SiteOutcome {
	if g.standby() == nil {
		return ownership.SiteOutcome{}
	}
	return g.standby().Outcome(g.call.Row.ID, g.origin().Term)
}

// saving completes a checkpoint.
func (g *siteGuard) saving(s *Snapshot) {
	s.Migration, s.Dialog.LocalCSeq = g.origin(), max(s.Dialog.LocalCSeq, g.floor)
	if g.standby() == nil {
		return
	}
	if g.call.Failover.owner().Copied() {
		s.Migration.Standby, s.Migration.Renews = g.standby().Site(), g.enlist(s.Dialog)
	}
	if s.Dialog.Network != signaling.Internal {
		g.call.Leg.Dialog().WithholdBye(g.doubtful)
	}
}

// maxRenewing calls of a node renew their fences. One would do as a sign of life, but it may end or ignore the CSeq. All of them would
// flood the trunks for as long as the standby site is down.
const maxRenewing = 32

// enlist reports whether the call renews its fence. The standby site must be able to probe its endpoint.
func (g *siteGuard) enlist(d signaling.DialogState) bool {
	_, isTrunk := d.NextHop()
	if renewing := &g.call.Node.renewing; !g.renews && (isTrunk || d.Network == "UDP" && !d.BehindNAT) {
		g.renews = renewing.Add(1) <= maxRenewing
		if !g.renews {
			renewing.Add(-1)
		}
	}
	return g.renews
}

func (g *siteGuard) close() {
	if g.renews {
		g.call.Node.renewing.Add(-1)
	}
}

// doubtful reports whether the call may be the standby site's. Any goroutine may call it.
func (g *siteGuard) doubtful() bool {
	f := &g.call.Failover
	return f.owner().InDoubt(f.sharedFacts())
}

var leaps = [...]uint32{ownership.Near: signaling.FenceLeap, ownership.Far: signaling.ArrivalLeap, ownership.NoLeap: 0}

func (g *siteGuard) fence(leap ownership.Leap) {
	c, f := g.call, &g.call.Failover
	g.floor = max(c.Leg.Dialog().State().LocalCSeq, g.floor) + leaps[leap]
	if leap != ownership.NoLeap {
		g.leased = g.floor
	}
	f.Save()
	c.Leg.Takeover().Fence(g.floor, func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
		defer cancel()
		return f.custody().Replicated(ctx, c.Row.ID)
	}, func(err error) { f.step(ownership.FenceAnswered{Response: ownersResponse(err)}) })
}

func (g *siteGuard) probe(e ownership.Probe) {
	var floor uint32
	if e.Lease > 0 {
		floor = g.leased + e.Lease
		g.floor = max(g.floor, floor)
	}
	g.call.Leg.Takeover().Probe(floor, ownership.ProbeInterval, func(err error) {
		g.call.Failover.step(ownership.Probed{Response: ownersResponse(err)})
	})
}

// ownersResponse classifies the result of a fence or a probe.
func ownersResponse(err error) ownership.Response {
	switch refusal, refused := errors.AsType[*signaling.StatusError](err); {
	case refused && refusal.Status == 481:
		return ownership.NoSuchCall
	case err == nil:
		return ownership.Accepted
	case errors.Is(err, signaling.ErrOvertaken):
		return ownership.Outranked
	case errors.Is(err, signaling.ErrUnordered):
		return ownership.Unordered
	}
	for _, unanswered := range []error{leg.ErrNotStored, signaling.ErrTimeout, signaling.ErrTransport, context.DeadlineExceeded} {
		if errors.Is(err, unanswered) {
			return ownership.NoResponse
		}
	}
	return ownership.Refused
}

// offer is Custody.Offer for the standby site.
func (g *siteGuard) offer(ctx context.Context, within time.Duration) error {
	state, err := g.call.Failover.encode()
	if err != nil {
		return err
	}
	return g.standby().Offer(ctx, g.call.Row.ID, state, within)
}
