package sqlstore

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
)

// lines passes on what is logged.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	select {
	case l <- string(b):
	default: // nobody has read the last ones
	}
	return len(b), nil
}

func (l lines) logger() hclog.Logger { return hclog.New(&hclog.LoggerOptions{Output: l}) }

// A node that starts on a large database logs its progress.
func TestLongCopyLogsProgress(t *testing.T) {
	c := newCopying(t, onSQLite.Copy(t))
	log := make(lines, 100)
	c.s.logger, c.copier.progressEvery = log.logger(), 0
	c.must(c.copier.All(t.Context(), time.Now()))
	if line := <-log; !strings.Contains(line, "copying") || !strings.Contains(line, "table=customer number=1 of=26 rows=1") {
		t.Error(line)
	}
}

func TestLongMigrationLogsProgress(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t))
	ctx := t.Context()
	if _, err := s.write.ExecContext(ctx, "DELETE FROM goose_db_version WHERE version_id = 10"); err != nil {
		t.Fatal(err)
	}
	use, err := s.write.BeginTx(ctx, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer use.Rollback()
	if _, err := use.ExecContext(ctx, "LOCK TABLE xdr"); err != nil {
		t.Fatal(err)
	}
	log := make(lines, 1)
	s.logger = log.logger()
	done := make(chan error)
	go func() { done <- s.migrate(ctx, time.Millisecond) }()
	if line := <-log; !strings.Contains(line, "step=00010_records_by_time.sql") {
		t.Error(line)
	}
	use.Rollback()
	if err := <-done; err != nil {
		t.Error(err)
	}
}
