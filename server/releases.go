package server

import (
	"context"

	"github.com/conclave-voice/conclave/store/sqlstore"
)

// checkReleases refuses to start beside a node that is too old. It runs before the database and the data directory are migrated,
// so that the operator can still go back.
func (n *Node) checkReleases(ctx context.Context) (err error) {
	if n.config.ClusterDir != "" {
		n.releasesChecked, err = n.config.clustering(n.checked).CheckReleases(ctx)
	}
	return err
}

// checkListedReleases does the same for a node that knows the others only from the database.
func (n *Node) checkListedReleases(ctx context.Context, database *sqlstore.Store) error {
	if n.config.ClusterDir == "" || n.releasesChecked {
		return nil
	}
	config := n.config.clustering(n.checked)
	config.Directory = database
	_, err := config.CheckReleases(ctx)
	return err
}

// CheckReleases is the same check for a command that is about to migrate the database, or to advise that. It returns nil if the
// configuration is not enough to ask other nodes, as before a node has its certificates.
func (c Config) CheckReleases(ctx context.Context, database *sqlstore.Store) error {
	s, err := c.check()
	if err != nil || c.ClusterDir == "" {
		return nil
	}
	config := c.clustering(s)
	answered, err := config.CheckReleases(ctx)
	if !answered {
		config.Directory = database
		answered, err = config.CheckReleases(ctx)
	}
	if !answered {
		return nil
	}
	return err
}
