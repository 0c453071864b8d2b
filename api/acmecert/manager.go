package acmecert

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/singleflight"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	pollInterval = 10 * time.Second
	leaseTime    = orderTimeout + requestTimeout + 3*queryTimeout
)

// Config has a Manager's dependencies.
type Config struct {
	Domain
	Database Database
	Keys     func() [][]byte        // encrypt what is in the database; the current one first
	Use      func(*tls.Certificate) // is called with each certificate after Domain.Saved
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// Manager keeps one node's certificate current. The node's listener must use AnswerChallenge.
type Manager struct {
	config  Config
	storage storage
	lookups singleflight.Group
	overdue atomic.Bool

	tried    chan struct{} // closed when firstErr is set
	firstErr error

	// These belong to Run.
	kept
	unsaved        bool // kept differs from the disk
	advice         advice
	lastAccountKey []byte      // of the account that was last in the database
	failures       int         // this node's own orders in a row
	unshared       *orderPause // not yet in the database
	reported       time.Time   // the end of the last pause that this node has logged
}

// New contacts neither the database nor the CA.
func New(c Config) *Manager {
	return &Manager{config: c, storage: storage{c.Database, c.Keys, envelope.New(c.Keys)}, tried: make(chan struct{}), kept: c.load()}
}

// Await waits until the node has a valid certificate, or returns why the first attempt to get one has failed.
func (m *Manager) Await(ctx context.Context) error {
	select {
	case <-m.tried:
		return m.firstErr
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Overdue reports whether the certificate is still in use after the time that the CA has set for its renewal, or after a key rotation.
func (m *Manager) Overdue() bool { return m.overdue.Load() }

// Run gets, shares and renews the certificate until ctx is done.
func (m *Manager) Run(ctx context.Context) error {
	m.endAwait(nil)
	failing := false
	for range pacing.Every(ctx, m.config.Clock, pollInterval) {
		err := m.poll(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			m.config.Logger.Warn("cannot update the certificate; retrying", "domain", m.config.Name, "error", err)
		}
		failing = err != nil
		m.endAwait(err)
	}
	return nil
}

func (m *Manager) endAwait(err error) {
	switch {
	case pacing.IsClosed(m.tried):
	case m.current.valid(m.config.Clock.Now()):
		close(m.tried)
	case err != nil:
		m.firstErr = err
		close(m.tried)
	}
}

func (m *Manager) poll(ctx context.Context) error {
	err := m.share(ctx)
	// The old account ends before the order, so that it never exists beside a certificate that it could revoke.
	caErr := errors.Join(m.deactivate(ctx), m.askAdvice(ctx))
	if err == nil && m.due() {
		err = m.renew(ctx)
	}
	m.overdue.Store(m.advice.overdue(m.config.Clock.Now()) || m.current.exposed(m.config.Keys()))
	return errors.Join(err, caErr, m.save(), m.revoke(ctx), m.save())
}

func (m *Manager) due() bool {
	now := m.config.Clock.Now()
	return m.current.due(now) || m.advice.due(now) || m.current.exposed(m.config.Keys())
}

func (m *Manager) save() error {
	if !m.unsaved {
		return nil
	}
	err := m.config.save(m.kept)
	m.unsaved = err != nil
	return err
}

// share exchanges with the database what the node or the database lacks.
func (m *Manager) share(ctx context.Context) error {
	if err := m.shareCertificate(ctx); err != nil {
		return err
	}
	return errors.Join(m.watchAccount(ctx), m.sharePause(ctx))
}

// shareCertificate leaves the node and the database with the newer of their certificates.
func (m *Manager) shareCertificate(ctx context.Context) error {
	stored, err := m.storage.load(ctx, m.config.item())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if !bytes.Equal(stored.value, m.current.pem) {
		if b, err := m.config.parse(stored.value); err == nil && !m.current.newerThan(b) {
			m.use(b)
		}
	}
	if m.current.pair == nil || m.storage.sealer.Current()(stored.sealed) && bytes.Equal(stored.value, m.current.pem) {
		return nil
	}
	return m.storage.store(ctx, m.config.item(), m.current.pem)
}

func (m *Manager) use(b bundle) {
	m.replaced = slices.DeleteFunc(m.replaced, func(old bundle) bool { return bytes.Equal(old.pem, b.pem) })
	if m.current.pair != nil {
		m.replaced = append(m.replaced, m.current)
		if earliest := m.config.Clock.Now().Add(revocationDelay); !m.Revocation.holds(earliest) {
			m.Revocation.Until = earliest
		}
	}
	m.current, m.unsaved, m.advice, m.failures = b, true, advice{}, 0
	m.config.Use(b.pair)
	m.config.Logger.Info("a new certificate is in use", "domain", m.config.Name, "ends", b.pair.Leaf.NotAfter)
}

// renew orders a certificate, unless orders are paused or another node has the lease. The lease outlasts the order, for nodes that have
// not seen its result yet.
func (m *Manager) renew(ctx context.Context) error {
	last, err := m.readPause(ctx)
	if err != nil {
		return err
	}
	// Nodes that have failed less often go first, because this one may be the only one that cannot reach the CA.
	now := m.config.Clock.Now()
	if last.holds(now.Add(-time.Duration(m.failures) * pollInterval)) {
		return m.report(last)
	}
	if held, err := m.storage.lease(ctx, m.config.item(), now, now.Add(leaseTime)); !held {
		return err
	}
	// The order counts as failed until it has succeeded, so that a node that keeps crashing pauses too.
	longest := m.current.longestOrderPause()
	if err := m.writePause(ctx, orderPause{last.after(now, longest, 0), last.Cause}); err != nil {
		return err
	}
	m.config.Logger.Info("ordering a certificate", "domain", m.config.Name, "ca", m.config.Directory)
	issued, wait, err := m.order(ctx)
	var later error // after the order
	switch {
	case err != nil && wait > 0:
		err = fmt.Errorf("order a certificate: %w", err)
	case err != nil:
		err = fmt.Errorf("order a certificate: %w; the CA must be reachable, and must reach a node at %s:443", err, m.config.Name)
	default:
		m.use(issued)
		later = errors.Join(m.save(), m.storage.store(ctx, m.config.item(), issued.pem), m.askAdvice(ctx))
		if now := m.config.Clock.Now(); !issued.due(now) && !m.advice.due(now) {
			return errors.Join(later, m.storage.remove(ctx, m.config.pauseItem()))
		}
		err = errors.New("the new certificate is due for renewal already; is this machine's clock right?")
	}
	m.failures++
	m.unshared = &orderPause{last.after(m.config.Clock.Now(), longest, wait), err.Error()}
	return errors.Join(m.report(*m.unshared), later, m.sharePause(ctx))
}

// report returns a pause as an error once, so that each node logs why it does not order.
func (m *Manager) report(p orderPause) error {
	if p.Cause == "" || p.Until.Equal(m.reported) {
		return nil
	}
	m.reported = p.Until
	return fmt.Errorf("no order before %s: %s", p.Until.Format(time.RFC3339), p.Cause)
}
