package sqlstore

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/scrub"
)

const (
	// scrubbedAtOnce pages are one transaction.
	scrubbedAtOnce = 128
	// maxScrubbedPages keeps the first byte of a page number below all types of b-tree pages. Other pages begin with a page number.
	maxScrubbedPages = 1 << 25
	// maxLoggedPages are written before the write-ahead log must be emptied. Beside a long reader it would grow to the file's size.
	maxLoggedPages = 2048
	// truncateTime is how long Scrub waits for a moment in which no reader needs the write-ahead log.
	truncateTime = time.Minute
)

// Scrub overwrites the unused bytes of a SQLite file, and empties its write-ahead log. It leaves other databases alone.
//
// secure_delete clears deleted rows and free pages, but not the copies that rows leave when they move between pages. VACUUM would
// stop all writes for minutes. Pages are written in ordinary transactions, which keeps crashes and readers safe. Their format is that
// of https://sqlite.org/fileformat2.html.
func Scrub(ctx context.Context, s *Store) error {
	if s.writes == nil {
		return nil
	}
	for z := (zeroing{db: s.write, next: 2}); !z.done; z.written = 0 { // page 1 has only the schema
		err := scrub.InSteps(ctx, func() (bool, error) {
			err := z.batch(ctx)
			return !z.done && z.written < maxLoggedPages, err
		})
		if err != nil {
			return fmt.Errorf("overwrite the unused space of a SQLite file: %w", err)
		}
		if err := emptyLog(ctx, s.write); err != nil {
			return err
		}
	}
	return nil
}

func emptyLog(ctx context.Context, db *sql.DB) error {
	ctx, cancel := context.WithTimeout(ctx, truncateTime)
	defer cancel()
	for range pacing.Every(ctx, pacing.Real, 100*time.Millisecond) {
		busy, err := truncateLog(ctx, db)
		if err != nil || !busy {
			return err
		}
	}
	return errors.New("empty SQLite's write-ahead log: a long query still reads it")
}

// truncateLog does not wait for readers, because all writers would wait with it.
func truncateLog(ctx context.Context, db *sql.DB) (busy bool, err error) {
	c, err := db.Conn(ctx)
	if err != nil {
		return false, err
	}
	defer c.Close()
	ctx = context.WithoutCancel(ctx)
	_, err = c.ExecContext(ctx, "PRAGMA busy_timeout(0)")
	if err == nil {
		err = c.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, new(int), new(int))
	}
	_, reset := c.ExecContext(ctx, "PRAGMA "+busyTimeout)
	return busy, errors.Join(err, reset)
}

// zeroing is one pass over the pages of a file.
type zeroing struct {
	db      *sql.DB
	next    uint32 // page
	written int    // pages since the log was emptied
	done    bool
}

// batch zeroes the space between the rows in the next pages. It writes only those that change.
func (z *zeroing) batch(ctx context.Context) error {
	t, err := z.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer t.Rollback()
	var count, autoVacuum uint32
	err = t.QueryRowContext(ctx, "SELECT * FROM pragma_page_count, pragma_auto_vacuum").Scan(&count, &autoVacuum)
	if err != nil {
		return err
	}
	if autoVacuum != 0 || count >= maxScrubbedPages { // other pages could look like those of a b-tree
		return errors.New("it is too large, or has auto_vacuum; stop the node and run VACUUM instead")
	}
	last := min(z.next+scrubbedAtOnce-1, count)
	for number := z.next; number <= last; number++ {
		if err := z.page(ctx, t, number); err != nil {
			return fmt.Errorf("page %d: %w", number, err)
		}
	}
	z.next, z.done = last+1, last == count
	return t.Commit()
}

func (z *zeroing) page(ctx context.Context, t *sql.Tx, number uint32) error {
	var old []byte
	err := t.QueryRowContext(ctx, "SELECT data FROM sqlite_dbpage WHERE pgno = ?", number).Scan(&old)
	if err != nil {
		return err
	}
	page := slices.Clone(old)
	zeroBetweenCells(page)
	if !bytes.Equal(page, old) {
		_, err = t.ExecContext(ctx, "UPDATE sqlite_dbpage SET data = ? WHERE pgno = ?", page, number)
		z.written++
	}
	return err
}

// zeroBetweenCells clears the unallocated region and the freeblocks of a b-tree page.
func zeroBetweenCells(page []byte) {
	const interiorIndex, interiorTable, leafIndex, leafTable = 2, 5, 10, 13
	var header int
	switch page[0] {
	case interiorIndex, interiorTable:
		header = 12
	case leafIndex, leafTable:
		header = 8
	default:
		return
	}
	field := func(at int) int { return int(binary.BigEndian.Uint16(page[at:])) }
	block, cells := field(1), field(3)
	for from, to := header+2*cells, field(5); from <= to && to <= len(page); {
		for i := range cells {
			if cell := field(header + 2*i); from <= cell && cell < to {
				return // the page is damaged, and its rows may still be recovered
			}
		}
		clear(page[from:to])
		if block < to || block+4 > len(page) {
			return
		}
		from, to, block = block+4, block+field(block+2), field(block) // a freeblock begins with the next one's offset, and its size
	}
}
