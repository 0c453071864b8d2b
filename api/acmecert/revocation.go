package acmecert

import (
	"context"
	"crypto"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/crypto/acme"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// revocationDelay lets the other nodes change to the new certificate first.
	revocationDelay   = 3 * pollInterval
	revocationTimeout = 20 * time.Second
)

// revocations are the exposed certificates that a node has replaced. Each node revokes its own, so one that fails is not missed.
type revocations struct {
	domain   Domain
	pending  []bundle // one for each key rotation, until it expires
	failures int
	next     time.Time
}

func (r *revocations) add(now time.Time, replaced ...bundle) {
	r.pending, r.next = append(r.pending, replaced...), now.Add(revocationDelay)
}

// send revokes the oldest pending certificate, if it is time.
func (r *revocations) send(ctx context.Context, now time.Time) (revoked bool, err error) {
	r.pending = slices.DeleteFunc(r.pending, func(b bundle) bool { return now.After(b.pair.Leaf.NotAfter) })
	if len(r.pending) == 0 || now.Before(r.next) {
		return false, nil
	}
	if err := r.revoke(ctx, r.pending[0].pair); err != nil {
		r.failures++
		r.next = now.Add(pacing.Backoff(firstPause, longestPause, r.failures))
		return false, fmt.Errorf("revoke the previous certificate at %s: %w", r.domain.Directory, err)
	}
	r.pending, r.failures = r.pending[1:], 0
	return true, nil
}

// revoke signs with the certificate's own key (RFC 8555 section 7.6), because its account has ended with the cluster's old keys.
func (r *revocations) revoke(ctx context.Context, c *tls.Certificate) error {
	ctx, cancel := context.WithTimeout(ctx, revocationTimeout)
	defer cancel()
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: r.domain.Roots}}
	defer transport.CloseIdleConnections()
	client := acme.Client{DirectoryURL: r.domain.Directory, HTTPClient: &http.Client{Transport: transport}}
	return client.RevokeCert(ctx, c.PrivateKey.(crypto.Signer), c.Leaf.Raw, acme.CRLReasonKeyCompromise)
}
