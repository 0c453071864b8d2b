package storage

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
)

// DecidesLocally reports whether calls are admitted from the replica, leases and the journal. Otherwise each asks the database, because
// another node may change it unannounced. Calls cannot wait for a distant one, and do without that guarantee.
func (s *System) DecidesLocally() bool { return s.Coherence.Informed() || s.distance.Distant() }

// flush delivers the pending records of calls and conferences.
func (s *System) flush(ctx context.Context) {
	if !s.Breaker.Open() {
		s.config.FlushCalls(ctx)
		s.Journal.Flush(ctx)
	}
}

// opensAhead reports whether a conference is opened through the journal. A site that has lost all its disks reuses epochs, and only the
// database can refuse those.
func (s *System) opensAhead(c store.Conference) bool {
	floor := s.epochFloor.Load()
	return s.DecidesLocally() && (c.Kind == store.KindLocal || floor != nil && c.Epoch > *floor)
}

// tendAdmission prepares local admission, so that calls need not wait for the database, until ctx is done.
func (s *System) tendAdmission(ctx context.Context, cluster *clustering.Cluster) error {
	for raised := false; ; {
		within, cancel := context.WithTimeout(ctx, contactTime)
		if err := s.Coherence.Survey(within); err != nil {
			s.config.Logger.Debug("cannot list the nodes that use the database", "error", err)
		}
		cancel()
		s.followReleases(ctx, cluster)
		if !raised && s.DecidesLocally() {
			err := s.raiseEpochs(ctx, cluster)
			if raised = err == nil; !raised {
				s.config.Logger.Debug("cannot raise the epochs; conferences are still opened directly in the database", "error", err)
			}
		}
		if s.distance.Distant() {
			if err := s.Store.PrepareConnections(ctx); err != nil {
				s.config.Logger.Debug("no spare database connection", "error", err)
			}
		}
		if !pacing.Sleep(ctx, pacing.Aligned(s.config.Clock), retryInterval) {
			return nil
		}
	}
}

// floorTime bounds an attempt to raise the epochs.
const floorTime = 30 * time.Second

// raiseEpochs raises the site's epochs above all in the database, so that opensAhead holds for them.
func (s *System) raiseEpochs(ctx context.Context, cluster *clustering.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, floorTime)
	defer cancel()
	if s.epochFloor.Load() == nil {
		floor, err := s.Store.HighestEpoch(ctx)
		if err != nil {
			return err
		}
		s.epochFloor.Store(&floor)
	}
	if cluster == nil || fault.Planted(fault.EpochUnchecked) { // a single node's epochs follow its clock
		return nil
	}
	return cluster.Locator().RaiseEpochs(ctx, *s.epochFloor.Load())
}

// Epochs returns the reader of rooms' epochs.
func (s *System) Epochs() sites.Epochs { return guardedEpochs{s.Store, s.Breaker} }

// guardedEpochs reads epochs through the breaker: a caller who arrives as a conference ends must not wait for a
// database that is down.
type guardedEpochs struct {
	store   sites.Epochs
	breaker *breaker.Breaker
}

func (g guardedEpochs) RoomEpoch(ctx context.Context, room store.RoomID) (epoch uint64, err error) {
	err = g.breaker.Do(ctx, func(ctx context.Context) (err error) { epoch, err = g.store.RoomEpoch(ctx, room); return err })
	return epoch, err
}
