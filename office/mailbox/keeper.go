package mailbox

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// checkInterval is how often the keeper looks for a reason to sweep.
	checkInterval = 5 * time.Second
	// sweepInterval is how often all clips are compared with the records, if no node has come or gone and no copy has failed.
	sweepInterval = 10 * time.Minute
	// draftInterval is the interval of the search for abandoned drafts. Before the first search, a node that was unavailable learns their
	// outcome.
	draftInterval = time.Minute
	// retryInterval is the pause before copies that have failed are tried again.
	retryInterval = 20 * time.Second
	// orphanLifetime is how long a clip is kept that no record has named. It is long, because the node may have lost its records.
	orphanLifetime = 6 * time.Hour
)

// keeper deletes this node's clips with their records, and fetches those that the node should have.
type keeper struct {
	boxes *Mailboxes
	wake  chan struct{}

	mu       sync.Mutex
	refs     map[officestate.Key]clips.Ref // of messages, drafts and greetings
	obsolete map[clips.ID]bool
	wanted   []officestate.Key // a stack, so that a new message does not wait for a backlog; a sweep replaces it

	// The following fields belong to run.

	orphans map[clips.ID]time.Time // since when no record names them
	nodes   []store.Place          // at the last sweep
	due     time.Time              // of the next sweep
}

func newKeeper(m *Mailboxes) *keeper {
	k := &keeper{boxes: m, wake: make(chan struct{}, 1), refs: map[officestate.Key]clips.Ref{}, obsolete: map[clips.ID]bool{}}
	follow(k, m.messages)
	follow(k, m.drafts)
	follow(k, m.greetings)
	return k
}

func follow[T any](k *keeper, t officestate.Table[T]) {
	t.Watch(k.changed)
	for _, e := range t.List("", "") {
		k.changed(e.Key)
	}
}

// clipOf returns the audio that a key names. A message has the key of its draft, and a greeting's key has no id.
func (m *Mailboxes) clipOf(key officestate.Key) clips.Ref {
	if greeting, found := m.greetings.Get(key); found {
		return greeting
	}
	d, _ := m.drafts.Get(key) // first, because it is deleted after its message is written
	if message, found := m.messages.Get(key); found {
		return message.Audio
	}
	return d.Audio
}

func (k *keeper) changed(key officestate.Key) {
	k.mu.Lock()
	defer k.mu.Unlock()
	old, ref := k.refs[key], k.boxes.clipOf(key)
	if ref == old {
		return
	}
	if old.ID != "" && old.ID != ref.ID {
		k.obsolete[old.ID] = true
	}
	delete(k.obsolete, ref.ID)
	k.refs[key] = ref
	if ref.ID == "" {
		delete(k.refs, key)
	} else if ref.Size > 0 {
		k.wanted = append(k.wanted, key)
	}
	pacing.Wake(k.wake)
}

func (k *keeper) boxesWithAudio() []Box {
	k.mu.Lock()
	defer k.mu.Unlock()
	boxes := map[Box]bool{}
	for key := range k.refs {
		boxes[Box{key.Customer, key.Owner}] = true
	}
	return slices.Collect(maps.Keys(boxes))
}

func (k *keeper) run(ctx context.Context) {
	c := k.boxes.config
	check, drafts := c.Clock.NewTicker(checkInterval), c.Clock.NewTicker(draftInterval)
	defer check.Stop()
	defer drafts.Stop()
	defer k.removeObsolete()
	for {
		if nodes := c.Clips.Nodes(); !c.Clock.Now().Before(k.due) || !slices.Equal(nodes, k.nodes) {
			k.nodes, k.due = nodes, c.Clock.Now().Add(sweepInterval)
			k.sweep()
		}
		for more := true; more && ctx.Err() == nil; more = k.fetchNext(ctx) {
			k.removeObsolete()
		}
		select {
		case <-k.wake:
		case <-check.Chan():
		case <-drafts.Chan():
			k.boxes.deliverAbandoned(ctx)
		case <-ctx.Done():
			return
		}
	}
}

func (k *keeper) removeObsolete() {
	k.mu.Lock()
	ids := slices.Collect(maps.Keys(k.obsolete))
	clear(k.obsolete)
	k.mu.Unlock()
	for _, id := range ids {
		k.remove(id)
	}
}

func (k *keeper) remove(id clips.ID) {
	if err := k.boxes.config.Clips.Remove(id); err != nil {
		k.boxes.config.Logger.Error("deleting the audio of a voice mail message failed", "error", err)
	}
}

// fetchNext replicates one wanted clip, and reports whether there was one. If its record goes meanwhile, it becomes obsolete.
func (k *keeper) fetchNext(ctx context.Context) bool {
	k.mu.Lock()
	last := len(k.wanted) - 1
	if last < 0 {
		k.mu.Unlock()
		return false
	}
	ref := k.refs[k.wanted[last]]
	k.wanted = k.wanted[:last]
	k.mu.Unlock()
	c := k.boxes.config
	if err := c.Clips.Replicate(ctx, ref); err != nil {
		c.Logger.Debug("copying the audio of a voice mail message failed", "clip", ref.ID, "error", err)
		if retry := c.Clock.Now().Add(retryInterval); retry.Before(k.due) {
			k.due = retry
		}
	}
	return true
}

// sweep wants the clips that the node lacks, and deletes old orphans.
func (k *keeper) sweep() {
	c := k.boxes.config
	sizes, err := c.Clips.List()
	if err != nil {
		c.Logger.Error("listing the audio of voice mail failed", "error", err)
		return
	}
	k.mu.Lock()
	k.wanted = nil
	for key, ref := range k.refs {
		if sizes[ref.ID] < ref.Size {
			k.wanted = append(k.wanted, key)
		}
		delete(sizes, ref.ID)
	}
	k.mu.Unlock()
	orphans := map[clips.ID]time.Time{}
	for id := range sizes {
		switch since, known := k.orphans[id]; {
		case !known:
			orphans[id] = c.Clock.Now()
		case c.Clock.Since(since) < orphanLifetime:
			orphans[id] = since
		default:
			k.remove(id)
		}
	}
	k.orphans = orphans
}
