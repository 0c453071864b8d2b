package server

import "context"

// checkReleases refuses to start beside a node that is too old. It runs before the database and the data directory are migrated,
// so that the operator can still go back.
func (n *Node) checkReleases(ctx context.Context, s settings) (err error) {
	if n.config.ClusterDir != "" {
		n.releasesChecked, err = n.config.clustering(s).CheckReleases(ctx)
	}
	return err
}

// checkListedReleases does the same for a node that knows the others only from the database.
func (n *Node) checkListedReleases(ctx context.Context, s settings) error {
	if n.config.ClusterDir == "" || n.releasesChecked {
		return nil
	}
	config := n.config.clustering(s)
	config.Directory = n.store
	_, err := config.CheckReleases(ctx)
	return err
}
