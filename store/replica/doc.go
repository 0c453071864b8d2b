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
// Calls read through [Reader]. It queries a near database, through package breaker, and falls back to the replica if
// there is no answer. The database's answer is authoritative, even "not found". A replica that is too old is not used,
// so that an outage does not reopen a room that was closed a week ago.
//
// If the database is distant, the replica is read first. The database is still queried for rows that this node has
// written since the last refresh, for a room, account, application or token that the replica lacks, and to confirm a
// refusal (store.Confirm). Other changes reach calls with the next refresh.
//
// Registrations read [Logins], which has the SIP users and call rules in memory.
//
// Like the store, the replica holds password hashes, access codes and the passwords of carriers. Only the node's user
// may read the file.
package replica
