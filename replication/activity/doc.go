// Package activity tells every node which calls the SIP users, park slots and queues of the cluster have. Busy lamps, presence, pickup and
// queues read it.
//
// Nothing is stored. Each node publishes its own live calls on its [Board], and follows the boards of all nodes that it reaches. The
// dialogs of a node that has stopped answering are dropped after [Lease]. So a lamp cannot stay lit, and a call that fails over is
// simply published again by its new node.
//
// A board can relay the dialogs of another site to the nodes of its own, so that they cross the WAN once. Package officesync decides
// which node does.
package activity
