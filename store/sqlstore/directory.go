package sqlstore

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// maxNodeAddresses bounds the result of NodeAddresses. One live address is enough to join a cluster.
const maxNodeAddresses = 128

// PublishNodeAddress records the HOST:PORT at which a node of a cluster listens for other nodes.
func (s *Store) PublishNodeAddress(ctx context.Context, cluster string, node store.Place, address string, now time.Time) error {
	return s.transactAt(ctx, readCommitted, "publish the address of node "+node.Node, func(q tx) error {
		_, err := insert(ctx, q, "node_address", "cluster_name, site, node, address, seen_at",
			"ON CONFLICT (cluster_name, site, node) DO UPDATE SET address = excluded.address, seen_at = excluded.seen_at",
			cluster, node.Site, node.Node, address, micros(now))
		return err
	})
}

// NodeAddresses returns the addresses that the nodes of a cluster have published since a time, newest first.
func (s *Store) NodeAddresses(ctx context.Context, cluster string, since time.Time) ([]string, error) {
	return all(ctx, s, "addresses of the nodes of cluster "+cluster, scanValue[string],
		"SELECT address FROM node_address WHERE cluster_name = $1 AND seen_at >= $2 ORDER BY seen_at DESC LIMIT $3",
		cluster, micros(since), maxNodeAddresses)
}
