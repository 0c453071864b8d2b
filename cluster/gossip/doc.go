// Package gossip provides cluster membership: the nodes, their addresses and their load.
//
// Every node is in two pools of hashicorp/memberlist, both encrypted: the local pool of its site, which detects a dead
// node quickly, and the wide pool of all sites, which has longer timeouts for WAN links. A node's description of itself
// ([Member]) travels as memberlist metadata, within 512 bytes.
//
// # Admission
//
// A pool ignores packets with another cluster's name, with another pool's label, or under a key that it does not have.
// It refuses a node of another site in the local pool, a node whose name is alive at another address, and a node whose
// metadata cannot be read. It refuses them when they join, and also when others report them. The log has the reason and
// the fix. A restarted node has a higher incarnation. It takes its name over as soon as the earlier run is declared
// dead, from any address, and the earlier run cannot come back.
//
// A [Survey] reads the members before a node joins, and leaves no trace at the nodes that it asks.
//
// # After a partition
//
// memberlist forgets dead members: if both sides of a partition have declared each other dead, it never joins them
// again. So each pool keeps trying all addresses that no living member has: the configured ones, and those learned from
// other nodes. The learned ones are kept in a file, so a node finds its cluster even if its configured addresses are
// gone. One address of either pool is enough to join both.
//
// # Guarantees
//
// Within a site, a dead node is detected within a second. Across sites, gossip needs 5 to 15 s, and flaps if a link
// works in one direction only. So packages sites/reach and sites/probe decide whether a site is reachable, and gossip
// only confirms. Package rollcall keeps a node of another site alive while RPC reaches it ([Gossip.Vouch]).
//
// # Locks, goroutines, queues
//
// memberlist calls back under its own lock. A callback takes one lock at a time, of the pool's table, the address book
// or the node's own data, and waits for nothing. Never call memberlist with one of these locks held.
//
// Each pool has two goroutines for its sockets, one for rejoining and one for publishing. One more logs.
// [Gossip.Close] stops them and waits. memberlist's own goroutines end within the time of a probe after that.
// Watchers hold one signal each. At most 256 log lines are queued; more are dropped and counted.
// 256 learned addresses and 1,024 dead members per pool are kept; new ones replace the oldest.
package gossip
