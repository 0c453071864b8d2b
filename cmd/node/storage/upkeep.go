package storage

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	retryInterval      = time.Second
	pruneAuditInterval = time.Hour
	pruneAuditTimeout  = 30 * time.Second // per batch
)

// pruneAudit deletes old audit entries in batches until ctx is done.
func (s *System) pruneAudit(ctx context.Context) error {
	for pacing.Sleep(ctx, s.config.Clock, pruneAuditInterval) {
		if s.config.AuditRetention == 0 {
			continue
		}
		before := s.config.Clock.Now().AddDate(0, 0, -s.config.AuditRetention)
		for forgotten := 1; forgotten > 0; {
			within, cancel := context.WithTimeout(ctx, pruneAuditTimeout)
			var err error
			if forgotten, err = s.Store.ForgetTrail(within, before); err != nil {
				s.config.Logger.Debug("cannot delete old entries of the audit trail", "error", err)
			}
			cancel()
		}
	}
	return nil
}

// migrate brings the schema to this program's version, for a node that started without
// the store. Until then the store counts as unavailable.
func (s *System) migrate(ctx context.Context) error {
	for {
		contact, cancel := context.WithTimeout(ctx, contactTime)
		err := s.Store.Ping(contact)
		cancel()
		if err == nil {
			err = s.Store.Migrate(ctx)
		}
		if err == nil {
			s.checkRegion(ctx)
		}
		if err == nil || ctx.Err() != nil {
			break
		}
		s.config.Logger.Debug("schema check failed; retrying", "error", err)
		if !pacing.Sleep(ctx, s.config.Clock, retryInterval) {
			break
		}
	}
	<-ctx.Done()
	return nil
}

// checkRegion warns if the node's rows would be in a remote region, and sets the localities of tables that a migration has added.
func (s *System) checkRegion(ctx context.Context) {
	if s.config.StoreRegion == "" {
		return
	}
	contact, cancel := context.WithTimeout(ctx, contactTime)
	defer cancel()
	if err := s.Store.CheckRegion(contact, s.config.StoreRegion); err != nil {
		s.config.Logger.Warn("--store-region has no effect", "error", err)
	} else if _, err := s.Store.LocalizeNew(ctx); err != nil && ctx.Err() == nil {
		s.config.Logger.Warn("cannot set the localities of new tables", "error", err, "fix", "run conclave init with --store-region")
	}
}

// Check probes the database, so that the first caller of an outage need not find it, and reports whether Full has changed.
func (s *System) Check(ctx context.Context) (changed bool) {
	s.Breaker.Check(ctx)
	full := s.Journal.Accepts()
	switch {
	case (full == nil) == (s.Full() == nil):
		return false
	case full != nil:
		s.config.Logger.Error("journal full: new calls are refused", "error", full)
	default:
		s.config.Logger.Info("new calls are accepted again")
	}
	s.full.Store(&full)
	return true
}

// Full returns an error while the journal could not keep the records of new calls.
func (s *System) Full() error { return *cmp.Or(s.full.Load(), new(error)) }
