package server

import (
	"context"
	"errors"
	"fmt"
)

var errNoReplica = errors.New("the server is not a replica")

// Replica starts a read-only server that follows this one by asynchronous streaming replication. It must be closed.
func (s *Server) Replica() (*Server, error) {
	r, err := launch(s.held, func(r *Server) error { return r.clone(s) })
	if err != nil {
		return nil, fmt.Errorf("start a replica: %w", err)
	}
	return r, nil
}

// Follow discards the server's data and makes it a replica of another, as an operator does with an old primary.
func (s *Server) Follow(primary *Server) error {
	if err := s.replaceData(func() error { return s.clone(primary) }); err != nil {
		return fmt.Errorf("make the server a replica: %w", err)
	}
	return nil
}

func (s *Server) clone(primary *Server) error {
	s.primary = primary
	return primary.baseBackup(s.data(), "--write-recovery-conf")
}

// replaceData restarts the server on a data directory that fill makes.
func (s *Server) replaceData(fill func() error) error {
	if err := s.Kill(); err != nil {
		return err
	}
	if err := s.run("rm", "-rf", s.data()); err != nil {
		return err
	}
	if err := fill(); err != nil {
		return err
	}
	return s.Start()
}

// CatchUp waits until a replica has replayed all that its primary has committed so far.
func (s *Server) CatchUp() error {
	if s.primary == nil {
		return fmt.Errorf("wait for replication: %w", errNoReplica)
	}
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	var position string
	err := s.primary.query(ctx, &position, "SELECT pg_current_wal_flush_lsn()::text")
	if err == nil {
		err = s.await("SELECT pg_last_wal_replay_lsn() >= $1::text::pg_lsn", position)
	}
	if err != nil {
		return fmt.Errorf("wait for replication: %w", err)
	}
	return nil
}

// Pause disconnects a replica from its primary: later commits do not reach it until Resume. Call CatchUp first if it
// must have all earlier ones. Pausing only the replay would lose nothing, because a promotion replays all that was received.
func (s *Server) Pause() error {
	err := s.streamFrom("")
	if err == nil {
		err = s.await("SELECT current_setting('primary_conninfo') = '' AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)")
	}
	if err != nil {
		return fmt.Errorf("pause replication: %w", err)
	}
	return nil
}

// Resume connects a paused replica again.
func (s *Server) Resume() error {
	if s.primary == nil {
		return fmt.Errorf("resume replication: %w", errNoReplica)
	}
	if err := s.streamFrom("user=conclave host=" + s.primary.dir); err != nil {
		return fmt.Errorf("resume replication: %w", err)
	}
	return nil
}

func (s *Server) streamFrom(conninfo string) error {
	if s.primary == nil {
		return errNoReplica
	}
	if err := administer(s.DSN(), "ALTER SYSTEM SET primary_conninfo = '"+conninfo+"'"); err != nil {
		return err
	}
	return administer(s.DSN(), "SELECT pg_reload_conf()")
}

// Promote makes a replica a primary on a new timeline, with the commits that it has received. The old primary is not told.
func (s *Server) Promote() error {
	if s.primary == nil {
		return fmt.Errorf("promote: %w", errNoReplica)
	}
	err := administer(s.DSN(), "SELECT pg_promote(wait => false)")
	if err == nil {
		err = s.await("SELECT NOT pg_is_in_recovery()")
	}
	if err != nil {
		return fmt.Errorf("promote: %w", err)
	}
	s.primary = nil
	return nil
}
