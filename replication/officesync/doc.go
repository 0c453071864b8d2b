// Package officesync replicates the activity boards and the office state between nodes, by long polling (package feed).
//
// Every node needs every change. If each followed all others, a change would cross the WAN once for each node, or for each pair of
// nodes. Here it crosses about once for each site, and nodes fall back to more links while one fails.
//
// # Dialogs
//
// A node follows the boards of its own site directly. For each other site, one node of this site is the relay: it follows the nodes
// there, and its neighbours follow it. Each page of a relay names the nodes that it covers. A live node that is not covered is followed
// directly, whether the relay has failed or cannot reach that node.
//
// # Records
//
// Records are flooded: a node passes on all that it learns, except to the node that it has learned it from. So they reach every node as
// long as the links form a connected graph. A link works both ways, because a node follows whoever has chosen to follow it.
//
//   - A node links to the two oldest other nodes of its site. They have all records, and a restart does not bring them back into that role.
//
//   - The oldest node of a site is its gateway. It links to the gateways of the two other sites with the oldest nodes.
//
//   - While one of its two links fails, a node links to all nodes of its site, and a gateway to all sites. It tries the nodes of a site
//     in the order of their age.
//
//   - A node also acts as a gateway if no older node of its site both answers it and reaches another site.
//
//     replicator.go  the entry point, and polling
//     followers.go   the goroutines that poll
//     dialogs.go     relays of activity boards
//     records.go     links between office states
//     links.go       the choice of these links
package officesync
