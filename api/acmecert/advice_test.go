package acmecert

import (
	"net/http"
	"testing"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"github.com/conclave-voice/conclave/testenv"
)

func (c *cluster) idOf(m *Manager) string {
	id, err := acme.ARIUniqueIdentifier(m.current.pair.Leaf)
	c.must(err)
	return id
}

func TestNodesRenewWhenTheCASays(t *testing.T) {
	c := withPebble(t)
	a, b := c.node("a", nil), c.node("b", nil)
	c.poll(a, b)
	first := c.idOf(a)
	c.ca.change(func() { c.ca.urgent = first })
	c.clock.Advance(3*time.Hour - time.Minute)
	c.expect("before the time that the CA has set", 0, advicePath, a, b)
	c.clock.Advance(time.Minute)
	if order := c.expect("at that time", 1, orderPath, b, a)[0]; order.Replaces != first {
		t.Errorf("the order replaces %q instead of %q", order.Replaces, first)
	}
	second := c.idOf(a)
	if second == first || c.idOf(b) != second || a.Overdue() || b.Overdue() {
		t.Fatalf("the nodes have %s and %s after %s, or call it overdue", second, c.idOf(b), first)
	}

	c.ca.change(func() {
		c.ca.urgent = second
		c.ca.refusal = func(r request) refusal {
			if r.Replaces != "" {
				return refusal{status: http.StatusConflict, problem: "alreadyReplaced"}
			}
			return refusal{}
		}
	})
	b = restart(b)
	c.expect("after a restart, at a CA that refuses the replacement", 2, orderPath, b)
	if c.idOf(b) == second || len(c.ca.requests(newAccountPath)) != 1 {
		t.Errorf("the certificate is still %s, or there are several accounts: %v", second, c.ca.requests(newAccountPath))
	}
}

func TestRenewalIsWithinTheWindow(t *testing.T) {
	c := newCluster(t)
	c.ca.suggest(c.clock.Now().Add(time.Hour))
	m := c.node("a", c.certificate())
	c.poll(m)
	c.clock.Advance(time.Hour - time.Second)
	c.expect("before the window", 0, newAccountPath, m)
	early := m.Overdue()
	c.clock.Advance(time.Hour + 2*time.Second)
	c.expect("at its end", 1, newAccountPath, m)
	if early || !m.Overdue() {
		t.Errorf("overdue before the window: %v, and after a failure at its end: %v", early, m.Overdue())
	}
}

func TestCAThatAlwaysUrgesCausesNoLoop(t *testing.T) {
	testenv.Long(t)
	c := withPebble(t)
	c.ca.suggest(c.clock.Now().Add(-day))
	a, b := c.node("a", nil), c.node("b", nil)
	for _, pause := range []time.Duration{time.Minute, 2 * time.Minute} {
		c.expect("after the pause", 1, orderPath, restart(a))
		c.clock.Advance(pause - time.Second)
		c.expect("in the pause", 0, orderPath, restart(a), b)
		c.clock.Advance(time.Second)
	}
}

func TestRenewalWithoutAdvice(t *testing.T) {
	testenv.Long(t)
	c := withPebble(t)
	c.ca.change(func() { c.ca.noAdvice = true })
	m := c.node("a", nil)
	c.poll(m)
	c.clock.Advance(59 * day)
	c.poll(m)
	c.clock.Advance(2 * day)
	if order := c.expect("with a third of the lifetime left", 1, orderPath, m)[0]; order.Replaces != "" || len(c.ca.requests(orderPath)) != 2 {
		t.Errorf("the orders are %v", c.ca.requests(orderPath))
	}
}
