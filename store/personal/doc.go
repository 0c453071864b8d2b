// Package personal erases the data of a phone number, a user or a customer, and keeps it erased.
//
// A [Subject] recognizes its numbers and names by salted digests, so it can be stored for ever. No index finds a digest: an [Erasure]
// walks all rows in its reach, in pages, and saves its progress with each. Package sqlstore lists the tables, and exports by the same
// list. Data outside the database has a [Holder].
//
// Three things could bring data back:
//
//   - A call in progress writes its records later. The erasure waits for it, and makes another pass over that period.
//   - A journal delivers late, or replays. The store notes that in the same transaction, which causes another pass too.
//   - The database is restored. Each node has every [Tombstone] on its disk, and starts the erasures again that the database lacks.
//
// Usage records and traces are also the operator's [Evidence]. A pass leaves those that the [Protection] keeps, and notes a [Deferral].
// When its period has ended or its hold is gone, another pass follows. A tombstone needs none of that: each repetition decides anew.
//
// The files:
//
//	subject.go     whose data it is
//	tokens.go      finds numbers and names in a text
//	codes.go       finds them after feature codes
//	fields.go      says which fields can have them
//	clues.go       lets the database leave out the rows that cannot have them
//	fullnames.go   finds display names in what people have typed
//	scrub.go       removes them from a text or a JSON document
//	audit.go       removes them from audit entries and revisions
//	records.go     what an export finds
//	erasure.go     the passes of one erasure
//	protection.go  the protection period and the legal holds
//	deferral.go    the part of an erasure that waits for them
//	tombstones.go  a node's tombstones, in memory and on its disk
//	eraser.go      the component that does the work
package personal
