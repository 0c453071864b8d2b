// Package lease lets a node admit calls without querying the database.
//
// The node leases a part of an account in advance: of its funds, and of its cluster-wide limits on participants, calls
// and daily spending. The database counts a lease as used, so no other node can spend it. The node makes promises
// (local reservations) for stays from the lease, and reports them through its journal.
//
//	holding.go   one lease: its free and promised amounts, and the next request (pure)
//	keeper.go    hands out promises, and renews the leases of all accounts together
//	recall.go    recalls leases from their holders for a refused stay, or after a refund
//
// # Why it is safe
//
// The lease in the database always covers the holder's past and possible promises. The holder lowers its local limit
// before it requests a smaller lease, and raises it only after the response. A promise leaves the lease only once the
// database has reserved it for the stay. So a lost request, a lost response, or a frozen or dead holder leaves too much
// leased, never too little. Revisions keep a delayed request from undoing a later one.
//
// # Lease size
//
// A lease is sized to last about ten seconds at the recent call rate, and holds at most a quarter of the account's
// remaining funds. So leases shrink with the funds, and the database authorizes an account's last stays. If
// it refuses a stay while leases exist, they are recalled and the request is retried. An idle lease is returned
// automatically. A dead node's lease remains until the node has delivered its journal or has been removed, because
// nobody else knows how much of it was promised.
package lease
