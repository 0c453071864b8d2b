// Package journal queues a node's database writes on its disk, and delivers them in order, however long the database is
// unavailable and however often the node restarts.
//
// # Writes
//
// [Journal] has the methods of the store. Most of them record a past event: they return when the record is on the disk
// ([wal]), and it is delivered right after that.
//
// That includes a conference, whose epoch already fences it, and a stay that package billing has authorized from a lease or on
// offline credit (RecordStay). If another conference has a higher epoch, the node is notified later (Config.Superseded).
//
// Where a node cannot decide by itself, a write needs a response: whether a conference may be opened under its epoch, and
// whether the funds suffice (BeginStay, ExtendReservation). These go to the database directly, after the records of the same
// room that the response depends on.
//
// # Order
//
// Records are delivered in order within a key: a room, a call, or a run of the node. Keys do not wait for one another.
// After a crash, a record may be delivered again. It counts once, because every write names an id.
//
// Records go in batches: many keys in one transaction of two round trips. If a batch fails, its halves are tried, and
// finally single records. Records gather for a moment between batches, unless somebody waits for them ([Journal.Flush]).
// A delivery that keeps up gets the records of calls from memory (snapshot.go).
//
// # After delivery
//
// With [Retention], delivered records and direct writes are retained in case the database loses them in a failover or a
// restore. retention.go manages them and the watermark in the database; replay.go replays them, while new records
// wait. "Not found" counts as an answer only once the watermark shows that the database has lost nothing.
//
// Configuration changes and payments are also retained by the other nodes (shared.go), so any node can replay them. They go
// first (revisions.go), unless an operator holds the replay (hold.go).
//
// # Failures
//
//   - The database is unavailable: one record is retried continually, at least every second.
//   - The database rejects a record permanently (ErrInvalid, ErrNotFound and the like): the record goes to the file
//     dead-letters.jsonl with the reason, and is counted ([Stats]) and logged. Later records continue.
//     [Journal.Requeue] requeues dead letters once the cause is fixed. [Journal.Discard] drops them, and records the
//     author and the reason in discarded-letters.jsonl.
//   - An account is locked for long: the rooms with its stays wait, and the others go on.
//   - One record fails a hundred times while others succeed: it becomes a dead letter too. Exceptions are timeouts,
//     because its account may be locked, and an unreachable part of the database (ErrUnreached).
//   - A stay arrives before its conference, because that is still in another node's journal, or was lost with its disk.
//     The stay then creates the conference, as the other node opened it. If a node of an older version has not sent
//     enough data for that, the stay waits for up to about 45 minutes. So does a role change that arrives before its
//     stay.
//   - The log or the disk fills up: from three quarters on, [Journal.Accepts] returns an error, and the node refuses
//     new calls. The last eighth is for stays that have begun.
//   - The log cannot be written: records go to the database directly, after those queued under the same key. Only
//     reservations that the database does not know yet need the disk.
//   - The process dies: the next start finds every record that was acknowledged. A record that was only half written is
//     truncated, and logged.
package journal
