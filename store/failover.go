package store

import (
	"errors"
	"time"
)

var (
	// ErrWatermark means that the database cannot vouch for a journal's watermark: it has an earlier one, or its server
	// has been restarted or replaced since.
	ErrWatermark = errors.New("the database may have lost records")
	// ErrSuperseded means that a server was the primary before another one.
	ErrSuperseded = errors.New("the server is a superseded primary")
	// ErrReadOnly means that a server takes no writes.
	ErrReadOnly = errors.New("the server is read-only")
)

// JournalID names a node's journal. A node with a new disk has a new one.
type JournalID struct{ Node, ID string }

// Watermark says that the database has all records that a journal has delivered, up to a position.
type Watermark struct {
	Position uint64
	At       time.Time // zero: the database has never heard of the node
	// Origin identifies the database. Replicas and backups inherit it.
	Origin string
}

// Rewind is a span of time whose commits the database has lost, as one journal has found it.
type Rewind struct {
	Journal   JournalID
	From, To  time.Time
	NoticedAt time.Time
	// Incomplete: the journal no longer had all its records of the span.
	Incomplete bool
}

// Strands reports whether a journal whose last watermark has this time was in use at the start of the span, and has not been replayed.
func (w Rewind) Strands(watermark time.Time) bool {
	return watermark.After(w.From.Add(-WatermarkSlack)) && watermark.Before(w.NoticedAt)
}

// WatermarkSlack is how much older than a Rewind the watermark of a node may be that was running when it began.
const WatermarkSlack = 10 * time.Second

// Generation numbers the primaries of a database. Each promotion and each restore begins a higher one.
type Generation struct {
	Database uint64 `json:"database"` // a hash of Watermark.Origin
	Number   uint64 `json:"number"`
}

// NewAccount is an account that has just been created, with the rows that its ledger cannot do without.
type NewAccount struct {
	Account  Account
	Customer Customer
	Tariff   Tariff
	Opening  []LedgerEntry `json:",omitempty"`
}

// ExportBatch is a part of the order in which new usage records, or their corrections, are exported.
type ExportBatch struct {
	Corrections bool `json:",omitzero"`
	Number      int64
	Places      map[ParticipantID]int64 // they order the batch
}
