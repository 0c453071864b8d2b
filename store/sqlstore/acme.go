package sqlstore

import (
	"context"
	"encoding/base64"
	"time"
)

// ACME has what one node shares with the others to get certificates. It makes no revisions: nodes restore a lost certificate from
// their disks.
type ACME struct {
	s    *Store
	node string
}

// NewACME is for the node of that name.
func NewACME(s *Store, node string) ACME { return ACME{s, node} }

// Get returns an item, or store.ErrNotFound.
func (a ACME) Get(ctx context.Context, name string) ([]byte, error) {
	text, err := find(ctx, a.s, "read "+name, scanValue[string], "SELECT sealed FROM acme_item WHERE name = $1", name)
	if err != nil {
		return nil, err
	}
	return base64.StdEncoding.DecodeString(text)
}

// Put adds or replaces an item.
func (a ACME) Put(ctx context.Context, name string, sealed []byte) error {
	return execute(ctx, a.s, "store "+name, `INSERT INTO acme_item (name, sealed) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET sealed = excluded.sealed`, name, base64.StdEncoding.EncodeToString(sealed))
}

// Delete removes an item, if it exists.
func (a ACME) Delete(ctx context.Context, name string) error {
	return execute(ctx, a.s, "delete "+name, "DELETE FROM acme_item WHERE name = $1", name)
}

// Lease takes a lease, or changes the end of the node's own. It reports false while another node holds it.
func (a ACME) Lease(ctx context.Context, name string, now, until time.Time) (bool, error) {
	n, err := executeCounting(ctx, a.s, "lease "+name, `INSERT INTO acme_lease (name, node, until_at) VALUES ($1, $2, $3)
		ON CONFLICT (name) DO UPDATE SET node = excluded.node, until_at = excluded.until_at
		WHERE acme_lease.node = excluded.node OR acme_lease.until_at <= $4`, name, a.node, micros(until), micros(now))
	return n == 1 && err == nil, err
}
