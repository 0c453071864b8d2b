// Package retention prunes expired data in the background, at one node of a database at a time.
//
// That node holds a lease in the database, so sites and standalone nodes need no other agreement. It renews the lease in each round,
// and another node takes it when it has seen no renewal for a minute; clocks are not compared. Each batch checks the lease, and a
// change of a period or a legal hold outdates it, so no row is pruned by rules that no longer apply.
//
// The kinds of data take turns, one batch each, so that a backlog of one does not hold up the others. A pause as long as the batch
// leaves the database to the calls at least half of the time.
package retention
