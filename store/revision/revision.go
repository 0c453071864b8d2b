package revision

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
)

// ID identifies a revision.
type ID string

// Lifetime is how long a revision can be replayed. The database remembers its id for longer.
const Lifetime = 90 * 24 * time.Hour

// Header is the part of a revision that has no secrets.
type Header struct {
	ID     ID
	Number int64
	At     time.Time
	// These are from its audit entries, if it has any.
	Author, Operation, Object, Fields string `json:",omitempty"`
	// Grants is set if its rows have any for [Grants].
	Grants bool `json:",omitempty"`
}

// String names the revision for an operator.
func (h Header) String() string {
	text := strings.TrimSpace(h.Operation + " " + h.Object)
	if h.Author != "" {
		text += " by " + h.Author
	}
	return text + " at " + h.At.UTC().Format(time.DateTime) + " UTC"
}

// Revision is one transaction's change.
type Revision struct {
	Header
	// Rows is the result of Pack. It can have passwords and keys.
	Rows []byte
}

// Row has the values of a table's columns: text, int64 or nil.
type Row []any

// Change is a row before and after a revision. One that was, or is, not there is nil.
type Change struct {
	Before Row `json:"b,omitempty"`
	After  Row `json:"a,omitempty"`
}

// Row returns the later image of the row that exists.
func (c Change) Row() Row {
	if c.After != nil {
		return c.After
	}
	return c.Before
}

// Table has the changes of one table. It names its columns, so that a later schema can take them.
type Table struct {
	Name    string
	Columns []string
	Changes []Change
}

// Pack encodes and compresses tables.
func Pack(tables []Table) ([]byte, error) {
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	if err := errors.Join(json.NewEncoder(z).Encode(tables), z.Close()); err != nil {
		return nil, fmt.Errorf("encode a configuration change: %w", err)
	}
	return packed.Bytes(), nil
}

// Unpack is the inverse of Pack.
func Unpack(packed []byte) (tables []Table, err error) {
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		d := json.NewDecoder(z)
		d.UseNumber() // amounts exceed the precision of a float
		err = d.Decode(&tables)
	}
	for _, t := range tables {
		for _, c := range t.Changes {
			err = errors.Join(err, c.Before.normalize(len(t.Columns)), c.After.normalize(len(t.Columns)))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("decode a configuration change: %w", err)
	}
	return tables, nil
}

func (r Row) normalize(columns int) (err error) {
	if r != nil && len(r) != columns {
		return fmt.Errorf("a row has %d values for %d columns", len(r), columns)
	}
	for i, v := range r {
		if n, isNumber := v.(json.Number); isNumber {
			if r[i], err = n.Int64(); err != nil {
				return err
			}
		}
	}
	return nil
}
