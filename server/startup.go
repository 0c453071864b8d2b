package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/setup"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/server/audio"
	"github.com/conclave-voice/conclave/server/charging"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/server/integrations"
	"github.com/conclave-voice/conclave/server/listeners"
	"github.com/conclave-voice/conclave/server/observers"
	"github.com/conclave-voice/conclave/server/recordings"
	"github.com/conclave-voice/conclave/server/speech"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// New opens the units and binds all ports. Its errors name the setting to change. The node must be run.
func New(ctx context.Context, c Config, clock clockwork.Clock, logger hclog.Logger) (*Node, error) {
	s, err := c.check()
	if err != nil {
		return nil, err
	}
	if c, err = c.named(); err != nil {
		return nil, err
	}
	n := &Node{config: c, checked: s, clock: clock, logger: logger}
	n.draining.Store(&clustering.Drain{})
	if err := n.own.poll(); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context) error{n.lockData, n.checkReleases, n.openStorage, n.begin, n.openIntegrations,
		n.openCluster, n.openBilling, n.openMedia, n.openConferences, n.openCalls, n.serveCluster, n.bindSIP, n.openWeb} {
		if err := step(ctx); err != nil {
			n.close()
			return nil, err
		}
	}
	n.warnOfExposures(ctx)
	return n, nil
}

// opened has a unit closed with the node, and passes the error of its constructor on.
func (n *Node) opened(unit io.Closer, err error) error {
	n.closers = append(n.closers, unit)
	return err
}

func (n *Node) close() {
	for _, unit := range slices.Backward(n.closers) {
		if err := unit.Close(); err != nil {
			n.logger.Warn("cannot close a part of the node", "part", fmt.Sprintf("%T", unit), "error", err)
		}
	}
	n.closers = nil
}

// lockData takes the data directory for this process.
func (n *Node) lockData(context.Context) error {
	if err := os.MkdirAll(n.config.DataDir, 0o700); err != nil {
		return fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	lock, err := os.OpenFile(filepath.Join(n.config.DataDir, lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	n.closers = append(n.closers, lock)
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("--data %q is in use by another node; stop that one or name another directory", n.config.DataDir)
	}
	return nil
}

func (n *Node) openStorage(ctx context.Context) (err error) {
	c := &n.config
	n.storage, err = storage.New(ctx, storage.Config{
		SweepVoiceMail: func() store.Sweep { return n.office.Mailboxes.Sweep() },

		Settings: c.Storage, DSN: n.checked.dsn, DataDir: c.DataDir, Credit: n.checked.offlineCredit, Clustered: c.ClusterDir != "",
		Place: store.Place{Site: c.Site, Node: c.Node}, Clock: n.clock, Logger: n.logger,
		BeforeMigration: n.checkListedReleases, SlowStep: n.slowStart().during, Superseded: n.superseded,
		FlushCalls:    func(ctx context.Context) { n.calls.Node.Flush(ctx); n.host.Flush(ctx) },
		Reserved:      func(id store.ParticipantID, total money.Amount) { n.charging.Leases.Reserved(id, total) },
		CustomerShare: func() float64 { return n.audio.CustomerShare() },
	})
	return n.opened(n.storage, err)
}

// begin records the new run. Earlier runs' open state is closed once their records have reached the store.
func (n *Node) begin(ctx context.Context) error {
	now := n.clock.Now().UTC()
	n.run = store.NodeRun{Place: store.Place{Site: n.config.Site, Node: n.config.Node}, Incarnation: now.UnixMicro(), StartedAt: now,
		Level: gossip.Level}
	if err := n.storage.Journal.StartRun(ctx, n.run); err != nil {
		return fmt.Errorf("--data %q: %w", n.config.DataDir, err)
	}
	if n.storage.Breaker.Open() {
		return nil
	}
	if err := n.storage.Shares.Rebalance(ctx); err != nil {
		n.logger.Warn("cannot read this node's share of the offline credit; using the last known one", "error", err)
	}
	if n.config.Seed {
		if err := demo.Seed(ctx, n.storage.Store, n.config.Calls.Realm, n.checked.sip[0], now); err != nil {
			return err
		}
	}
	if !n.config.Web.Certificate.Managed() {
		return nil
	}
	// Also for conclave run, which may have the data of conclave dev.
	secrets := demo.Secrets{Store: n.storage.Store, Realm: n.config.Calls.Realm, DataDir: n.config.DataDir}
	return errors.Join(secrets.Randomize(ctx), setup.AdmitBrowsers(ctx, n.storage.Store))
}

func (n *Node) openIntegrations(ctx context.Context) (err error) {
	n.observers, err = observers.New(ctx, n.checked.observers, n.run.Place, n.clock, n.logger)
	if err := n.opened(n.observers.Tracer, err); err != nil {
		return err
	}
	n.captures = n.newCaptures()
	n.integrations, err = integrations.New(integrations.Config{Settings: n.config.Integrations, TTS: n.checked.speech, Place: n.run.Place,
		Storage: n.storage, IsOwn: n.own.has, Clock: n.clock, Logger: n.logger})
	return n.opened(n.integrations, err)
}

func (n *Node) openBilling(context.Context) (err error) {
	n.charging, err = charging.New(charging.Config{Settings: n.config.Billing, DataDir: n.config.DataDir, Run: n.run, Storage: n.storage,
		StoreTimeout: n.config.Storage.Timeout, Cluster: n.cluster, Country: n.checked.country, Events: n.integrations.Events,
		Clock: n.clock, Logger: n.logger})
	return n.opened(n.charging, err)
}

func (n *Node) openMedia(context.Context) (err error) {
	n.audio, err = audio.New(audio.Config{Settings: n.config.Media, SIP: n.checked.sip, Public: n.checked.public, Service: &n.service,
		Site: n.run.Site, Cluster: n.cluster, Clock: n.clock, Logger: n.logger,
		Callers: func() int { return max(n.calls.Calls(), n.host.Load().Seats) }})
	if err := n.opened(n.audio, err); err != nil {
		return err
	}
	n.recordings, err = recordings.New(recordings.Config{Settings: n.config.Recording, DataDir: n.config.DataDir, Run: n.run,
		Storage: n.storage, Codecs: n.audio.Codecs, Cluster: n.cluster, Clock: n.clock, Logger: n.logger.Named("recording")})
	if err := n.opened(n.recordings, err); err != nil {
		return err
	}
	n.stt, err = speech.New(speech.Config{Settings: n.config.Recognition, Place: n.run.Place, Cluster: n.cluster,
		Events: n.integrations.Events, Journal: n.storage.Journal, Store: n.storage.Store, RetentionDays: n.config.Recording.Retention,
		Clock: n.clock, Logger: n.logger.Named("speech")})
	return err
}

func (n *Node) openWeb(context.Context) (err error) {
	n.web, err = listeners.New(n.checked.web, n.clock, n.logger)
	if err := n.opened(n.web, err); err != nil {
		return err
	}
	n.web.Relay = newRelay(n)
	return n.web.OpenCertificate(sqlstore.NewACME(n.storage.Store, n.run.Node), n.links, hostsOf(n.checked.sip))
}
