package storage

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/failover"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// APIStore is the store, except that tokens are also checked against the local replica. So conferences can be controlled
// while the database is unavailable.
type APIStore struct {
	*sqlstore.Store
	copied   *replica.Reader
	exports  sqlstore.Exports
	failover *failover.Coordinator
	breaker  *breaker.Breaker
}

// ForAPI returns that view.
func (s *System) ForAPI() APIStore {
	return APIStore{s.Store, s.Reader, s.Store.Exports(s.Journal.Direct().KeepBatch), s.Failover, s.Breaker}
}

func (s APIStore) NewXDRs(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.exports.NewXDRs(ctx, sc, f, p)
}

func (s APIStore) NewCorrections(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.exports.NewCorrections(ctx, sc, f, p)
}

// TokenByHash waits for the node's start if only the database has the token. The replica of the last run answers until then, and it
// lacks a token that conclave init has made since.
func (s APIStore) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	starting := s.failover.Starting()
	t, err := s.copied.TokenByHash(ctx, hash)
	inDatabase := func(ctx context.Context) error {
		_, err := s.Store.TokenByHash(ctx, hash)
		return err
	}
	if !starting || !errors.Is(err, store.ErrNotFound) || s.breaker.Do(ctx, inDatabase) != nil {
		return t, err
	}
	if err := s.failover.AwaitStart(ctx); err != nil {
		return t, fmt.Errorf("check a new token while the node starts: %w", err)
	}
	return s.copied.TokenByHash(ctx, hash)
}

// Room finds an owner's room also while the database is unavailable, so that the owner can still control its conference.
func (s APIStore) Room(ctx context.Context, sc store.Scope, id store.RoomID) (store.Room, error) {
	if sc.Owner() != "" {
		return s.copied.Room(ctx, sc, id)
	}
	return s.Store.Room(ctx, sc, id)
}

// BeginSession refuses a password that was checked against a database that has lost its change.
func (s APIStore) BeginSession(ctx context.Context, by store.Person, t store.APIToken) error {
	if err := s.failover.AwaitConfirmation(ctx); err != nil {
		return err
	}
	return s.Store.BeginSession(ctx, by, t)
}

// RetainedStore is the store, with the writes of money that the journal is to deliver again.
type RetainedStore struct {
	*sqlstore.Store
	direct journal.Direct
}

// Retained returns that view.
func (s *System) Retained() RetainedStore { return RetainedStore{s.Store, s.Journal.Direct()} }

func (s RetainedStore) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	return s.direct.SettleStay(ctx, x)
}

// pingForAPI has the API do without a database whose replay is held: changes to it would conflict with those that wait.
func (s *System) pingForAPI(ctx context.Context) error {
	if s.Journal.Replay().Status().Waiting {
		return journal.ErrReplaying
	}
	return s.Store.Ping(ctx)
}
