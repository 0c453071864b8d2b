package acmecert

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io/fs"
	"net"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

const testName = "meet.example.test"

// cluster has nodes whose orders all fail, because they do not trust their CA. The end-to-end tests have a real one.
type cluster struct {
	*testing.T
	store *sqlstore.Store
	clock *clockwork.FakeClock
	ca    *httptest.Server
	key   string
}

func newCluster(t *testing.T) *cluster {
	t.Parallel()
	c := &cluster{t, sqltest.SQLite(t), clockwork.NewFakeClockAt(time.Now()), httptest.NewTLSServer(nil), "first"}
	t.Cleanup(c.ca.Close)
	return c
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// node starts with a certificate on its disk, if pem is not nil.
func (c *cluster) node(name string, pem []byte) *Manager {
	d := Domain{Name: testName, Directory: c.ca.URL, DataDir: c.TempDir()}
	c.must(d.save(bundle{pem: pem}))
	m := New(Config{Domain: d, Database: sqlstore.NewACME(c.store, name), Keys: func() [][]byte { return [][]byte{[]byte(c.key)} },
		Listener: c.listener(), Use: func(*tls.Certificate) {}, Clock: c.clock, Logger: hclog.NewNullLogger()})
	c.Cleanup(m.Close)
	return m
}

func (c *cluster) listener() netip.AddrPort { return c.ca.Listener.Addr().(*net.TCPAddr).AddrPort() }

func (c *cluster) certificate() (pem []byte) {
	file := filepath.Join(c.TempDir(), "pem")
	selfsigned.WriteFor(c, file, file+".key", time.Now().AddDate(2, 0, 0), testName)
	for _, name := range []string{file, file + ".key"} {
		text, err := os.ReadFile(name)
		c.must(err)
		pem = append(pem, text...)
	}
	return append(pem, keyMark([]byte(c.key))...)
}

func TestNewNodeGetsTheCertificate(t *testing.T) {
	c := newCluster(t)
	pem := c.certificate()
	first := c.node("first", pem)
	for _, c.key = range []string{"first", "rotated"} {
		if err := first.poll(t.Context()); (err != nil) != (c.key == "rotated") {
			t.Errorf("only a rotation causes an order, but with the %s key: %v", c.key, err)
		}
		next := c.node("next", nil)
		c.must(next.poll(t.Context()))
		if saved, _ := next.config.load(); !bytes.Equal(saved.pem, pem) {
			t.Errorf("with the %s key, it is not on the new node's disk", c.key)
		}
	}
	stored, err := first.config.Database.Get(t.Context(), first.config.item())
	if err != nil || bytes.Contains(stored, []byte("PRIVATE KEY")) {
		t.Errorf("the database has %q, %v", stored, err)
	}
	other := first.config.Domain
	other.Directory += "/other"
	if other.Saved() != nil {
		t.Error("it outlasts a change of the CA")
	}
}

func TestUnencryptedItemIsIgnored(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", nil)
	c.must(m.config.Database.Put(t.Context(), "challenge", []byte("{}")))
	if value, err := m.storage.Load(t.Context(), "challenge"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%q, %v", value, err)
	}
}

func TestFailedOrderPausesAllNodes(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("a", nil), c.node("b", nil)
	for i, step := range []struct {
		after  time.Duration
		node   *Manager
		orders bool
	}{{0, a, true}, {firstPause - time.Second, a, false}, {0, b, false}, {time.Second, a, false}, {0, b, true}} {
		c.clock.Advance(step.after)
		err := step.node.poll(t.Context())
		if (err != nil) != step.orders || err != nil && !strings.Contains(err.Error(), testName+":443") {
			t.Errorf("step %d: %v", i, err)
		}
	}
}

func TestRotationEndsTheAccount(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", nil)
	c.must(m.storage.Store(t.Context(), "account", []byte("{}")))
	before := m.storage.Exists(t.Context(), "account")
	c.key = "rotated"
	if after := m.storage.Exists(t.Context(), "account"); !before || after {
		t.Errorf("it exists before the rotation: %v, and after it: %v", before, after)
	}
}

func TestFailedRevocationIsRepeatedUntilTheExpiry(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", c.certificate())
	c.key = "rotated"
	c.must(c.node("b", c.certificate()).poll(t.Context()))
	for i, step := range []struct {
		after   time.Duration
		revokes bool
	}{{0, false}, {revocationDelay, true}, {firstPause - time.Second, false}, {time.Second, true}, {3 * 365 * 24 * time.Hour, false}} {
		c.clock.Advance(step.after)
		err := m.poll(t.Context())
		if tried := err != nil && strings.Contains(err.Error(), "revoke the previous certificate"); tried != step.revokes {
			t.Errorf("step %d: %v", i, err)
		}
	}
}

func TestPendingRevocationSurvivesARestart(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", c.certificate())
	c.key = "rotated"
	c.must(c.node("b", c.certificate()).poll(t.Context()))
	c.must(m.poll(t.Context()))
	restarted := New(m.config)
	defer restarted.Close()
	c.must(restarted.poll(t.Context()))
	c.clock.Advance(revocationDelay)
	if err := restarted.poll(t.Context()); err == nil || !strings.Contains(err.Error(), "revoke the previous certificate") {
		t.Errorf("it does not contact the CA: %v", err)
	}
}
