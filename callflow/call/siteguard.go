package call

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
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
	migration Migration // constant, and without the fields of a takeover
	floor     uint32    // the CSeq of the last fence, which the checkpoint must have before the endpoint
}

// MigratedFrom returns the site from which the call has come, or "".
func (f *Failover) MigratedFrom() string { return f.site.migration.From }

func (g *siteGuard) standby() Standby { return g.call.Node.Replication.Standby }

func (g *siteGuard) outcome() ownership.SiteOutcome {
	if g.standby() == nil {
		return ownership.SiteOutcome{}
	}
	return g.standby().Outcome(g.call.Row.ID, g.migration.Term)
}

// saving completes a checkpoint.
func (g *siteGuard) saving(s *Snapshot) {
	s.Migration, s.Dialog.LocalCSeq = g.migration, max(s.Dialog.LocalCSeq, g.floor)
	if g.standby() == nil {
		return
	}
	if g.call.Failover.owner().Copied() {
		s.Migration.Standby = g.standby().Site()
	}
	if s.Dialog.Network != signaling.Internal {
		g.call.Leg.Dialog().WithholdBye(g.doubtful)
	}
}

// doubtful reports whether the call may be the standby site's. Any goroutine may call it.
func (g *siteGuard) doubtful() bool {
	f := &g.call.Failover
	return f.owner().InDoubt(f.sharedFacts())
}

func (g *siteGuard) fence(e ownership.Fence) {
	c, f, leap := g.call, &g.call.Failover, uint32(signaling.FenceLeap)
	if e.Arrival {
		leap = signaling.ArrivalLeap
	}
	g.floor = c.Leg.Dialog().State().LocalCSeq + leap
	f.Save()
	c.Leg.Takeover().Fence(g.floor, func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
		defer cancel()
		return f.custody().Replicated(ctx, c.Row.ID)
	}, func(err error) { f.step(ownership.FenceAnswered{Response: ownersResponse(err)}) })
}

// ownersResponse classifies the result of a fence or a probe.
func ownersResponse(err error) ownership.Response {
	switch {
	case err == nil:
		return ownership.Accepted
	case errors.Is(err, signaling.ErrOvertaken):
		return ownership.Outranked
	}
	return ownership.NoResponse
}

// offer is Custody.Offer for the standby site.
func (g *siteGuard) offer(ctx context.Context, within time.Duration) error {
	state, err := g.call.Failover.encode()
	if err != nil {
		return err
	}
	return g.standby().Offer(ctx, g.call.Row.ID, state, within)
}
