package sqlstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/churn"
)

func TestScrubBesideWritersAndReaders(t *testing.T) {
	testenv.Long(t)
	churn.Beside(t, openChurned)
}

func TestScrubKilledInARound(t *testing.T) {
	testenv.Long(t)
	churn.Killed(t, openChurned, true)
}

// Without the lock, another process would take itself for the last user, and delete the write-ahead log.
func TestScrubAndASecondOpenLeaveTheFileLocked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file.db")
	f := openChurned(t, path)
	defer f.Close()
	probe, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer probe.Close()
	lockedAfter := func(what string, err error) {
		lock := unix.Flock_t{Type: unix.F_WRLCK}
		err = errors.Join(err, unix.FcntlFlock(probe.Fd(), unix.F_OFD_GETLK, &lock))
		if err != nil || lock.Type == unix.F_UNLCK {
			t.Fatalf("no lock after %s: %v", what, err)
		}
	}
	lockedAfter("scrubbing", f.Scrub(t.Context()))
	lockedAfter("a second Open", openChurned(t, path).Close())
}

func TestScrubKeepsTheRowsOfADamagedPage(t *testing.T) {
	for name, fields := range map[string]map[int]uint16{
		"the content begins too late": {5: 450},
		"a freeblock is too long":     {302: 150},
		"too many cells":              {3: 60000},
	} {
		page := bytes.Repeat([]byte{13}, 512)
		sound := map[int]uint16{1: 300, 3: 2, 5: 200, 8: 400, 10: 200, 300: 0, 302: 100} // a cell, a freeblock, a cell
		for _, set := range []map[int]uint16{sound, fields} {
			for at, value := range set {
				binary.BigEndian.PutUint16(page[at:], value)
			}
		}
		old := slices.Clone(page)
		zeroBetweenCells(page)
		if !bytes.Equal(page[200:300], old[200:300]) || !bytes.Equal(page[400:], old[400:]) {
			t.Errorf("%s: a row is overwritten", name)
		}
	}
}

func TestScrubBesideALongReaderKeepsTheLogSmall(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		path := filepath.Join(t.TempDir(), "file.db")
		s := open(t, path)
		_, err := s.write.Exec(`PRAGMA secure_delete(0); CREATE TABLE t (id INTEGER PRIMARY KEY, body TEXT);
			WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 24000)
			INSERT INTO t SELECT i, printf('%900s', iif(i % 4, 'other', 'secret')) FROM n;
			DELETE FROM t WHERE id % 4 = 0; PRAGMA wal_checkpoint(TRUNCATE)`) // a row of each of 6,000 pages
		check(err)
		reader, err := s.read.Query("SELECT body FROM t")
		check(err)
		reader.Next()
		refusal := Scrub(t.Context(), s)
		log, err := os.Stat(path + "-wal")
		check(errors.Join(err, reader.Close()))
		if refusal == nil || log.Size() > 10<<20 {
			t.Errorf("the log has %d bytes; error: %v", log.Size(), refusal)
		}
		check(errors.Join(Scrub(t.Context(), s), churned{s}.Check()))
		content, err := os.ReadFile(path)
		if err != nil || bytes.Contains(content, []byte("secret")) {
			t.Errorf("deleted values stay after the reader has ended; error: %v", err)
		}
	})
}

type churned struct{ *Store }

func openChurned(t *testing.T, path string) churn.File {
	s, err := Open(t.Context(), path)
	if err == nil {
		_, err = s.write.Exec(`CREATE TABLE IF NOT EXISTS t (k TEXT PRIMARY KEY, v TEXT); CREATE INDEX IF NOT EXISTS by_value ON t (v);
			CREATE TABLE IF NOT EXISTS counter AS SELECT 0 AS n`)
	}
	if err != nil {
		t.Fatal(err)
	}
	return churned{s}
}

func (c churned) Scrub(ctx context.Context) error { return Scrub(ctx, c.Store) }

func (c churned) Write(changes int) (count int, err error) {
	t, err := c.write.Begin()
	if err != nil {
		return 0, err
	}
	defer t.Rollback()
	err = t.QueryRow("UPDATE counter SET n = n + ? RETURNING n", changes).Scan(&count)
	for n := count - changes; n < count && err == nil; n++ {
		if key, value := churn.Change(n); value == "" {
			_, err = t.Exec("DELETE FROM t WHERE k = ?", key)
		} else {
			_, err = t.Exec("INSERT INTO t VALUES (?, ?) ON CONFLICT DO UPDATE SET v = excluded.v", key, value)
		}
	}
	if err != nil {
		return 0, err
	}
	return count, t.Commit()
}

func (c churned) Read() (count int, values map[string]string, err error) {
	rows, err := c.read.Query("SELECT n, k, v FROM counter, t")
	if err != nil {
		return 0, nil, err
	}
	defer rows.Close()
	values = map[string]string{}
	for err == nil && rows.Next() {
		var key, value string
		err = rows.Scan(&count, &key, &value)
		values[key] = value
	}
	return count, values, errors.Join(err, rows.Err())
}

func (c churned) Check() error {
	var result string
	err := c.read.QueryRow("PRAGMA integrity_check").Scan(&result)
	if err == nil && result != "ok" {
		return errors.New(result)
	}
	return err
}
