package clustering

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/sites/discovery"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// directory has the addresses that nodes have published.
type directory struct {
	discovery.Directory
	addresses []string
}

func (d directory) NodeAddresses(context.Context, string, time.Time) ([]string, error) {
	return d.addresses, nil
}

// The upgrade tests in e2e have real outdated nodes.
func TestReleaseCheckFindsTheOtherNodes(t *testing.T) {
	authority := filepath.Join(t.TempDir(), "authority")
	if err := certs.Init(authority, "test", time.Now()); err != nil {
		t.Fatal(err)
	}
	configOf := func(node string) Config {
		dir := filepath.Join(t.TempDir(), node)
		if err := certs.Add(authority, dir, certs.Identity{Site: "a", Node: node}, time.Now()); err != nil {
			t.Fatal(err)
		}
		return Config{Dir: dir, DataDir: t.TempDir(), Address: loopback.Address(loopback.Ports(t, Ports)), Role: "all", Timing: DefaultTiming()}
	}
	running, starting := configOf("a1"), configOf("a2")
	run := store.NodeRun{Place: store.Place{Site: "a", Node: "a1"}, Incarnation: 1}
	c, err := Open(running, run, nil, clockwork.NewRealClock(), hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for name, test := range map[string]struct {
		join      string
		directory discovery.Directory
		answered  bool
	}{
		"alone":            {},
		"by --join":        {join: running.Address, answered: true},
		"by the directory": {directory: directory{addresses: []string{running.Address}}, answered: true},
	} {
		starting.Join, starting.Directory = test.join, test.directory
		if answered, err := starting.CheckReleases(t.Context()); err != nil || answered != test.answered {
			t.Errorf("%s: answered %t, %v", name, answered, err)
		}
	}
}
