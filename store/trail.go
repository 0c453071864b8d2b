package store

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// TrailEntry is an audit entry: a change made or refused through the API or a command.
type TrailEntry struct {
	ID TrailID
	At time.Time
	// CustomerID owns the object, and may see the entry. Empty: only the operator may.
	CustomerID CustomerID
	By         Author
	Node       Place  // that handled the request
	Operation  string // as the API calls it, such as edit-room
	Object     Object
	Fields     []FieldChange
	Refused    int // HTTP status of the refusal; 0: success
	// Omitted counts the author's earlier refused requests that have no entry, because there were too many.
	Omitted int
}

// Author identifies the originator of a change.
type Author struct {
	Name       string     // of the person, token or program
	TokenID    TokenID    // of a person: its id
	CustomerID CustomerID // the token's; empty: it is an operator's
	Address    string     // IP address
}

// Object is the target of a change.
type Object struct {
	Kind string // such as room
	ID   string
	Name string // empty: it has none
}

// FieldChange has a field's old and new values, in the API's terms. For a secret it shows only that it changed.
type FieldChange struct {
	Name   string `json:"name"`
	Old    string `json:"old,omitempty"`
	New    string `json:"new,omitempty"`
	Secret bool   `json:"secret,omitempty"`
}

// Validate returns an error if the entry is invalid.
func (e TrailEntry) Validate() error {
	return first(identified("id of a trail entry", e.ID), needed("operation of a trail entry", e.Operation))
}

// Cursor returns the entry's pagination cursor. It outlives the entry, and reveals nothing about others.
func (e TrailEntry) Cursor() string { return fmt.Sprintf("%d.%s", e.At.UnixMicro(), e.ID) }

// ParseTrailCursor parses a Cursor.
func ParseTrailCursor(cursor string) (at time.Time, id TrailID, err error) {
	micros, rest, _ := strings.Cut(cursor, ".")
	n, err := strconv.ParseInt(micros, 10, 64)
	if err != nil || rest == "" {
		return at, "", fmt.Errorf("%w position %q: give the previous page's next value unchanged", ErrInvalid, cursor)
	}
	return time.UnixMicro(n).UTC(), TrailID(rest), nil
}

// TrailFilter selects entries. Empty fields are ignored.
type TrailFilter struct {
	Who       string // name or id of a token
	Object    string // name or id
	Operation string
	From, To  time.Time // [From, To)
}

// Auditor builds the audit entry of a change from the old and new values, which have this package's types or are nil. changed is false if
// nothing relevant changed. It must not block, and is called again when a transaction is retried.
type Auditor func(before, after any) (e TrailEntry, changed bool)

type auditorKey struct{}

// WithAuditor returns a context under which each change is audited in the transaction that makes it: see [Trail].
func WithAuditor(ctx context.Context, c Auditor) context.Context {
	return context.WithValue(ctx, auditorKey{}, c)
}

// AuditorOf returns the context's auditor, or nil.
func AuditorOf(ctx context.Context) Auditor {
	c, _ := ctx.Value(auditorKey{}).(Auditor)
	return c
}
