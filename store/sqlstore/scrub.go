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
	// truncateTime is how long Scrub waits for a moment in which no reader needs the write-ahead log.
	truncateTime = time.Minute
)

// Scrub overwrites the unused bytes of a SQLite file, and empties its write-ahead log. It leaves other databases alone.
//
// secure_delete is not enough: it misses the copies that rows leave when they move between pages, and older releases ran without it.
// VACUUM would stop all writes for minutes. The format is that of https://sqlite.org/fileformat2.html.
func Scrub(ctx context.Context, s *Store) error {
	if s.writes == nil {
		return nil
	}
	for _, step := range []func(pages, context.Context, uint32) (bool, error){pages.zeroFree, pages.zeroUnused} {
		var n uint32
		err := scrub.InSteps(ctx, func() (bool, error) {
			t, err := s.write.BeginTx(ctx, nil)
			if err != nil {
				return false, err
			}
			defer t.Rollback()
			p, err := openPages(ctx, t)
			if err != nil {
				return false, err
			}
			more, err := step(p, ctx, n)
			if err != nil {
				return false, err
			}
			n++
			return more, t.Commit()
		})
		if err != nil {
			return fmt.Errorf("overwrite the unused space of a SQLite file: %w", err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, truncateTime)
	defer cancel()
	for range pacing.Every(ctx, pacing.Real, 100*time.Millisecond) {
		busy, err := truncateLog(ctx, s.write)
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

// pages are those of a file, within a transaction.
type pages struct {
	get, put          *sql.Stmt
	count, firstTrunk uint32
}

func openPages(ctx context.Context, t *sql.Tx) (p pages, err error) {
	if p.get, err = t.PrepareContext(ctx, "SELECT data FROM sqlite_dbpage WHERE pgno = ?"); err != nil {
		return p, err
	}
	if p.put, err = t.PrepareContext(ctx, "UPDATE sqlite_dbpage SET data = ? WHERE pgno = ?"); err != nil {
		return p, err
	}
	header, err := p.read(ctx, 1)
	if err != nil {
		return p, err
	}
	p.count, p.firstTrunk = binary.BigEndian.Uint32(header[28:]), binary.BigEndian.Uint32(header[32:])
	if autoVacuum := binary.BigEndian.Uint32(header[52:]) != 0; autoVacuum || p.count >= maxScrubbedPages {
		return p, errors.New("it is too large, or has auto_vacuum; stop the node and run VACUUM instead")
	}
	return p, nil
}

func (p pages) read(ctx context.Context, number uint32) (page []byte, err error) {
	err = p.get.QueryRowContext(ctx, number).Scan(&page)
	return page, err
}

// edit writes a page only if it has changed.
func (p pages) edit(ctx context.Context, number uint32, change func(page []byte)) error {
	old, err := p.read(ctx, number)
	if err != nil {
		return err
	}
	page := slices.Clone(old)
	change(page)
	if !bytes.Equal(page, old) {
		_, err = p.put.ExecContext(ctx, page, number)
	}
	return err
}

// zeroFree zeroes the pages that the nth trunk of the free list names, and the rest of that trunk.
func (p pages) zeroFree(ctx context.Context, n uint32) (more bool, err error) {
	trunk := p.firstTrunk
	for ; n > 0 && trunk != 0; n-- { // the list may have changed since the last transaction
		page, err := p.read(ctx, trunk)
		if err != nil {
			return false, err
		}
		trunk = binary.BigEndian.Uint32(page)
	}
	if trunk == 0 {
		return false, nil
	}
	var leaves []byte
	err = p.edit(ctx, trunk, func(page []byte) {
		if end := 8 + 4*int(binary.BigEndian.Uint32(page[4:])); end <= len(page) {
			leaves = page[8:end]
			clear(page[end:])
		}
	})
	for ; err == nil && len(leaves) > 0; leaves = leaves[4:] {
		err = p.edit(ctx, binary.BigEndian.Uint32(leaves), func(page []byte) { clear(page) })
	}
	return true, err
}

// zeroUnused zeroes the space between the rows in the nth batch of pages. Page 1 has only the schema.
func (p pages) zeroUnused(ctx context.Context, n uint32) (more bool, err error) {
	first := 2 + n*scrubbedAtOnce
	last := min(first+scrubbedAtOnce-1, p.count)
	for number := first; err == nil && number <= last; number++ {
		err = p.edit(ctx, number, zeroBetweenCells)
	}
	return last < p.count, err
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
		clear(page[from:to])
		if block < to || block+4 > len(page) {
			return
		}
		from, to, block = block+4, block+field(block+2), field(block) // a freeblock begins with the next one's offset, and its size
	}
}
