package officesync

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/replication/feed"
)

// RPC closes a connection whose state a firewall has lost. That has taken most of the second in which a lamp must follow.
func TestBrokenConnectionIsReplacedWithoutAPause(t *testing.T) {
	simulate(t, []int{2, 1}, func(c *cluster) {
		c.exchange(c.nodes, soon)
		c.network.Close()
		c.exchange(c.nodes, retryPause-time.Millisecond)
	})
}

// stallingPage stalls its reader after it has arrived.
type stallingPage struct{}

func (*stallingPage) UnmarshalJSON([]byte) error {
	time.Sleep(pollTimeout)
	return nil
}

func TestPageFromBeforeAStallIsDiscarded(t *testing.T) {
	simulate(t, []int{2}, func(c *cluster) {
		_, err := poll[feed.Cursor, stallingPage](c.Context(), c.nodes[0].Config, c.nodes[1].View.Self(), methodActivity, feed.Cursor{})
		if !errors.Is(err, context.DeadlineExceeded) {
			c.Errorf("the poll has returned %v", err)
		}
	})
}
