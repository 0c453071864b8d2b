package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/conclave-voice/conclave/internal/scrub"
)

// Scrub removes old entries and snapshots from this node's disk. Raft alone does that by their number, so a quiet site would keep
// its ended calls. The entries since the previous call stay, for nodes that lag. One goroutine at a time may call it, and not beside Close.
func (g *Group) Scrub(ctx context.Context) error {
	err := g.Sync(ctx) // Raft takes no snapshot without a new entry after a start or a change of members
	if err == nil {
		err = g.raft.Snapshot().Error()
	}
	if err == nil {
		err = g.disk.trim()
	}
	if err != nil {
		return fmt.Errorf("compacting the Raft log: %w", err)
	}
	return scrub.Bolt(ctx, g.disk.store.path, &g.disk.store.inUse)
}

// trim deletes the entries before the snapshot that was the latest at the previous call. The first call only notes that snapshot.
func (d *disk) trim() error {
	snapshots, err := d.snapshots.List()
	if err != nil || len(snapshots) == 0 {
		return err
	}
	before := d.trimTo
	d.trimTo = snapshots[0].Index
	if before == 0 {
		return nil
	}
	return d.store.DeleteRange(0, before-1)
}

// removeStraySnapshots removes those of a lost log, and those that a crash has left unfinished.
func (d *disk) removeStraySnapshots(dir string) error {
	names, err := fs.Glob(os.DirFS(dir), "*/snapshots/*")
	for _, name := range names {
		if !strings.HasPrefix(name, d.id+"/") || strings.HasSuffix(name, ".tmp") {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
		}
	}
	return err
}
