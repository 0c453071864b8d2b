package storage

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/retention"
)

const retryInterval = time.Second

func (s *System) newPruner() *retention.Pruner {
	c, stored := s.config, s.Store.Retention()
	jobs := append(retention.DatabaseJobs(stored, store.Days(c.AuditRetention)),
		retention.Job{Kind: store.ExpireVoiceMail, Interval: time.Hour, Begin: c.SweepVoiceMail, Local: true})
	return retention.New(retention.Config{Store: stored, Node: c.Place.Node, Jobs: jobs, Confirm: s.Failover.Confirm, Clock: c.Clock,
		Logger: c.Logger.Named("retention")})
}

func (s *System) pruningMetrics(gauge, counter component.Metric) {
	gauge("pruning_leader", "1 at the node that prunes the database.", func() float64 { return component.Flag(s.pruner.Stats().Leading) })
	gauge("pruning_pass_seconds", "Age of the oldest unfinished pruning pass; 0: there is none.",
		func() float64 { return s.pruner.Stats().LongestPass.Seconds() })
	counter("pruning_failures_total", "Failed pruning batches, which are retried.",
		func() float64 { return float64(s.pruner.Stats().Failures) })
	for kind := range s.pruner.Stats().Pruned {
		counter("pruned_"+string(kind)+"_total", "Expired "+strings.ReplaceAll(string(kind), "_", " ")+" that were deleted or anonymized.",
			func() float64 { return float64(s.pruner.Stats().Pruned[kind]) })
	}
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
