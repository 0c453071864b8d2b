package acmecert

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store/sqlstore"
)

// An order without an account begins with a request to newAccountPath, so these tests count those.

func TestFailedOrderPausesAllNodes(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("a", nil), c.node("b", nil)
	c.expect("at first", 1, newAccountPath, a, b)
	if err := restart(b).poll(t.Context()); err == nil || !strings.Contains(err.Error(), testName+":443") {
		t.Errorf("a node that starts in the pause does not say why: %v", err)
	}
	c.clock.Advance(firstPause - time.Second)
	c.expect("in the pause", 0, newAccountPath, a, b, restart(a))
	c.clock.Advance(time.Second)
	c.expect("at the node that has failed", 0, newAccountPath, a)
	c.expect("at the other node", 1, newAccountPath, b)
}

func TestPauseDoublesUpToADayAcrossRestarts(t *testing.T) {
	c := newCluster(t)
	nodes := []*Manager{c.node("a", nil), c.node("b", nil)}
	for i, minutes := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1440, 1440} {
		c.expect("after the pause", 1, newAccountPath, restart(nodes[i%2]))
		c.clock.Advance(minutes*time.Minute - time.Second)
		c.expect("in the pause", 0, newAccountPath, restart(nodes[0]), restart(nodes[1]))
		c.clock.Advance(time.Second)
	}
	c.expect("after the pause", 1, newAccountPath, nodes[0])
	c.must(nodes[0].config.Database.Delete(t.Context(), nodes[0].config.pauseItem()))
	c.expect("after an operator has deleted the record", 1, newAccountPath, nodes[0])
}

func TestPauseFromAWrongClockDoesNotHold(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", nil)
	wrong := m.config
	wrong.Clock = clockwork.NewFakeClockAt(c.clock.Now().AddDate(1, 0, 0))
	c.expect("a year ahead", 1, newAccountPath, New(wrong))
	c.expect("with the right time", 1, newAccountPath, m)
}

func TestShortCertificateHasShorterPauses(t *testing.T) {
	for lifetime, want := range map[time.Duration]time.Duration{
		90 * day: day, 6 * day: 6 * time.Hour, day: time.Hour, time.Minute: time.Minute,
	} {
		b := bundle{pair: &tls.Certificate{Leaf: &x509.Certificate{NotAfter: time.Time{}.Add(lifetime)}}}
		if got := b.longestOrderPause(); got != want {
			t.Errorf("%s: %s instead of %s", lifetime, got, want)
		}
	}
}

func TestRetryAfterHoldsForAllNodes(t *testing.T) {
	for problem, status := range map[string]int{"rateLimited": http.StatusTooManyRequests, "serverInternal": http.StatusServiceUnavailable} {
		t.Run(problem, func(t *testing.T) {
			c := newCluster(t)
			c.ca.refuse(newAccountPath, refusal{status, problem, "7200"})
			a, b := c.node("a", nil), c.node("b", nil)
			c.expect("at first", 1, newAccountPath, a)
			c.clock.Advance(2*time.Hour - time.Second)
			c.keys.Store("rotated")
			c.expect("in the pause", 0, newAccountPath, a, b, restart(a), restart(b))
			held, err := sqlstore.NewACME(c.store, "old").Lease(t.Context(), a.config.item(), c.clock.Now(), c.clock.Now())
			if held || err != nil {
				t.Errorf("a node of 0.2.0 gets the lease: %v, %v", held, err)
			}
			c.clock.Advance(time.Second)
			c.expect("after the pause", 1, newAccountPath, b)
		})
	}
}

// failingDatabase refuses writes while it is down.
type failingDatabase struct {
	Database
	down func() bool
}

func (d failingDatabase) Put(ctx context.Context, name string, sealed []byte) error {
	if d.down() {
		return errors.New("the database is down")
	}
	return d.Database.Put(ctx, name, sealed)
}

func TestPauseOutlastsADatabaseFailureDuringTheOrder(t *testing.T) {
	c := newCluster(t)
	c.ca.refuse(newAccountPath, refusal{http.StatusTooManyRequests, "rateLimited", "7200"})
	config, repaired := c.node("a", nil).config, false
	config.Database = failingDatabase{config.Database, func() bool { return !repaired && len(c.ca.requests(newAccountPath)) > 0 }}
	a := New(config)
	c.expect("at first", 1, newAccountPath, a)
	repaired = true
	c.expect("after a crash", 0, newAccountPath, restart(a))
	c.clock.Advance(time.Hour)
	c.expect("within the CA's time", 0, newAccountPath, a, c.node("b", nil), restart(a))
}

func TestRetryAfterHeader(t *testing.T) {
	for value, want := range map[string]time.Duration{
		"": 0, "soon": 0, "-5": 0, "120": 2 * time.Minute, "99999999999999": longestRetryAfter,
		"Fri, 01 Jan 2027 14:00:00 GMT": 2 * time.Hour, "Fri, 01 Jan 2027 11:00:00 GMT": 0, "Sat, 01 Jan 2028 12:00:00 GMT": longestRetryAfter,
	} {
		if got := retryAfter(http.Header{"Retry-After": {value}, "Date": {"Fri, 01 Jan 2027 12:00:00 GMT"}}); got != want {
			t.Errorf("%q: %s instead of %s", value, got, want)
		}
	}
}
