package ownership

import "time"

// A fence would shut the standby site out even after its own site has died. So some calls turn theirs into a lease: they keep raising
// the CSeq while the lapse lasts, and the standby site notices when that stops (siteloss.FenceWatch).

const (
	// LeaseTime is how long after the last contact fences are renewed. The CSeq then stays below that of a takeover that passes fences.
	LeaseTime = time.Hour
	// LeaseLead is how long a renewal holds: until the next one, and then for as long as any silence before a takeover.
	LeaseLead = ProbeInterval + 7*time.Second
	// leaseRate is the growth of the CSeq in a second. It makes up quickly for requests that the standby site's copy lacks.
	leaseRate = 2
	// maxUnsaved keeps the checkpoint's CSeq close enough for a failover within the site.
	maxUnsaved = 256
)

// Lease returns how far the CSeq has grown after a time without contact.
func Lease(silence time.Duration) uint32 { return uint32(silence.Seconds() * leaseRate) }

func (g *guard) renews(f Facts) bool {
	return f.Renews && g.leased && g.lapse == f.Standby.Lapse && f.Standby.Silence < LeaseTime
}

// renewal returns the probe of a call that renews.
func (g *guard) renewal(f Facts) []Effect {
	lease := Lease(f.Standby.Silence + LeaseLead)
	if lease < g.savedLease+maxUnsaved {
		return []Effect{Probe{Lease: lease}}
	}
	g.savedLease = lease
	return []Effect{Probe{Lease: lease}, Save{}}
}
