// Package lease lets a node that is far from the database admit calls without asking it.
//
// The node leases a part of an account ahead of need: of its funds, and of the seats, calls and daily spend that are
// limited for the whole cluster. The database counts a lease as used, so nobody else can have the same. The node
// promises stays from it, and reports them through its journal.
//
//	holding.go   one lease: what is free, what is promised, what to ask for next (pure)
//	keeper.go    hands promises out, and renews the leases of all accounts together
//	recall.go    gets leases back from their holders for a stay that was refused, or after a refund
//
// # Why it is safe
//
// The lease in the database always covers what its holder has promised and may still promise. The holder lowers what
// it may promise before it asks for less, and raises it only after the answer. A promise leaves the lease only when the
// database has reserved it for the stay. So a lost request, a lost answer, a frozen or a dead holder leave too much
// leased, and never too little. Revisions keep a request that arrives late from undoing a later one.
//
// # How much
//
// A lease is to last some ten seconds at the recent rate of calls, and has at most a quarter of what the account has
// left. So leases shrink with the funds, and the last stays of an account are decided by the database one by one. If it
// refuses one while there are leases, their holders are asked to give them back, and it is asked again. An idle lease
// goes back by itself. That of a dead node stays until the node has delivered its journal, or has been removed: nobody
// else knows how much of it was promised.
package lease
