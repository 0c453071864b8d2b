package sqlstore

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"
)

// spares is a connector that hands out connections made in advance. Connecting takes some seven round trips, which
// is longer than a call waits for a distant database.
type spares struct {
	driver.Connector
	fence  *Fence
	opened atomic.Uint64
	mu     sync.Mutex
	ready  []*stdlib.Conn
}

// spareConnections is how many are kept ready.
const spareConnections = 4

// PrepareConnections opens a few connections beside those of the pool, which takes them when it has to grow or to
// replace one. Call it from time to time, from one goroutine.
func (s *Store) PrepareConnections(ctx context.Context) error {
	if s.spares == nil {
		return nil
	}
	var connecting errgroup.Group
	for range s.spares.missing() {
		connecting.Go(func() error { return s.spares.add(ctx) })
	}
	if err := connecting.Wait(); err != nil {
		return fmt.Errorf("open a spare connection: %w", err)
	}
	return nil
}

// missing drops the connections that the server has closed or the fence has ended, and returns how many are lacking.
func (s *spares) missing() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	var sound []*stdlib.Conn
	for _, c := range s.ready {
		if s.fence.admitted(c.Conn()) && undisturbed(c.Conn()) {
			sound = append(sound, c)
		} else {
			c.Close()
		}
	}
	s.ready = sound
	return spareConnections - len(s.ready)
}

func (s *spares) add(ctx context.Context) error {
	c, err := s.Connector.Connect(ctx)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ready = append(s.ready, c.(*stdlib.Conn))
	return nil
}

// Opened counts the connections that the store has begun to use. The server can only change with one, except behind a pooler.
func (s *Store) Opened() uint64 {
	if s.spares == nil {
		return 0
	}
	return s.spares.opened.Load()
}

func (s *spares) Connect(ctx context.Context) (driver.Conn, error) {
	defer s.opened.Add(1)
	if c := s.take(); c != nil {
		return c, nil
	}
	return s.Connector.Connect(ctx)
}

func (s *spares) take() *stdlib.Conn {
	s.missing()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.ready) == 0 {
		return nil
	}
	c := s.ready[0]
	s.ready = s.ready[1:]
	return c
}

// Close is called by the pool when it closes.
func (s *spares) Close() (err error) {
	for c := s.take(); c != nil; c = s.take() {
		err = errors.Join(err, c.Close())
	}
	return err
}

// undisturbed reports whether an idle connection has had no data, end or error from its peer. It looks at the socket,
// where a ping would cost a round trip.
func undisturbed(c *pgx.Conn) bool {
	s, ok := socketOf(c.PgConn())
	if !ok {
		return false
	}
	var peeked error
	err := control(s, func(fd uintptr) {
		_, _, peeked = syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	})
	return err == nil && errors.Is(peeked, syscall.EAGAIN)
}
