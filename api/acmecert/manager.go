package acmecert

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	pollInterval = 10 * time.Second
	// CAs limit failed orders, so the pause after each doubles.
	firstPause, longestPause = time.Minute, time.Hour
	leaseTime                = orderTimeout + 3*queryTimeout
)

// Config has a Manager's dependencies.
type Config struct {
	Domain
	Database Database
	Keys     func() [][]byte        // encrypt what is in the database; the current one first
	Listener netip.AddrPort         // is bound already, and uses AnswerChallenge
	Use      func(*tls.Certificate) // is called with each certificate after Domain.Saved
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// Manager keeps one node's certificate current.
type Manager struct {
	config  Config
	storage storage
	issuer  *issuer

	tried    chan struct{} // closed when firstErr is set
	firstErr error

	// These belong to Run.
	current   bundle
	unsaved   bool
	failures  int // orders in a row
	nextOrder time.Time
	replaced  revocations
}

// New contacts neither the database nor the CA. Close the result.
func New(c Config) *Manager {
	s := storage{c.Database, envelope.New(c.Keys)}
	current, replaced := c.load()
	m := &Manager{config: c, storage: s, issuer: newIssuer(c.Domain, s, c.Listener), tried: make(chan struct{}), current: current,
		replaced: revocations{domain: c.Domain}}
	m.replaced.add(c.Clock.Now(), replaced...)
	return m
}

// Close frees the manager.
func (m *Manager) Close() { m.issuer.cache.Stop() }

// AnswerChallenge is for tls.Config.GetConfigForClient.
func (m *Manager) AnswerChallenge(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	return m.issuer.answer(hello)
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
	case m.current.pair != nil && m.config.Clock.Now().Before(m.current.pair.Leaf.NotAfter):
		close(m.tried)
	case err != nil:
		m.firstErr = err
		close(m.tried)
	}
}

func (m *Manager) poll(ctx context.Context) error {
	err := m.share(ctx)
	now := m.config.Clock.Now()
	if err == nil && (m.current.due(now) || m.current.exposed(m.config.Keys())) && !now.Before(m.nextOrder) {
		err = m.renew(ctx)
	}
	if m.unsaved {
		saveErr := m.config.save(m.current, m.replaced.pending...)
		m.unsaved, err = saveErr != nil, errors.Join(err, saveErr)
	}
	revoked, revokeErr := m.replaced.send(ctx, now)
	if revoked {
		m.unsaved = true
		m.config.Logger.Info("the previous certificate is revoked", "domain", m.config.Name)
	}
	return errors.Join(err, revokeErr)
}

// share leaves the node and the database with the newer of their certificates.
func (m *Manager) share(ctx context.Context) error {
	pem, currentKey, err := m.storage.open(ctx, m.config.item())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if !bytes.Equal(pem, m.current.pem) {
		if stored, err := m.config.parse(pem); err == nil && !m.current.newerThan(stored) {
			m.use(stored)
		}
	}
	if m.current.pair == nil || currentKey && bytes.Equal(pem, m.current.pem) {
		return nil
	}
	return m.storage.Store(ctx, m.config.item(), m.current.pem)
}

func (m *Manager) use(b bundle) {
	if m.current.exposed(m.config.Keys()) {
		m.replaced.add(m.config.Clock.Now(), m.current)
	}
	m.current, m.unsaved = b, true
	if !b.due(m.config.Clock.Now()) {
		m.failures = 0
	}
	m.config.Use(b.pair)
	m.config.Logger.Info("a new certificate is in use", "domain", m.config.Name, "ends", b.pair.Leaf.NotAfter)
}

// renew orders a certificate, unless another node does. The lease outlasts the order, for nodes that have not seen its result yet.
func (m *Manager) renew(ctx context.Context) error {
	held, err := m.storage.lease(ctx, m.config.item(), m.config.Clock.Now(), leaseTime)
	if !held {
		return err
	}
	m.config.Logger.Info("ordering a certificate", "domain", m.config.Name, "ca", m.config.Directory)
	issued, err := m.issuer.order(ctx, m.config.Keys()[0])
	if err != nil {
		err = fmt.Errorf("order a certificate: %w; the CA must be reachable, and must reach a node at %s:443", err, m.config.Name)
		return errors.Join(err, m.pause(ctx))
	}
	m.use(issued)
	err = m.storage.Store(ctx, m.config.item(), issued.pem)
	if issued.due(m.config.Clock.Now()) {
		return errors.Join(errors.New("the new certificate is due for renewal already; is this machine's clock right?"), err, m.pause(ctx))
	}
	return err
}

// pause delays the next order of all nodes. This one waits longest, because it may be the only one that cannot reach the CA.
func (m *Manager) pause(ctx context.Context) error {
	m.failures++
	now, length := m.config.Clock.Now(), pacing.Backoff(firstPause, longestPause, m.failures)
	m.nextOrder = now.Add(length + pollInterval)
	_, err := m.storage.lease(ctx, m.config.item(), now, length)
	return err
}
