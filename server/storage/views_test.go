package storage

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

var onPostgreSQL = postgres.Template{Prepare: sqltest.Migrate}

func TestANewTokenWaitsForTheNodesStart(t *testing.T) {
	s, err := New(t.Context(), Config{
		Settings: Defaults(), DSN: onPostgreSQL.Copy(t), DataDir: t.TempDir(), Place: store.Place{Site: "a", Node: "a1"},
		BeforeMigration: func(context.Context, *sqlstore.Store) error { return nil },
		SlowStep:        func(_ context.Context, _ string, step func() error) error { return step() },
		SweepVoiceMail:  func() store.Sweep { return nil },
		Clock:           clockwork.NewRealClock(), Logger: hclog.NewNullLogger(),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	secret, err := api.MakeOperatorToken(t.Context(), s.Store, "first", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	check := func(secret string, within time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		_, err := s.ForAPI().TokenByHash(ctx, auth.HashToken(secret))
		return err
	}
	if err := check("wrong", time.Minute); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a wrong token: %v, want it to be unknown", err)
	}
	if err := check(secret, time.Second); store.Answered(err) {
		t.Errorf("before the database is confirmed: %v, want no verdict", err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	running.Go(func() { _ = s.Journal.Run(ctx) })
	if err := check(secret, time.Minute); err != nil {
		t.Errorf("while the node starts: %v, want the token", err)
	}
}
