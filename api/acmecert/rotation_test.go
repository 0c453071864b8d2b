package acmecert

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"github.com/conclave-voice/conclave/testenv"
)

// atCA does what somebody with a copy of an account's key can do.
func (c *cluster) atCA(m *Manager, a account, do func(context.Context, *acme.Client, acme.Account) error) error {
	owner, err := a.parse()
	c.must(err)
	_, err = m.config.exchange(c.Context(), time.Minute, func(ctx context.Context, client *acme.Client) error { return do(ctx, client, owner) })
	return err
}

func (c *cluster) canOrder(m *Manager, a account) bool {
	err := c.atCA(m, a, func(ctx context.Context, client *acme.Client, owner acme.Account) error {
		_, err := client.NewOrder(ctx, owner, acme.Order{Identifiers: []acme.Identifier{{Type: "dns", Value: testName}}})
		return err
	})
	if !accountEnded(err) {
		c.must(err)
	}
	return err == nil
}

func TestNoAuthorizationOutlastsItsOrder(t *testing.T) {
	c := withPebble(t)
	m := c.node("a", nil)
	c.ca.refuse(finalizePath, refusal{http.StatusTooManyRequests, "rateLimited", "600"})
	c.expect("at first", 1, orderPath, m)
	c.ca.refuse(finalizePath, refusal{})
	c.clock.Advance(10*time.Minute + pollInterval)
	c.poll(m)
	paths := map[string]bool{}
	for _, r := range c.ca.requests(authorizationPath) {
		paths[r.path] = true
	}
	if len(paths) != 2 {
		t.Errorf("a failed and a successful order have the authorizations %v", paths)
	}
	for path := range paths {
		c.must(c.atCA(m, m.Accounts[0], func(ctx context.Context, client *acme.Client, owner acme.Account) error {
			got, err := client.GetAuthorization(ctx, owner, c.ca.URL+path)
			if got.Status != acme.StatusDeactivated {
				t.Errorf("%s is %s", path, got.Status)
			}
			return err
		}))
	}
	if _, err := m.proof(t.Context()); err == nil {
		t.Error("the challenge is still answered")
	}
}

// The node that has created the account is the revoked one, and the other has restarted, so that it cannot decrypt the database's copy.
func TestRotationEndsTheAccountAndAllCertificates(t *testing.T) {
	c := withPebble(t)
	revoked, a, b := c.node("revoked", nil), c.node("a", nil), c.node("b", nil)
	c.poll(revoked, a, b)
	first, old := revoked.current, revoked.Accounts[0]
	c.ca.change(func() { c.ca.urgent = c.idOf(revoked) })
	c.clock.Advance(day)
	c.poll(revoked, a, b)
	second := revoked.current
	c.clock.Advance(leaseTime)
	for _, keys := range []string{"first", "first rotated", "rotated first"} {
		c.keys.Store(keys)
		c.poll(a)
	}
	if !c.canOrder(a, old) || len(c.ca.requests(revokePath)) > 0 {
		t.Fatal("the account or a certificate has ended before the rotation")
	}

	c.keys.Store("rotated")
	a, b = restart(a), restart(b)
	c.poll(a, b)
	if c.canOrder(a, old) {
		t.Error("the old account still works")
	}
	for range 3 {
		c.clock.Advance(revocationDelay)
		c.poll(a, b)
	}
	for i, b := range []bundle{first, second, a.current} {
		if got, err := c.ca.pebble.Status(b.pair.Leaf); got != []string{"Revoked", "Revoked", "Valid"}[i] {
			t.Errorf("certificate %d is %q, %v", i, got, err)
		}
	}
	c.clock.Advance(longestCleanupPause)
	c.expect("afterwards", 0, accountPath, a, b, restart(a))
	if len(b.Accounts) != 1 || len(b.replaced) != 0 || !c.canOrder(b, b.Accounts[0]) {
		t.Errorf("the node has %d accounts and %d old certificates, or its new account does not work", len(b.Accounts), len(b.replaced))
	}
}

func TestFailedDeactivationIsRepeated(t *testing.T) {
	testenv.Long(t)
	c := withPebble(t)
	m := c.node("a", nil)
	c.poll(m)
	old := m.Accounts[0]
	c.keys.Store("rotated")
	c.ca.refuse(accountPath, refusal{http.StatusTooManyRequests, "rateLimited", "7200"})
	c.expect("at first", 1, accountPath, m)
	if m.current.exposed(c.currentKeys()) {
		t.Error("the failure holds up the new certificate")
	}
	c.ca.refuse(accountPath, refusal{})
	c.clock.Advance(2*time.Hour - time.Second)
	c.expect("in the pause", 0, accountPath, restart(m))
	c.clock.Advance(time.Second)
	c.poll(restart(m))
	if c.canOrder(m, old) {
		t.Error("the old account still works")
	}
}

func TestAccountThatTheCAHasEndedIsReplaced(t *testing.T) {
	testenv.Long(t)
	c := withPebble(t)
	m := c.node("a", nil)
	c.poll(m)
	first := c.idOf(m)
	c.must(c.atCA(m, m.Accounts[0], func(ctx context.Context, client *acme.Client, owner acme.Account) error {
		owner.Status = acme.StatusDeactivated
		_, err := client.UpdateAccount(ctx, owner)
		return err
	}))
	c.ca.change(func() { c.ca.urgent = first })
	c.clock.Advance(day)
	c.poll(m)
	if c.idOf(m) == first {
		t.Error("there is no new certificate")
	}
}

func TestFailedRevocationIsRepeatedUntilTheExpiry(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", c.certificate())
	c.keys.Store("rotated")
	c.poll(c.node("b", c.certificate()))
	c.expect("at once", 0, revokePath, m)
	for _, pause := range []time.Duration{revocationDelay, firstPause, 2 * time.Hour} {
		m = restart(m)
		c.clock.Advance(pause - time.Second)
		c.expect("in the pause", 0, revokePath, m)
		if pause == firstPause {
			c.ca.refuse(revokePath, refusal{http.StatusTooManyRequests, "rateLimited", "7200"})
		}
		c.clock.Advance(time.Second)
		c.expect("after the pause", 1, revokePath, m)
	}
	c.clock.Advance(3 * 365 * day)
	c.expect("after the expiry", 0, revokePath, m)
}
