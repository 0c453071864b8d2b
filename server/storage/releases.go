package storage

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/server/clustering"
)

// followReleases tells the cluster which older nodes the database knows, and packs traces when none can use it. A standalone node does
// not know the releases of those that share a server with it.
func (s *System) followReleases(ctx context.Context, cluster *clustering.Cluster) {
	if cluster == nil {
		s.Store.PackTraces(s.config.Embedded())
		return
	}
	// After an upgrade the query is not repeated, because gossip reports an older node that starts.
	if !s.releasesRead.Load() || len(cluster.View.Older()) > 0 {
		s.readReleases(ctx, cluster.View)
	}
	s.Store.PackTraces(s.releasesRead.Load() && s.Coherence.Informed() && cluster.View.Supports(membership.PackedTraces) == nil)
}

// Supports is view.Supports, but never answers from gossip alone, which knows no stopped node after a start. It may query the database.
func (s *System) Supports(view *membership.View, feature membership.Feature) error {
	if !s.releasesRead.Load() {
		s.readReleases(context.Background(), view)
	}
	if !s.releasesRead.Load() {
		return fmt.Errorf("cannot check that all nodes support %s: try again when the database is available", feature)
	}
	return view.Supports(feature)
}

// readReleases leaves the last result standing if it fails.
func (s *System) readReleases(ctx context.Context, view *membership.View) {
	ctx, cancel := context.WithTimeout(ctx, contactTime)
	defer cancel()
	runs, err := s.Store.LastRunsBelow(ctx, gossip.Level)
	if err != nil {
		s.config.Logger.Debug("cannot list the nodes of older releases", "error", err)
		return
	}
	var older []gossip.Member
	for _, r := range runs {
		older = append(older, gossip.Member{Site: r.Site, Node: r.Node, Incarnation: uint64(r.Incarnation), Level: r.Level,
			Since: r.HeartbeatAt})
	}
	view.SetRecorded(older)
	s.releasesRead.Store(true)
}
