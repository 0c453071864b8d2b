package call

import "time"

// PartitionGrace is how long the setup of a call waits for a silent site: a partition of 30 s, and the time to see its repair.
const PartitionGrace = 35 * time.Second

// SilentSites reports whether no node of a site answers. It is nil outside a cluster.
type SilentSites func(site string) bool

// Has reports whether a site is silent.
func (s SilentSites) Has(site string) bool { return s != nil && s(site) }

// Excuses reports whether a partition that may still be a short one explains a wait for a site.
func (s SilentSites) Excuses(site string, waited time.Duration) bool {
	return waited < PartitionGrace && s.Has(site)
}
