// Package billing authorizes callers, keeps each active stay within its account's funds, and writes exactly one usage
// record (xDR, the equivalent of a CDR) for each stay. A stay is a billed session: one participant's time in a room, or
// one call.
//
//	service.go                authorizes numbers and stays
//	begin.go                  a stay's first reservation
//	stay.go, meter.go         an active stay: further reservations and warnings
//	end.go                    its end, as package ending decides it
//	tab.go, policy.go         the charges of a stay, and the size of each reservation
//	waiting.go                guests who wait for their moderator
//	mediapath.go              browsers whose media has not got through yet
//	settler.go, xdr.go        settlement, and the xDR of an ended stay
//	leasing.go                reservations from a lease, or else in the database
//	offline.go, credit.go     stays while the database is unavailable
//	concurrent.go, site.go    the limits of outbound calls in an outage
//	parts.go                  how the nodes of a site share the offline credit
//	recovery.go, lost.go      stays that a dead node has left open
//	gaps.go                   long outages that a call has survived, which are free
//	takeover.go               stays of calls that fail over to another node
//	external.go               authorization by an external billing system, through RADIUS
//	accounting.go             the accounting records for that system
//	calls.go                  outbound calls, and the accounts' limits for them
//	destinations.go           the numbers that an account may call
//	adhoc.go                  the time in ad-hoc conferences
//	extra.go                  services that go on and off during a call, such as video
//	inside.go                 calls to our own numbers and rooms
//	short.go, emergency.go    calls to short numbers; emergency calls and their callbacks
//	daily.go                  the daily spending limit of outbound calls
//	free.go                   calls without carrier charges, and calls transferred by REFER
//	ledger.go                 top-ups and corrections
//
// Package rating calculates prices; docs/operator/billing.md has examples. A stay keeps the prices that were in force when it
// began, so a new tariff changes no active stay, and recovery charges what the node would have charged. Amounts are
// exact (package store/money), in the account's currency.
//
// # Reserving money
//
//	AuthorizeStay ── reserves a share ──► pending ──Settle──► posted: the actual cost
//	                                       │  ▲   │           (the rest is released)
//	                                 Meter └──┘   └──Void───► voided: all is released
//	                                 extends, by another share
//
// A share is one reservation increment: the price of the next few minutes ([Policy]). The database reserves it with one
// conditional write, so the stays of an account, at all sites together, never reserve more than its balance plus credit
// limit. If the funds do not cover a share, the stay gets less, down to the smallest possible charge. If they do not
// cover even that, the caller is refused.
//
// As a rule a node takes shares from its lease of the account (package lease), and the database only decides those that a lease
// does not cover.
//
// The [Meter] requests the next share before the last one is used up. When the funds run out, it warns the participant,
// and releases the call once the reservation is used up. The participant does not pay for a late release.
//
// # Without the database
//
// Calls are neither refused nor ended just because the database is unavailable. The node authorizes them from its local
// replica. A reservation, or the end of a stay, counts only once it is in the node's journal. [Credit] limits these
// offline reservations: each account has an offline credit for each site, and each node of the site has a part of it.
// No account is granted more than it had in the replica. So an outage can take an account below its credit limit by at
// most that amount for each site. If the database reports that the funds are used up and then fails, the stay gets no
// credit. A stay that gets no money although its account has some fails with [ErrOutage]. Stays on offline credit are counted ([Stats]) and logged.
//
// Outbound calls use the same credit. Their limits come from the replica, and the nodes of a site add up their concurrent
// calls and their recent spend by RPC ([SitePeers]).
//
// A service without a journal begins no stays in an outage, and lets active ones continue for a limited time
// ([Policy].Offline).
//
// # The end of a stay
//
// Package ending decides where the billed time ends.
//
// One transaction settles a stay: usage record, ledger entry, balance and reservation. Settlement is idempotent. The
// journal delivers the record, even after a restart. If the journal write fails, the record is queued in memory
// ([Settler]).
//
// A stay is open in the database until it is settled. If a node dies, its next run first delivers its journal, and then
// settles the stays that are still open ([Recover]). A stay whose end is unknown is charged up to the node's last
// heartbeat ([Heartbeater]): it ends at most one heartbeat too early, and never costs more than was reserved.
//
// # Audit
//
// store.Accounts.Audit compares each balance with its ledger, each sum of reservations with the open stays and leases,
// and each xDR with its charge.
package billing
