package acmecert

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	firstPause = time.Minute
	// longestOrderPause is what Let's Encrypt asks for. It suspends an account whose orders keep failing more often.
	longestOrderPause = 24 * time.Hour
	// longestCleanupPause is shorter, because an old certificate or account can be misused until it has been ended.
	longestCleanupPause = time.Hour
)

// pause delays the next attempt at something. The zero value is none.
type pause struct {
	Failures int       `json:"failures"` // in a row
	Until    time.Time `json:"until"`
}

// after returns the pause after one more failure. It doubles up to longest, and lasts at least as long as the CA has asked.
func (p pause) after(now time.Time, longest, asked time.Duration) pause {
	return pause{p.Failures + 1, now.Add(max(pacing.Backoff(firstPause, longest, p.Failures+1), asked)).UTC()}
}

// holds reports whether it is too early for the next attempt. A pause that is longer than any can be stems from a wrong clock.
func (p pause) holds(now time.Time) bool {
	return now.Before(p.Until) && p.Until.Sub(now) < longestRetryAfter+time.Hour
}

// orderPause is the pause of all nodes' orders. It is no secret, and is stored unencrypted so that it outlasts a key rotation.
type orderPause struct {
	pause
	Cause string `json:"cause,omitempty"` // why the last order has failed
}

// longestOrderPause leaves several attempts also to a certificate that lasts only for hours or days.
func (b bundle) longestOrderPause() time.Duration {
	if b.pair == nil {
		return longestOrderPause
	}
	return min(max(b.lifetime()/24, firstPause), longestOrderPause)
}

func (m *Manager) readPause(ctx context.Context) (orderPause, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	text, err := m.config.Database.Get(ctx, m.config.pauseItem())
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return orderPause{}, err
	}
	// A record is left over if a node has crashed after its order, or if a node of 0.2.0 has got the certificate.
	var p orderPause
	if json.Unmarshal(text, &p) != nil || m.config.Clock.Since(p.Until) > longestOrderPause {
		return orderPause{}, nil
	}
	return p, nil
}

func (m *Manager) writePause(ctx context.Context, p orderPause) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return m.config.Database.Put(ctx, m.config.pauseItem(), text)
}

// sharePause stores the pause after this node's failed order, if the database does not have it yet. It also holds the lease until the end,
// because nodes of 0.2.0 read only that.
func (m *Manager) sharePause(ctx context.Context) error {
	if m.unshared == nil {
		return nil
	}
	if err := m.writePause(ctx, *m.unshared); err != nil {
		return err
	}
	if _, err := m.storage.lease(ctx, m.config.item(), m.config.Clock.Now(), m.unshared.Until); err != nil {
		return err
	}
	m.unshared = nil
	return nil
}
