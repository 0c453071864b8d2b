package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func callLinkFields(l *store.CallLink) fields {
	return fields{
		{"id", &l.ID},
		{"customer_id", &l.CustomerID},
		{"target", &l.To},
		{"name", &l.Name},
		{"max_calls", &l.MaxCalls},
		{"max_per_address", &l.MaxPerAddress},
		{"created_at", instant{&l.CreatedAt}},
		{"expires_at", instant{&l.ExpiresAt}},
	}
}

var callLinkColumns = callLinkFields(new(store.CallLink)).columns()

func scanCallLink(r scanner) (l store.CallLink, err error) {
	err = callLinkFields(&l).scan(r)
	return l, err
}

func callLinkRow(l store.CallLink) []any { return callLinkFields(&l).arguments() }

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
