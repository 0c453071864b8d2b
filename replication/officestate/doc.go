// Package officestate holds the state that phones change: forwarding, mailboxes, agents' logins, stored messages and subscriptions.
//
// That state must be readable and writable at a site that is cut off from the others and from the database. So each node has all of it
// in memory, a write goes to the local node only, and nodes follow one another's changes (package officesync). Of two writes to one
// record the later wins, so facts that change independently belong in separate records.
//
// A [Table] is a typed view of one kind of record. Its [Reach] says how far the records travel. Durable ones are also on each node's
// disk, and are saved to the database in the background, from where a cluster that has lost all its disks reads them again.
//
//	table.go      the typed view that features use
//	untyped.go    the view for exports and erasures
//	batch.go      several changes that are refused together
//	state.go      the records in memory, and their replication
//	expiries.go   the times at which they are removed
//	file.go       the copy on the node's disk
//	database.go   the copy in the database
package officestate
