// Package serviceaddress keeps a node's service addresses on one live node of its site. Phones and trunks that use such an address
// see the same peer after a failover, so their NATs and firewalls let its packets through.
//
// # One holder at a time
//
// The addresses of a node, their home, have a lease in the site's Raft log. Its holder renews it twice a second. After each renewal it
// gives the addresses a lifetime on its interface that ends at most [lifetime] after the renewal began, so the kernel removes them
// even if the node is stalled or killed. Another node takes the lease only when it has seen no renewal for [expiry], which is longer.
// No clocks are compared, and gossip's verdict is not needed. A node without a quorum cannot renew, and loses its addresses.
//
// A holder that drains or stops, or whose addresses' home is back, removes them first and then releases the lease to a named node,
// which need not wait.
//
//	address.go    the setting
//	keeper.go     the leases of a site, and the addresses that this node serves
//	lease.go      takes, renews and releases one lease
//	revise.go     follows a change of the setting
//	retire.go     ends the lease of a removed node, or of a lost site that is back
//	adopt.go      the addresses of a lost site, at its standby site
//	interface.go  the addresses on a network interface; announce.go notifies the neighbours
//	hook.go       the operator's program, for networks that ignore those announcements
//	peers.go      asks another node whether it can take a lease, and for its setting
package serviceaddress
