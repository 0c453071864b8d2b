// Package sites decides which node is the focus of a room: the node that controls its conference.
//
// A locator returns an [Assignment]: the focus, whether the conference is the room's main one or a local one, and its
// epoch. [Single] is for a node without a cluster: every room runs there. [Cluster] is for a node of a cluster:
//
//  1. If this site is the room's home, placement.go ranks its nodes: first those that already have callers of the room,
//     then a few by load. The site's registry assigns the room to the first. Concurrent requests from two nodes get the
//     same assignment.
//  2. If another site is the home, two of its nodes are asked by RPC to do the same. A site that does not respond at
//     all within a second is given up. A site that responds gets a longer timeout, because it may be electing a leader.
//  3. If the RPC fails, or this node considers that site unreachable, this site's registry places a local conference.
//     If the home's standby site has taken over its calls, all sites share the local conference there (standin.go).
//  4. If this site has no quorum, this node hosts a local conference by itself. Callers can always talk.
//
// The parties of a two-party call skip the last two steps, which would separate them ([Cluster.Main]).
//
// When an epoch has ended, its conference is never opened again. A caller who arrives too late repeats the lookup, and
// names the ended epoch.
//
// # Moving a conference
//
//	drain.go   to another node, because this one or its site drains, or is overloaded
//	around.go  around a focus that is alive but unreachable from this node
//
// In the second case callers get a local conference if the focus is at another site. If it is in this site, the
// conference moves with all callers to a third node, which likely reaches both.
//
// # When a site drains
//
// A standby site becomes the home of its rooms. The standby's epochs begin above the drained site's, so the highest epoch still wins. All
// sites learn which site is the standby. A site that does not know yet queries the drained site, which forwards the request. So each room
// has one main conference. When the drain ends, the standby's epochs are the new floor, and the rooms move back. Callers who came in
// through the drained site stay connected through it. Only a reachable site can be drained, because only that site knows its epochs.
package sites
