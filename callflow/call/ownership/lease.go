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
	// leaseSaveInterval keeps the checkpoint's CSeq close enough for a failover within the site.
	leaseSaveInterval = 2 * time.Minute
)

// Lease returns how far the CSeq has grown after a time without contact.
func Lease(silence time.Duration) uint32 { return uint32(silence.Seconds() * leaseRate) }

func renews(f Facts) bool { return f.Renews && f.Standby.Silence < LeaseTime }

// renewal returns the probe of a fenced call.
func (g *guard) renewal(f Facts) []Effect {
	effects := []Effect{Probe{Lease: Lease(f.Standby.Silence + LeaseLead)}}
	if f.Now.Sub(g.savedAt) > leaseSaveInterval {
		effects = append(effects, Save{})
	}
	return effects
}
