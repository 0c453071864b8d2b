// Package billing decides whether a caller may join, keeps a running stay within the account's
// money, and writes exactly one usage record (xDR) for each stay.
//
//	service.go                authorizes numbers and stays
//	stay.go, meter.go         a stay that runs: more money, warnings, the end
//	tab.go, policy.go         what it pays for, and how much is reserved at a time
//	waiting.go                guests who wait for their moderator
//	settler.go, xdr.go        the record of a stay that has ended
//	leasing.go                reservations from a lease, or else at the store
//	offline.go, credit.go     stays while the database does not answer
//	parts.go                  how the nodes of a site share the offline credit
//	recovery.go, lost.go      stays that a dead node has left open
//	takeover.go               stays of calls that another node goes on with
//	external.go               an external billing, by RADIUS
//	calls.go                  calls to the outside, and what accounts may spend on them
//	daily.go                  the daily limit of such calls
//	free.go                   calls that no carrier charges for, and referred ones
//	ledger.go                 top-ups and corrections
//
// Package rating calculates prices; docs/billing.md has examples. A stay keeps the prices that
// were in force when it began. So a new tariff changes no running stay, and recovery charges as
// the node would have. Amounts are exact (package store/money), in the account's currency.
//
// # Reserving money
//
//	AuthorizeStay ── reserves a share ──► pending ──Settle──► posted: what it cost
//	                                       │  ▲   │           (the rest given back)
//	                                 Meter └──┘   └──Void───► voided: all given back
//	                                 extends, by another share
//
// A share is the price of the next few minutes ([Policy]). The database reserves it by one
// conditional write. So all stays of an account together, at all sites, never reserve more than
// balance and credit limit. If there is not enough for a share, the stay gets less, down to the
// least possible charge. If there is not even that, the caller is refused.
//
// A node far from the database takes shares from its lease of the account (package lease).
//
// The [Meter] asks for the next share before the last is used up. When there is no more money, it
// warns the participant, and releases it when the reservation is used up. The participant does
// not pay for a release that comes late.
//
// # Without the database
//
// Calls are neither refused nor ended just because the database does not answer. The node decides
// by its local copy. A promise of money, or the end of a stay, counts only once it is in the node's
// journal. [Credit] limits the promises: each account has a sum for each site, and each node of
// the site has a part of it. No account is promised more than it had in the copy. So an outage
// can take an account below its credit limit by at most that sum for each site. If the database
// has said that the money is used up and then fails, the stay gets no credit. Stays
// that live on credit are counted ([Stats]) and logged.
//
// A service without a journal begins no stays in an outage, and lets running ones go on for a
// time ([Policy].Offline).
//
// # The end of a stay
//
// One transaction settles a stay: usage record, ledger entry, balance and reservation. To settle
// it again changes nothing. The journal delivers the record, also after a restart. If the journal
// cannot keep a record, it waits in memory ([Settler]).
//
// A stay is open in the database until it is settled. If a node dies, its next run settles what
// was left open ([Recover]), after the journal has delivered what it knows. A stay
// whose end is unknown is charged up to the node's last heartbeat ([Heart]): it ends at most one
// heartbeat too early, and never costs more than was reserved.
//
// # Audit
//
// store.Accounts.Audit compares each balance with its ledger, each sum of reservations with the
// open stays and leases, and each record with what was charged for it.
package billing
