package sqlstore

import (
	"context"
	"fmt"
)

// Ping returns an error if the database does not answer. It does not queue behind other work: a long import keeps
// connections busy, and that is no outage.
func (s *Store) Ping(ctx context.Context) error {
	ping := s.read.PingContext // on SQLite not the one connection that writes
	if pool := s.read.Stats(); s.spares != nil && 2*pool.InUse >= pool.MaxOpenConnections {
		ping = s.spares.ping
	}
	if err := ping(ctx); err != nil {
		return fmt.Errorf("%s does not answer: %w", s.dialect.name, err)
	}
	return nil
}

// ping uses a connection outside the pool.
func (s *spares) ping(ctx context.Context) error {
	c := s.take()
	if c == nil {
		if err := s.add(ctx); err != nil {
			return err
		}
		return nil // connecting has shown that the server answers
	}
	if err := c.Ping(ctx); err != nil {
		c.Close()
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ready = append(s.ready, c)
	return nil
}
