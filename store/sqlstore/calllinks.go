package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const callLinkColumns = "id, customer_id, target, name, max_calls, max_per_address, created_at, expires_at"

func scanCallLink(r scanner) (l store.CallLink, err error) {
	err = r.Scan(&l.ID, &l.CustomerID, &l.To, &l.Name, &l.MaxCalls, &l.MaxPerAddress, instant{&l.CreatedAt}, instant{&l.ExpiresAt})
	return l, err
}

func callLinkRow(l store.CallLink) []any {
	return []any{l.ID, l.CustomerID, l.To, l.Name, l.MaxCalls, l.MaxPerAddress, micros(l.CreatedAt), micros(l.ExpiresAt)}
}

func (s *Store) CreateCallLink(ctx context.Context, l store.CallLink) error {
	if err := l.Validate(); err != nil {
		return fmt.Errorf("create call link: %w", err)
	}
	// Replicas need no note of this: a link says itself when it expires.
	err := s.transactAt(ctx, readCommitted, "delete expired call links", func(q tx) error {
		_, err := q.ExecContext(ctx, "DELETE FROM call_link WHERE id IN (SELECT id FROM call_link WHERE expires_at < $1 LIMIT 100)",
			micros(l.CreatedAt))
		return err
	})
	if err != nil {
		return err
	}
	return s.createFor(ctx, "create call link", "the id", l, l.CustomerID, callLinks, callLinkColumns, callLinkRow(l)...)
}

func (s *Store) CallLink(ctx context.Context, id store.CallLinkID) (store.CallLink, error) {
	return find(ctx, s, "call link "+string(id), scanCallLink, "SELECT "+callLinkColumns+" FROM call_link WHERE id = $1", id)
}

func (s *Store) ListCallLinks(ctx context.Context, c store.CustomerID, now time.Time, p store.Page) ([]store.CallLink, error) {
	var w where
	w.and("customer_id = ?", c).and("expires_at > ?", micros(now))
	return list(ctx, s, "list call links", scanCallLink, callLinkColumns, string(callLinks), w, p)
}

func (s *Store) DeleteCallLink(ctx context.Context, c store.CustomerID, id store.CallLinkID) error {
	return deleteRow(ctx, s, "revoke call link", callLinks, id, scanCallLink,
		"DELETE FROM call_link WHERE id = $1 AND customer_id = $2 RETURNING "+callLinkColumns, id, c)
}

// RevokeCallLinks notes no change of the links, because the version alone refuses them.
func (s *Store) RevokeCallLinks(ctx context.Context, c store.CustomerID) error {
	_, err := s.editOffice(ctx, c, func(q tx, o *store.Office) error {
		q.watch(ctx, callLinks, "customer_id", c)
		o.CallLinkVersion++
		_, err := q.ExecContext(ctx, "DELETE FROM call_link WHERE customer_id = $1", c)
		return err
	})
	return err
}
