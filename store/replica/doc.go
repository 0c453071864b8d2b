// Package replica maintains a node's local replica of the data that authorizes and routes calls, so that calls continue
// while the database is unavailable: customers, tariffs, accounts, SIP users, rooms and codes, access numbers, call
// rules, API tokens, carriers, routes and callback phones. It also has the brands, for the meeting page.
//
// The replica is a SQLite file with the schema of the store. [Replica] refreshes changed rows every second, accounts
// whose balances have changed every half minute, and everything at the start and then every hour. The full refresh
// finds changes that are missing from the change log, such as manual ones (sqlstore.Copier). Each refresh is a
// consistent snapshot, and is applied atomically. A node that starts without the database uses the replica of its last
// run.
//
// Calls read through [Reader]. It answers from the replica, and keeps the most frequent answers in memory (cache.go). The database is
// queried for rows that have been edited since the last refresh, as far as this node knows (package coherence), for a room, account,
// application or token that the replica lacks, and to confirm a refusal (store.Confirm).
//
// A node that does not learn of all edits queries a near database first, through package breaker. The database's answer is
// authoritative, even "not found". If there is none, the replica answers, unless it is too old: an outage must not reopen a room that
// was closed a week ago.
//
// An outage does not take back a user, token or group that the node has read from the database since the last refresh (newer.go).
//
// Revocations hold before the replica has them, and after the store has lost them (revocations.go).
//
// Registrations read [Logins], which has the SIP users and call rules in memory.
//
// Like the store, the replica holds password hashes, access codes and the passwords of carriers. Only the node's user
// may read the file.
package replica
