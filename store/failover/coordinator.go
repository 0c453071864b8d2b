package failover

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

const (
	// rewindGrace is the least time for which a database that has lost commits counts as unavailable, so that other nodes
	// can replay top-ups before a call depends on them.
	rewindGrace      = 3 * time.Second
	exchangeInterval = time.Second
	surveyInterval   = 5 * time.Second
	recallTimeout    = 7 * time.Second
	// sqliteWatermark is the interval of watermarks in a database that has no replica.
	sqliteWatermark = 10 * time.Second
)

// Cluster spreads generations between nodes.
type Cluster interface {
	Announce(newest store.Generation)
	Heard() []store.Generation
	// Watch signals, until ctx is done, that Heard may have changed.
	Watch(ctx context.Context) <-chan struct{}
}

// Config has the dependencies of a Coordinator.
type Config struct {
	File    string           // stores the newest generation
	Saved   store.Generation // its content at startup
	Store   *sqlstore.Store
	Breaker *breaker.Breaker
	Replica *replica.Replica
	// Journal returns the node's, which is opened later with Retention.
	Journal func() *journal.Journal
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Repair has what Run needs to clean up after a replay.
type Repair struct {
	// Recover has billing look for unsettled stays again.
	Recover func()
	// Recall returns the leases that Holder has of some accounts.
	Recall func(ctx context.Context, accounts ...store.AccountID)
	Holder store.LeaseHolder
}

// Coordinator is safe for concurrent use.
type Coordinator struct {
	config    Config
	saved     store.Generation // owned by Run
	informed  chan struct{}    // closed when the node knows its cluster's newest generation
	replayed  chan struct{}
	oldSchema atomic.Bool
	replaying atomic.Bool
	// recovering lasts beyond the replay, until the next probe.
	recovering atomic.Bool
	rewoundAt  atomic.Pointer[time.Time]
	confirmed  atomic.Uint64                    // of the store's connections
	generation atomic.Pointer[store.Generation] // at the last confirmation
}

// New returns a Coordinator. Give Retention to the journal and Probe to the breaker, then call Run.
func New(c Config) *Coordinator {
	coordinator := &Coordinator{config: c, saved: c.Saved, informed: make(chan struct{}), replayed: make(chan struct{}, 1)}
	coordinator.generation.Store(&c.Saved)
	return coordinator
}

// Retention configures the journal of a node to keep delivered records. In a cluster, replay waits for Joined.
func (c *Coordinator) Retention(node string, keep time.Duration, clustered bool) *journal.Retention {
	s := c.config.Store
	r := &journal.Retention{Store: s.Watermarks(), Revisions: s.Revisions(node), Node: node, Keep: keep, Interval: time.Second,
		NewAccounts: s.NewAccounts().Next, Rewound: c.onRewind, Replayed: c.onReplayed}
	if s.Fence() == nil {
		r.Interval = sqliteWatermark
	} else if clustered {
		r.Start = c.informed
	}
	return r
}

func (c *Coordinator) onRewind() {
	now := c.config.Clock.Now()
	c.rewoundAt.Store(&now)
	c.replaying.Store(true)
	c.recovering.Store(true)
	c.config.Replica.Hold() // its balances are newer than the database's
	_ = c.config.Breaker.Do(context.Background(), func(context.Context) error { return journal.ErrReplaying })
}

func (c *Coordinator) onReplayed() {
	c.replaying.Store(false)
	c.config.Replica.Restart()
	pacing.Wake(c.replayed)
}

// Probe returns an error while the database must not be used.
func (c *Coordinator) Probe(ctx context.Context) error {
	if at := c.rewoundAt.Load(); at != nil && c.config.Clock.Since(*at).Abs() < rewindGrace {
		return journal.ErrReplaying
	}
	err := c.config.Journal().Verify(ctx)
	if !errors.Is(err, journal.ErrReplaying) {
		c.recovering.Store(false)
	}
	c.oldSchema.Store(errors.Is(err, store.ErrSchema))
	return err
}

// Recovering reports whether the node does without the database only because that has just lost commits.
func (c *Coordinator) Recovering() bool { return c.recovering.Load() && c.config.Breaker.Open() }

// OldSchema reports whether the last Probe found an outdated schema.
func (c *Coordinator) OldSchema() bool { return c.oldSchema.Load() }

// Joined is called once, when the node has joined its cluster or has timed out.
func (c *Coordinator) Joined(cluster Cluster) {
	c.exchange(cluster)
	close(c.informed)
}

func (c *Coordinator) exchange(cluster Cluster) {
	if cluster == nil {
		return
	}
	fence := c.config.Store.Fence()
	for _, g := range cluster.Heard() {
		fence.Learn(g)
	}
	cluster.Announce(fence.Generation())
}

// Run follows the generations and cleans up after a replay, until ctx is done. cluster is nil on a single node.
func (c *Coordinator) Run(ctx context.Context, cluster Cluster, repair Repair) error {
	var surveys sync.WaitGroup
	defer surveys.Wait()
	if c.config.Store.Fence() != nil {
		surveys.Go(func() { c.survey(ctx) })
	}
	var changed <-chan struct{}
	if cluster != nil {
		changed = cluster.Watch(ctx)
	}
	tick := pacing.Aligned(c.config.Clock).NewTicker(exchangeInterval)
	defer tick.Stop()
	for leasesStale := false; ; {
		c.exchange(cluster)
		c.save()
		c.confirmAhead(ctx)
		if leasesStale && !c.config.Breaker.Open() {
			leasesStale = c.recallLeases(ctx, repair) != nil
		}
		select {
		case <-changed:
		case <-tick.Chan():
		case <-c.replayed:
			repair.Recover()
			leasesStale = true
		case <-ctx.Done():
			c.save()
			return nil
		}
	}
}

// survey looks for a promoted replica until ctx is done. Found later, at some restart, it would lack all changes since.
func (c *Coordinator) survey(ctx context.Context) {
	for range pacing.Ticks(ctx, pacing.Real, surveyInterval) {
		if fence := c.config.Store.Fence(); fence.Rivals() {
			fence.Survey(ctx)
		}
	}
}

func (c *Coordinator) save() {
	g := c.config.Store.Fence().Generation()
	if g == c.saved {
		return
	}
	if c.saved.Number != 0 {
		c.config.Logger.Info("the database has a new primary", "generation", g.Number)
	}
	if err := durable.WriteJSON(c.config.File, g); err != nil {
		c.config.Logger.Warn("cannot save the generation of the database's primary", "error", err)
	}
	c.saved = g
}

// recallLeases returns leases that the rewound database has again, although this node returned them long ago.
func (c *Coordinator) recallLeases(ctx context.Context, repair Repair) error {
	ctx, cancel := context.WithTimeout(ctx, recallTimeout)
	defer cancel()
	accounts, err := c.config.Store.LeasedAccounts(ctx, repair.Holder)
	if err != nil {
		return fmt.Errorf("recall leases: %w", err)
	}
	repair.Recall(ctx, accounts...)
	return ctx.Err()
}
