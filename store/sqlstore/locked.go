package sqlstore

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/conclave-voice/conclave/store"
)

// A journal batch has records of many accounts. If one account's row stays locked, the batch fails and names it, so that the others can
// proceed.

// lockTimeout is far above the time for which nodes hold an account's row.
const lockTimeout = "2s"

// limitLockWaits applies lockTimeout to the rest of a pipeline.
func (p *pipeline) limitLockWaits() {
	if p.remote {
		p.exec("SET LOCAL lock_timeout = '" + lockTimeout + "'")
	}
}

// stillLocked returns store.LockedAccounts if one of the accounts was locked and still is.
func (s *Store) stillLocked(ctx context.Context, changed map[store.AccountID]*accountChange) error {
	var suspects []store.AccountID
	for id := range changed {
		if _, was := s.locked.Load(id); was {
			suspects = append(suspects, id)
		}
	}
	return s.findLocked(ctx, suspects)
}

// explainLockTimeout turns a lock timeout into store.LockedAccounts, or else into a reason to try again.
func (s *Store) explainLockTimeout(ctx context.Context, err error, changed map[store.AccountID]*accountChange) error {
	if pg, is := errors.AsType[*pgconn.PgError](err); !is || pg.Code != "55P03" || s.tx != nil {
		return err
	}
	if err := s.findLocked(ctx, slices.Collect(maps.Keys(changed))); err != nil {
		return err
	}
	return errGuard
}

func (s *Store) findLocked(ctx context.Context, accounts []store.AccountID) error {
	if len(accounts) == 0 {
		return nil
	}
	condition, args := among("id", accounts)
	free, err := all(ctx, s, "look for locked accounts", scanValue[string],
		"SELECT id FROM account WHERE "+condition+" FOR NO KEY UPDATE SKIP LOCKED", args...)
	if err != nil {
		return err
	}
	var locked store.LockedAccounts
	for _, id := range accounts {
		if slices.Contains(free, string(id)) {
			s.locked.Delete(id)
		} else {
			s.locked.Store(id, true)
			locked = append(locked, id)
		}
	}
	if len(locked) == 0 {
		return nil
	}
	return locked
}
