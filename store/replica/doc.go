// Package replica keeps a node's own copy of the data that decides about calls, so that calls go
// on while the database does not answer: customers, tariffs, accounts, SIP users, rooms and
// codes, access numbers, call rules, API tokens, carriers and routes.
//
// The copy is a SQLite file with the schema of the store. [Replica] refreshes it: what has changed
// every second, the accounts whose money has moved every half minute, and everything at the start
// and then every hour. The full refresh finds changes that were not noted, such as those made by
// hand (sqlstore.Copier). Each refresh shows the store at one instant. It appears in the copy as a
// whole, or not at all. A node that starts without the database uses the copy of its last run.
//
// Calls read through [Reader]. It asks a near database, within the limits of package breaker, and
// reads the copy if there is no answer. What the database says counts, even that something does
// not exist. A copy that is too old is not used, so that an outage does not open a room that was
// closed a week ago.
//
// If the database is distant, the copy is read first. The database is still asked about rows
// that this node has written to since the last refresh, and for a room, account, application or
// token that the copy lacks, and to confirm a refusal (store.Confirm).
// Other changes reach calls with the next refresh.
//
// Like the store, the copy has password hashes, access codes and the passwords of carriers.
// Only the node's user may read the file.
package replica
