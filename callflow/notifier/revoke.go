package notifier

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// A subscriber is looked up again after checkInterval. With more than 500 it takes longer, to spare the database.
const checkInterval, checksPerSecond = 10 * time.Second, 50

// checkUsers ends the subscriptions of revoked devices, and of users who were removed or have another password or account, until ctx
// is done. Those of the others follow their resources.
func (s *Service) checkUsers(ctx context.Context) {
	for range pacing.Ticks(ctx, pacing.Aligned(s.node.Clock), time.Second) {
		_ = contain.Do("notifier", s.node.Logger, func() error {
			for _, c := range s.dueForCheck() {
				if s.isRevoked(ctx, c) {
					s.revoke(c)
				} else {
					s.resolveAgain(ctx, c)
				}
			}
			return nil
		})
	}
}

func (s *Service) dueForCheck() (due []credentials) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.node.Clock.Now()
	var users []*subscriber
	for _, user := range s.table.subscribers {
		if now.Sub(user.checked) >= checkInterval {
			users = append(users, user)
		}
	}
	slices.SortFunc(users, func(a, b *subscriber) int { return a.checked.Compare(b.checked) })
	for _, user := range users[:min(len(users), checksPerSecond)] {
		user.checked, due = now, append(due, user.credentials)
	}
	return due
}

// isRevoked is false if the user cannot be read.
func (s *Service) isRevoked(ctx context.Context, c credentials) (revoked bool) {
	ctx, cancel := s.node.StoreContext(ctx)
	defer cancel()
	store.Confirm(ctx, func(ctx context.Context) bool {
		user, err := s.config.Users.SIPUser(ctx, s.config.Realm, c.name)
		revoked = errors.Is(err, store.ErrNotFound) || err == nil && (user.Key() != c.key || !registrar.Holds(user, c.proof))
		return revoked
	})
	return revoked
}

func (s *Service) revoke(c credentials) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if user := s.table.subscribers[c]; user != nil {
		for sub := range user.subscriptions {
			s.end(sub, reasonRejected)
		}
	}
}
