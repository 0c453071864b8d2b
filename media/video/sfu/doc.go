// Package sfu is the selective forwarding unit: it passes video on from those who send it to those who watch it.
//
// A node has one [Router]. A [Room] is the node's part of one conference, and a [Peer] is the video of one endpoint there. The room
// is told by the roster who may see and be seen; it forwards nothing else. A packet takes this way, at once and in the goroutine that
// has received it:
//
//	Peer (uplink) ──┐                   ┌──► output ──► Peer (a slot of its downlink), or the Recorder
//	                ├──► track's layer ─┤
//	another node ───┘                   └──► other nodes, if the source is here
//
// A receiver has a fixed number of slots, so nobody renegotiates when people come and go. Only outputs renumber packets. Each hop
// repairs its own loss, and key-frame requests are merged at the source's node.
//
// # Between nodes
//
// A node announces its tracks to the other nodes of the conference, which subscribe to the layers that they need. Both are
// repeated, and expire. So the focus has no part in it, and a lost node or a partition needs no recovery.
//
// # Files
//
//	router.go, load.go      the rooms of a node and their timer; statistics and load shedding
//	room.go, plan.go        members; the periodic decision about tracks and slots
//	track.go, output.go     the layers of a source; switching between them at key frames
//	peer.go                 an endpoint; uplink.go, downlink.go, feedback.go and rtcpformat.go have its RTP and RTCP
//	relay.go, message.go    the protocol between nodes; its format. route.go detects a congested link
//	recorder.go             the tracks of a recording
//
// # Locks
//
// A room's lock guards its members, tracks and peers. The locks of the router, a route and a [Transport] are taken under it.
package sfu
