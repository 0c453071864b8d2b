// Package mirror keeps a node's acknowledged writes on other nodes, in case the database loses them together with the node's disk.
//
// Configuration changes and payments are few, and every node must replay them before it trusts the database again. [Broadcast] gives
// them to all nodes before they are acknowledged, and later to those that it did not reach, from its [Backlog].
// [Inbox] hands them to the journal there.
//
// Charges are many, and no caller waits for them. [Shipper] sends them once a second to one mirror, at another site if it reaches
// one. The mirror's [Vault] delivers them to the database only when their node has fallen silent. A copy is the usage record alone,
// so the node's own journal, which also has the stay and its conference, gets time to go first.
//
// The mirror also gets the stays in progress. It settles them as of the last shipment, but only when their journal will never be
// delivered, because a silent node's calls may go on.
//
// All waits use the system clock, because the network is real.
package mirror
