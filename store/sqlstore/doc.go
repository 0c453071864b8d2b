// Package sqlstore implements package store over SQL, for SQLite (embedded, without cgo), PostgreSQL and CockroachDB.
//
// transaction.go runs all statements, and rows.go reads and writes rows. Each role of store.Store has a file. The
// tables are in migrations/.
//
// # One SQL for all
//
// Times are BIGINT microseconds, money is BIGINT, ids are text, and Go generates them all. There are no arrays, now(),
// generated keys or divisions. [dialect] has the few differences. The exceptions:
//   - Only PostgreSQL is asked which server it is (fence.go, watermarks.go).
//   - Only servers are asked for the time, before pruning (retention.go).
//   - SQLite has no sequence for the numbers of revisions (capture.go). It has one writer, so a [pipeline] needs no row locks there,
//     and no SQL that fails its guards.
//   - Only CockroachDB is asked about regions (regions.go), schema locks (schemalock.go) and its licence (licence.go). Its transactions
//     restart at a savepoint (restarting.go), its long reads see the past (snapshots.go), and it lacks some foreign keys (accountkeys.go).
//
// # Changing the schema
//
//  1. Add a numbered file to migrations/. Never change an old one. strict.go says what SQLite needs. Nodes of the
//     previous version must still work with the new schema, because they run beside the new ones during an upgrade.
//  2. Add the column to the type in package store, and here to its list of fields, or else to its columns and its scan function.
//  3. If call setup reads a new table, add it to parts in copy.go, so that it is in the nodes' replicas. Add every new
//     table to a list in regions.go, unless it belongs in the primary region.
//  4. If operators change a new table, add it to revisedTables, so that its changes survive a failover, and to stagedRows.
//  5. If a new text column can name a person, add it to personal_tables.go, and otherwise to the list in its test.
//  6. Test it in package storetest, which runs on every database.
//
// A new SQLite file starts from baseline.sql, and gets only the later migrations. Before a release, move the baseline up:
// CONCLAVE_UPDATE_GOLDEN=1 go test -run TestBaseline ./store/sqlstore.
//
// # Transactions
//
// The database may be distant, so round trips count. Each write that calls depend on is one [pipeline]: admissions
// (admission.go), extensions (reserving.go), leases (leases.go), and the journal's batches (batch.go, with openings.go,
// stays.go, corrections.go and postings.go). All transactions lock in this order: node_run, room_epoch, conference,
// participant, account, lease. lockorder_test.go checks it.
//
// Customers, accounts, rooms, numbers and SIP users are changed through a [draft]: it reads in bulk outside any
// transaction, and writes with one guarded pipeline at READ COMMITTED. Other transactions send BEGIN with their first
// statement, and audit entries and change notes with COMMIT (session.go).
//
// A transaction that changes the configuration makes a revision of its rows (capture.go), which the journal retains, and
// replays if the database loses it (redo.go).
//
// A [Stage] is a copy in memory on which changes of any kind are tried, and then committed together as one revision.
//
// Expired rows are pruned in batches (sweeps.go, swept_tables.go), and late records of pruned rows are dropped (pruned.go).
//
// Transactions are serializable by default. A transaction is retried from the beginning after a serialization conflict or a broken
// connection. If the connection breaks at COMMIT, the outcome is unknown. Retrying is right in either case, because
// every write names an id and is idempotent. If the result depends on who was first, the retry finds its own mark in
// the rows ([tx.unsure]).
package sqlstore
