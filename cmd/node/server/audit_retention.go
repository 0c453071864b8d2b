package server

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	forgetTrailEvery = time.Hour
	forgetTrailTime  = 30 * time.Second // for some entries
)

// forgetTrail deletes old entries of the audit trail, some at a time, until ctx is done.
func (n *Node) forgetTrail(ctx context.Context) error {
	for pacing.Sleep(ctx, n.clock, forgetTrailEvery) {
		if n.config.AuditRetention == 0 {
			continue
		}
		before := n.clock.Now().AddDate(0, 0, -n.config.AuditRetention)
		for forgotten := 1; forgotten > 0; {
			within, cancel := context.WithTimeout(ctx, forgetTrailTime)
			var err error
			if forgotten, err = n.store.ForgetTrail(within, before); err != nil {
				n.logger.Debug("cannot delete old entries of the audit trail", "error", err)
			}
			cancel()
		}
	}
	return nil
}
