package acmecert

import (
	"context"
	"crypto"
	"fmt"
	"slices"

	"github.com/mholt/acmez/v3/acme"
)

// revocationDelay lets the other nodes change to the new certificate first.
const revocationDelay = 3 * pollInterval

// revoke revokes a replaced certificate whose key a revoked node may have, if it is time. Each node does so, so one that fails is not missed.
func (m *Manager) revoke(ctx context.Context) error {
	now, keys := m.config.Clock.Now(), m.config.Keys()
	m.replaced = slices.DeleteFunc(m.replaced, func(b bundle) bool { return !b.valid(now) })
	i := slices.IndexFunc(m.replaced, func(b bundle) bool { return b.exposed(keys) })
	if i < 0 || m.Revocation.holds(now) {
		return nil
	}
	old := m.replaced[i]
	m.replaced, m.unsaved = slices.Delete(m.replaced, i, i+1), true
	wait, err := m.config.exchange(ctx, requestTimeout, func(ctx context.Context, client *acme.Client) error {
		// The certificate's own key signs (RFC 8555 section 7.6), because its account is deactivated.
		return client.RevokeCertificate(ctx, acme.Account{}, old.pair.Leaf, old.pair.PrivateKey.(crypto.Signer), acme.ReasonKeyCompromise)
	})
	if err != nil && problemType(err) != acme.ProblemTypeAlreadyRevoked {
		m.replaced = append(m.replaced, old) // last, so that it does not hold up the others
		m.Revocation = m.Revocation.after(now, longestCleanupPause, wait)
		return fmt.Errorf("revoke the previous certificate at %s: %w", m.config.Directory, err)
	}
	m.Revocation = pause{}
	m.config.Logger.Info("the previous certificate is revoked", "domain", m.config.Name)
	return nil
}
