package scrub

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"slices"
	"sync"
)

// pagesAtOnce free pages are one step.
const pagesAtOnce = 64

// Bolt overwrites the free pages of an open bbolt file with zeros. No transaction may be open while the lock is held.
// bbolt writes whole pages, so the others have no old bytes. A crash is harmless: its next transaction may overwrite the same pages.
func Bolt(ctx context.Context, path string, lock sync.Locker) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	b := boltFile{file: file, lock: lock}
	return InSteps(ctx, func() (bool, error) {
		more, err := b.zeroNext()
		if !b.written {
			return more, err
		}
		b.written = false
		return more, errors.Join(err, file.Sync()) // else the next transaction would wait for these pages
	})
}

type boltFile struct {
	file    *os.File
	lock    sync.Locker
	next    int64 // page
	written bool  // since the last sync
}

func (b *boltFile) zeroNext() (more bool, err error) {
	b.lock.Lock()
	defer b.lock.Unlock()
	free, size, err := b.freePages()
	if err != nil {
		return false, fmt.Errorf("list the free pages of %s: %w", b.file.Name(), err)
	}
	done, _ := slices.BinarySearch(free, b.next)
	free = free[done:]
	page, zeros := make([]byte, size), make([]byte, size)
	for _, id := range free[:min(len(free), pagesAtOnce)] {
		_, err := b.file.ReadAt(page, id*size)
		if err == nil && !bytes.Equal(page, zeros) {
			_, err = b.file.WriteAt(zeros, id*size)
			b.written = true
		}
		if err != nil {
			return false, err
		}
		b.next = id + 1
	}
	return len(free) > pagesAtOnce, nil
}

// The file format is read here, because Raft's store does not expose its database.
type (
	pageHeader struct {
		ID           int64
		Flags, Count uint16
		Overflow     uint32
	}
	boltMeta struct {
		Magic, Version, PageSize, Flags              uint32
		Root, Sequence, FreeList, Pages, Transaction int64
		Checksum                                     uint64
	}
)

const (
	boltVersion  = 2
	headerBytes  = 16
	metaPages    = 2
	freeListFlag = 0x10
	// longFreeList as the count means that the first element is the count.
	longFreeList = 0xffff
)

var errFormat = errors.New("unknown or damaged format")

// freePages returns their numbers in order. They include those after the last page, which an unfinished transaction may have written.
func (b *boltFile) freePages() (free []int64, size int64, err error) {
	m, err := b.meta(0)
	size = int64(m.PageSize)
	second, secondErr := b.meta(size)
	info, statErr := b.file.Stat()
	if err := errors.Join(err, secondErr, statErr); err != nil {
		return nil, 0, err
	}
	if second.Transaction > m.Transaction {
		m = second
	}
	list := io.NewSectionReader(b.file, m.FreeList*size, info.Size())
	var h pageHeader
	err = binary.Read(list, binary.NativeEndian, &h)
	count := int64(h.Count)
	if count == longFreeList {
		err = binary.Read(list, binary.NativeEndian, &count)
	}
	if err != nil || h.ID != m.FreeList || h.Flags != freeListFlag || count < 0 || count > m.Pages {
		return nil, 0, errors.Join(errFormat, err)
	}
	free = make([]int64, count)
	err = binary.Read(list, binary.NativeEndian, free)
	if err != nil || !slices.IsSorted(free) || count > 0 && (free[0] < metaPages || free[count-1] >= m.Pages) {
		return nil, 0, errors.Join(errFormat, err)
	}
	for id := m.Pages; id < info.Size()/size; id++ {
		free = append(free, id)
	}
	return free, size, nil
}

func (b *boltFile) meta(offset int64) (m boltMeta, err error) {
	raw, sum := make([]byte, binary.Size(m)), fnv.New64a()
	if _, err := b.file.ReadAt(raw, offset+headerBytes); err != nil {
		return m, err
	}
	_, _ = binary.Decode(raw, binary.NativeEndian, &m) // the size is right
	sum.Write(raw[:len(raw)-sum.Size()])
	if m.Version != boltVersion || m.Checksum != sum.Sum64() {
		return m, errFormat
	}
	return m, nil
}
