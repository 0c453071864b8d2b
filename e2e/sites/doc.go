// Package sites tests Conclave at several sites: nodes in network namespaces, a WAN that is partitioned and repaired,
// the database behind it, and callers at each site who record the audio that they receive.
package sites
