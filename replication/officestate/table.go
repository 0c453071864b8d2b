package officestate

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

// Reach says where the records of a table are kept.
type Reach uint8

const (
	// Site records are in the memory of the nodes of one site.
	Site Reach = iota
	// Cluster records are in the memory of all nodes.
	Cluster
	// Durable records are also on each node's disk and in the database.
	Durable
)

// Key names a record within its table. Owner groups records, usually by store.SIPUser.Key. ID may be empty.
type Key struct {
	Customer  store.CustomerID
	Owner, ID string
}

// UserKey returns the key of a user's record.
func UserKey(customer store.CustomerID, u store.SIPUser, id string) Key {
	return Key{customer, u.Key(), id}
}

// Entry is a record of a table.
type Entry[T any] struct {
	Key
	Value   T
	Expires time.Time
}

// Table has the records of one kind. The JSON of T is the format between nodes and on disk. Any goroutine may use it.
type Table[T any] struct {
	state *State
	kind  string
	reach Reach
}

// NewTable returns the table of a kind, whose name must never change. There may be several values for one kind.
func NewTable[T any](s *State, kind string, reach Reach) Table[T] { return Table[T]{s, kind, reach} }

func (t Table[T]) key(k Key) store.OfficeKey {
	return store.OfficeKey{Kind: t.kind, Customer: k.Customer, Owner: k.Owner, ID: k.ID}
}

// Get reads a record from memory.
func (t Table[T]) Get(k Key) (value T, found bool) {
	r, found := t.state.get(t.key(k))
	return value, found && t.decode(r, &value)
}

// List returns an owner's records, ordered by owner and id. An empty owner selects all of the customer's, and an empty customer the
// whole table.
func (t Table[T]) List(customer store.CustomerID, owner string) (entries []Entry[T]) {
	for _, r := range t.state.list(t.kind, customer, owner) {
		e := Entry[T]{Key: Key{r.Customer, r.Owner, r.ID}, Expires: r.Expires}
		if t.decode(r, &e.Value) {
			entries = append(entries, e)
		}
	}
	return entries
}

func (t Table[T]) decode(r Record, into *T) bool {
	err := json.Unmarshal([]byte(r.Value), into)
	if err != nil {
		t.state.logger.Error("decoding a record of the office state failed", "kind", r.Kind, "error", err)
	}
	return err == nil
}

// Put writes a record, which is deleted at a time unless that is zero. It waits for the local disk if the table is durable, and never
// for the network. Its errors are ErrFull, ErrTooLarge and those of the disk.
func (t Table[T]) Put(k Key, value T, expires time.Time) error {
	var b Batch
	t.PutIn(&b, k, value, expires)
	return b.Write()
}

// PutUrgent is Put for a record of an emergency call. It may use a reserve beyond the size limits.
func (t Table[T]) PutUrgent(k Key, value T, expires time.Time) error {
	b := Batch{reserve: urgentReserve}
	t.PutIn(&b, k, value, expires)
	return b.Write()
}

// PutIn adds a Put to a batch.
func (t Table[T]) PutIn(b *Batch, k Key, value T, expires time.Time) {
	text, err := json.Marshal(value)
	if err != nil {
		b.err = fmt.Errorf("save %s: %w", t.kind, err)
		return
	}
	b.add(t.state, Record{OfficeRecord: store.OfficeRecord{OfficeKey: t.key(k), Value: string(text), Expires: expires.UTC()}, Reach: t.reach})
}

// Delete removes a record, if there is one.
func (t Table[T]) Delete(k Key) error {
	var b Batch
	t.DeleteIn(&b, k)
	return b.Write()
}

// DeleteIn adds a Delete to a batch.
func (t Table[T]) DeleteIn(b *Batch, k Key) {
	if _, found := t.state.get(t.key(k)); found {
		b.add(t.state, Record{OfficeRecord: store.OfficeRecord{OfficeKey: t.key(k)}, Reach: t.reach})
	}
}

// Changes is State.Changes for this table alone, with about maxBytes in a page. It does not wait.
func (t Table[T]) Changes(after feed.Cursor, maxBytes int) feed.Page[Record] {
	now, cancel := context.WithCancel(context.Background())
	cancel()
	return t.state.changes(now, after, maxBytes, func(r Record) bool { return r.Kind == t.kind })
}

// Watch has f called after a record was written, deleted or has expired, at any node. It runs on the goroutine of the change, and must
// not block.
func (t Table[T]) Watch(f func(Key)) { t.state.watch(t.kind, f) }
