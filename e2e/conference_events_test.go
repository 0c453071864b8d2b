package e2e

import (
	"regexp"
	"slices"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// watchRoom subscribes a user to the room Weekly.
func (c *cluster) watchRoom(user, at string) (*caller.Subscription, error) {
	c.Helper()
	var room v1.Room
	must(c.T, c.nodes[at].Read(c.ctx, &room, "rooms", "show", "Weekly"))
	line, err := registerLine(c.ctx, c.T, "127.0.0.1", c.nodes[at], user)
	must(c.T, err)
	return line.Subscribe(c.ctx, "conference", string(room.ID))
}

// awaitNotify waits until the phone has accepted a NOTIFY of a node whose state and body match.
func (c *cluster) awaitNotify(s *caller.Subscription, from, pattern string) {
	c.Helper()
	want := regexp.MustCompile("(?s)" + pattern)
	await(c.T, c.ctx, from+" sends "+pattern, func() ([]caller.Notification, bool) {
		all := s.Notifications()
		return all, slices.ContainsFunc(all, func(n caller.Notification) bool {
			return n.Status == 200 && n.From.String() == c.nodes[from].SIP() && want.MatchString(n.State+n.Body)
		})
	})
}

func TestConferenceSubscriptionOutlivesItsNode(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1"}, []string{"b1", "b2"})
	a1 := c.nodes["a1"]
	command(t, ctx, a1, "accounts", "add", "acme-2", "--customer", "Acme", "--tariff", "Standard")
	addUser(t, ctx, a1, "ann", "acme-1")
	addUser(t, ctx, a1, "eve", "acme-2")
	if _, err := c.watchRoom("eve", "b1"); err == nil || !regexp.MustCompile(` 404\b`).MatchString(err.Error()) {
		t.Errorf("a user of another account got %v, want 404", err)
	}
	roster, err := c.watchRoom("ann", "b1")
	must(t, err)
	c.awaitNotify(roster, "b1", `^pending;expires=\d+$`)
	first := c.call(0, "a1")
	c.awaitNotify(roster, "b1", `^active.*state="full" version="1"`)

	c.nodes["b1"].Kill9()
	c.awaitNotify(roster, "b2", `^active.*state="full" version="1001"`)
	second := c.call(1, "a1")
	c.awaitNotify(roster, "b2", `state="partial" version="100\d".*<user-count>2<`)
	must(t, roster.Refresh(ctx))
	c.awaitNotify(roster, "b2", `state="full" version="100\d".*<user-count>2<`)
	must(t, first.Hangup(ctx))
	must(t, second.Hangup(ctx))
	c.awaitNotify(roster, "b2", `^terminated;reason=noresource$`)
}

func TestConferenceSubscriptionOutlivesTheFocus(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	addUser(t, ctx, c.nodes["a1"], "ann", "acme-1")
	c.call(0, "a1")
	focus, others := c.focus("a1", "a1", "a2", "a3")
	roster, err := c.watchRoom("ann", others[0])
	must(t, err)
	c.awaitNotify(roster, others[0], `^active.*<user-count>1<`)
	c.nodes[focus].Kill9()
	c.call(1, others[0])
	c.awaitNotify(roster, others[0], `^active.*<user-count>2<`)
}
