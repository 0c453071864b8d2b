package sqlstore

import (
	"context"
	"slices"
	"strings"

	"github.com/cockroachdb/cockroach-go/v2/crdb"
)

// restartingSession is a serializable transaction of CockroachDB. After a retry error it restarts at a savepoint, and so keeps its
// place in line. That does not fit PostgreSQL, where a savepoint keeps the snapshot and RELEASE does not commit.
type restartingSession struct{ *remoteSession }

// lockingSettings have a serializable transaction lock the rows that it refers to, as those at READ COMMITTED do. CockroachDB
// needs that where the two levels are mixed. They are set in each transaction, because a pooler does not keep a session's.
var lockingSettings = []statement{
	{text: "SET LOCAL enable_shared_locking_for_serializable = on"},
	{text: "SET LOCAL enable_durable_locking_for_serializable = on"},
	{text: "SET LOCAL enable_implicit_fk_locking_for_serializable = on"},
}

// restarts are made at once. Further attempts are left to [Store.retry], which pauses.
const restarts = 3

func (r restartingSession) transact(ctx context.Context, body func() (*pipeline, error)) (committing bool, err error) {
	t := &savepointTx{session: r.remoteSession}
	err = crdb.ExecuteInTx(crdb.WithMaxRetries(ctx, restarts), t, func() (err error) {
		r.ahead = append(r.ahead, lockingSettings...)
		t.last, err = body()
		return err
	})
	return t.committing, err
}

// savepointTx is a [crdb.Tx] that spends no round trip on the savepoint or on COMMIT.
type savepointTx struct {
	session    *remoteSession
	last       *pipeline
	committing bool
}

func (t *savepointTx) Exec(ctx context.Context, text string, _ ...any) error {
	switch {
	case strings.HasPrefix(text, "SAVEPOINT"):
		t.session.ahead = append(t.session.ahead, statement{text: text})
		return nil
	case strings.HasPrefix(text, "RELEASE"): // with COMMIT, whose error the helper would drop
		t.committing = true
		return t.session.commit(ctx, &pipeline{statements: append(slices.Clip(t.last.statements), statement{text: text})})
	}
	t.committing, t.session.ahead = false, nil
	_, err := t.session.Conn.ExecContext(ctx, text)
	return err
}

// Commit has nothing left to do.
func (*savepointTx) Commit(context.Context) error { return nil }

// Rollback leaves that to [remoteSession.close].
func (*savepointTx) Rollback(context.Context) error { return nil }
