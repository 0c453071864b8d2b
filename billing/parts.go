package billing

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
)

// PartStore records how the nodes of a site divide its offline credit.
type PartStore interface {
	CreditParts(ctx context.Context, site string) (map[string]int, error)
	TakeCreditPart(ctx context.Context, at store.Place, parts int) (given bool, err error)
	DropCreditPart(ctx context.Context, node string) error
}

// Parts maintains this node's part of its site's offline credit. Each node of the site has an equal part, including nodes that are
// down. The database knows their number. Without the database the part stays unchanged for any length of time, and across restarts,
// because it is saved on the node's disk.
//
// When a node is added, the parts must shrink without ever exceeding the whole. Each node first shrinks its own part on disk, and
// reports that to the database once its promises fit the smaller part. Only then does the new node get a part. A larger part is
// used once the database has granted it.
type Parts struct {
	store  PartStore
	credit *Credit
	at     store.Place
	file   string
	clock  clockwork.Clock
	logger hclog.Logger
	out    atomic.Bool // the node is to have no part
}

// savedPart is the file's content.
type savedPart struct {
	store.Place
	Parts int
}

// partsEvery is the interval of checks on the credit's division, and partsTime their timeout.
const partsEvery, partsTime = time.Second, 5 * time.Second

// OpenParts gives c the part that the node saved in file during its last run. In its first run it has none.
func OpenParts(s PartStore, c *Credit, at store.Place, file string, clock clockwork.Clock, logger hclog.Logger) (*Parts, error) {
	p := &Parts{store: s, credit: c, at: at, file: file, clock: clock, logger: logger}
	var kept savedPart
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &kept)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the node's share of the offline credit: %w", err)
	}
	if kept.Place != at {
		kept.Parts = 0
	}
	c.Divide(kept.Parts)
	return p, nil
}

// Run calls Rebalance periodically until ctx is done.
func (p *Parts) Run(ctx context.Context) error {
	for range pacing.Ticks(ctx, pacing.Aligned(p.clock), partsEvery) {
		if err := p.Rebalance(ctx); err != nil && ctx.Err() == nil {
			p.logger.Debug("offline credit refresh failed; the node's share is unchanged", "error", err)
		}
	}
	return nil
}

// LeaveOut(true) leaves this node's part to the other nodes, while it takes no calls. LeaveOut(false) claims a part again.
func (p *Parts) LeaveOut(out bool) { p.out.Store(out) }

// Rebalance moves the node's part one step toward its target. It may be called before Run, but not concurrently with it.
func (p *Parts) Rebalance(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, partsTime)
	defer cancel()
	all, err := p.store.CreditParts(ctx, p.at.Site)
	if err != nil {
		return err
	}
	has, counted := all[p.at.Node]
	if p.out.Load() {
		return p.giveUp(ctx, counted)
	}
	if !counted { // a new node, or one that was declared lost
		if _, err := p.store.TakeCreditPart(ctx, p.at, 0); err != nil {
			return err
		}
		all[p.at.Node] = 0
	}
	nodes, most := len(all), 0
	if has != 0 {
		most = max(has, nodes)
	}
	if uses := p.credit.Parts(); uses != 0 && (most == 0 || most > uses) {
		if err := p.use(most); err != nil {
			return err
		}
	}
	if has == nodes && p.credit.Parts() == nodes || has != 0 && has < nodes && !p.credit.Within() {
		return nil
	}
	given, err := p.store.TakeCreditPart(ctx, p.at, nodes)
	if !given || err != nil {
		return err
	}
	return p.use(nodes)
}

// giveUp leaves the node's part to the others once it has promised nothing any more.
func (p *Parts) giveUp(ctx context.Context, counted bool) error {
	if p.credit.Parts() != 0 {
		if err := p.use(0); err != nil {
			return err
		}
	}
	if !counted || !p.credit.Within() {
		return nil
	}
	return p.store.DropCreditPart(ctx, p.at.Node)
}

// use saves the number of parts to disk, then applies it to the credit.
func (p *Parts) use(parts int) error {
	if err := durable.WriteJSON(p.file, savedPart{p.at, parts}); err != nil {
		return fmt.Errorf("save the node's share of the offline credit: %w", err)
	}
	p.credit.Divide(parts)
	p.logger.Info("the node's share of the site's offline credit has changed", "parts", parts)
	return nil
}
