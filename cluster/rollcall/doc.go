// Package rollcall keeps the nodes of other sites alive in this node's view while RPC reaches them and gossip does not.
//
// In each round a [Caller] asks one node of every other site for that site's live nodes, and vouches for them to gossip. So the
// answer is there before gossip gives a node up, and nothing that uses the view sees a gap. The list travels only when it has changed.
//
// A dead node or site is noticed no later than by gossip alone, which needs four of its probe intervals. A round takes one interval,
// and a silent node's last answer is dropped within three.
//
// A node that gossip has lost is also asked itself, because its neighbours cannot tell whether this node reaches it. Each request
// describes its sender, so a node that starts while gossip is cut learns of the other sites.
package rollcall
