package sqlstore

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// Ping returns an error if the database does not answer. It does not queue behind other work: a long import keeps
// connections busy, and that is no outage.
func (s *Store) Ping(ctx context.Context) error {
	ping := s.read.PingContext // on SQLite not the one connection that writes
	switch pool := s.read.Stats(); {
	case 2*pool.InUse < pool.MaxOpenConnections:
	case s.spares == nil:
		return nil // SQLite is at work, within this process
	default:
		ping = s.pingBesidePool
	}
	if err := ping(ctx); err != nil {
		return fmt.Errorf("%s does not answer: %w", s.dialect.name, err)
	}
	return nil
}

// largePing is an empty statement that fills a packet.
var largePing = "-- " + strings.Repeat("ping ", 400)

// PingPath is Ping, and also fails if the path to the database drops large packets. Small pings would pass, while each admission
// waited for its timeout. It checks that only if there is time to spare.
func (s *Store) PingPath(ctx context.Context) error {
	began := time.Now()
	err := s.Ping(ctx)
	deadline, _ := ctx.Deadline()
	pool := s.read.Stats()
	if err != nil || s.spares == nil || pool.Idle == 0 || 2*pool.InUse >= pool.MaxOpenConnections || time.Until(deadline) < 8*time.Since(began) {
		return err
	}
	if _, err := s.read.ExecContext(ctx, largePing); err != nil && ctx.Err() != nil {
		return fmt.Errorf("%s answers small queries only; check the MTU of the path: %w", s.dialect.name, err)
	}
	return nil
}

// sparePingTimeout bounds a ping that several callers share.
const sparePingTimeout = 3 * time.Second

// pingBesidePool has concurrent callers share one ping, so that they do not open a connection each.
func (s *Store) pingBesidePool(ctx context.Context) error {
	shared := s.pings.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sparePingTimeout)
		defer cancel()
		return nil, s.spares.ping(ctx)
	})
	select {
	case r := <-shared:
		return r.Err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *spares) ping(ctx context.Context) error {
	c := s.take()
	if c == nil {
		return s.add(ctx) // connecting shows that the server answers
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

// Connections is how many queries the store runs at a time.
func (s *Store) Connections() int { return s.read.Stats().MaxOpenConnections }
