package dbfailover

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/sites/journalcopies"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/mirror"
)

// Files in the data directory.
const (
	// keyFile is outside the journal's directory, so that a copy of that gives no secret away.
	keyFile    = "journal-key.json"
	copiesDir  = "journal-copies"
	backlogDir = "journal-backlog"
)

// Config has the dependencies of Copies.
type Config struct {
	DataDir string
	// JournalSize also limits the copies of each other node, to a quarter of it.
	JournalSize int64
	// Retention is completed by Open, before the journal is opened with it.
	Retention  *journal.Retention
	Watermarks mirror.Watermarks
	Clustered  bool
	Coherence  *coherence.Coordinator
	Clock      clockwork.Clock
	Logger     hclog.Logger
}

// Copies is a node's part in the copies of journals. Open it before the journal. In a cluster, call Join and Run.
type Copies struct {
	config    Config
	transport journalcopies.Transport
	broadcast *mirror.Broadcast
	shipper   *mirror.Shipper
	journal   journal.Copies
	vault     *mirror.Vault
}

// Open has the journal seal its secrets, and send its copies.
func Open(config Config) (*Copies, error) {
	key, err := journalKey(filepath.Join(config.DataDir, keyFile))
	if err != nil {
		return nil, err
	}
	c, r := &Copies{config: config}, config.Retention
	r.Sealer = envelope.New(func() [][]byte { return [][]byte{key} })
	backlog := &mirror.Backlog{Dir: filepath.Join(config.DataDir, backlogDir), Sealer: r.Sealer}
	if config.Clustered { // a standalone node never runs the broadcast, so an earlier backlog must expire as it is opened
		backlog.Keep = r.Keep
	}
	c.broadcast, c.shipper = mirror.OpenBroadcast(&c.transport, backlog, config.Logger), mirror.NewShipper(&c.transport, config.Logger)
	if config.Clustered {
		r.Share, r.Charged = c.share, c.shipper.Add
	}
	findAccounts := r.NewAccounts
	r.NewAccounts = func(ctx context.Context) ([]store.NewAccount, error) {
		if config.Coherence.Informed() { // the revisions of all nodes arrive here
			return nil, nil
		}
		return findAccounts(ctx)
	}
	return c, nil
}

// Mirror returns nil on a single node.
func (c *Copies) Mirror() billing.Mirror {
	if !c.config.Clustered {
		return nil
	}
	return c.shipper
}

// share announces a change meanwhile, so that an unresponsive node is waited for once.
func (c *Copies) share(ctx context.Context, lines []byte) (unreached []string) {
	defer c.config.Coherence.Announce(ctx)()
	return c.broadcast.Share(ctx, lines)
}

// journalKey is the node's own, because the cluster's keys are rotated sooner than a journal expires.
func journalKey(file string) ([]byte, error) {
	key, err := durable.ReadJSON[[]byte](file)
	if err == nil && len(key) == 0 {
		key = make([]byte, 32)
		rand.Read(key)
		err = durable.WriteJSON(file, key)
	}
	if err != nil {
		return nil, fmt.Errorf("the key of the journal: %w", err)
	}
	return key, nil
}

// Join accepts the copies of other nodes. Call it before the RPC server runs.
func (c *Copies) Join(cluster coherence.Cluster, j journal.Copies) (err error) {
	c.vault, err = mirror.OpenVault(mirror.VaultConfig{Dir: filepath.Join(c.config.DataDir, copiesDir), Keep: c.config.Retention.Keep,
		MaxBytes: c.config.JournalSize / 4, Journal: j, Watermarks: c.config.Watermarks, Rate: billing.ProvisionalRecord,
		Clock: c.config.Clock, Logger: c.config.Logger})
	if err != nil {
		return err
	}
	c.transport.Cluster, c.journal = cluster, j
	journalcopies.Serve(cluster.Server, &mirror.Inbox{Receive: j.Receive}, c.vault)
	return nil
}

// Run sends and delivers copies until ctx is done.
func (c *Copies) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { return c.broadcast.Run(ctx) })
	g.Go(func() error { return c.shipper.Run(ctx, c.journal.State) })
	g.Go(func() error { return c.vault.Run(ctx) })
	return g.Wait()
}

// Close closes the files, after the RPC server has stopped. It is safe on nil.
func (c *Copies) Close() {
	if c == nil || c.vault == nil {
		return
	}
	if err := c.vault.Close(); err != nil {
		c.config.Logger.Warn("cannot close the copies of other nodes' charges", "error", err)
	}
}
