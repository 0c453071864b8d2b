package tenants

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/scrub"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/freeradius"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// installation is a cluster on PostgreSQL, or one node on SQLite, whose wall clock the test moves. Its world is that of the first node.
type installation struct {
	*world
	nodes    map[string]*node.Node
	database *postgres.Server // nil: SQLite
	dsn      string
	secrets  [][]byte // of the envelopes on the disks
	clock    string   // the file with ahead
	ahead    time.Duration
}

func install(t *testing.T, names ...string) *installation { return installWith(t, nil, names...) }

func installWith(t *testing.T, moreFlags []string, names ...string) *installation {
	program, dir := node.Faulty(t), t.TempDir()
	testenv.Pace(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	in := &installation{world: &world{T: t, ctx: ctx}, nodes: map[string]*node.Node{}, clock: filepath.Join(dir, "clock"),
		dsn: filepath.Join(dir, names[0], "conclave.db")}
	run := func(args ...string) string {
		out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	authority, secret := filepath.Join(dir, "authority"), filepath.Join(dir, "radius-secret")
	if len(names) > 1 {
		in.database, in.dsn = postgres.Own(t)
		run("cluster", "init", "--dir", authority, "--name", "test")
	}
	token := regexp.MustCompile(`cv_\w+`).FindString(run("init", "--store", in.dsn))
	radius := freeradius.Start(t, freeradius.Config{Secret: password})
	in.must(os.WriteFile(secret, []byte(password), 0o600))
	var join []string
	for _, name := range names {
		flags := append([]string{"--webhook-private", "--radius-accounting", radius.Accounting, "--radius-secret-file", secret}, moreFlags...)
		if in.database != nil {
			keys, address := filepath.Join(dir, name+"-keys"), loopback.Address(loopback.Ports(t, 4))
			run("cluster", "add", "--dir", authority, "--out", keys, "a", name)
			bundle, err := certs.Open(keys)
			in.must(err)
			flags = append(flags, "--store", in.dsn, "--cluster-dir", keys, "--cluster", address, "--founders", strings.Join(names, ","))
			flags, join, in.secrets = append(flags, join...), []string{"--join", address}, bundle.HandoverKeys()
		}
		in.nodes[name] = node.Start(t, node.Options{Name: name, Command: []string{"run"}, Flags: flags, Token: token, Several: true,
			Faulty: true, DataDir: filepath.Join(dir, name), Env: []string{"CONCLAVE_FAULT_CLOCK=" + in.clock}})
	}
	for _, n := range in.nodes {
		in.must(n.WaitReady(ctx))
		key, err := durable.ReadJSON[[]byte](filepath.Join(n.DataDir(), "journal-key.json"))
		in.must(err)
		in.secrets = append(in.secrets, key)
	}
	in.node = in.nodes[names[0]]
	in.sip = netip.MustParseAddrPort(in.node.SIP())
	in.command("rules", "add", "trust", "--position", "10", "--source", trustedHost+"/32")
	in.command("rules", "add", "digest", "--position", "20", "--source", "127.0.0.0/8")
	return in
}

// pass moves the clock, and lets the nodes finish each round of scrubbing on the way.
func (in *installation) pass(d time.Duration) {
	for range d / scrub.Interval {
		in.ahead += scrub.Interval
		in.must(os.WriteFile(in.clock+".new", fmt.Append(nil, in.ahead, " 0"), 0o600))
		in.logsAfter("scrubbed deleted data", func() { in.must(os.Rename(in.clock+".new", in.clock)) })
	}
}

// whileStopped restarts the first node.
func (in *installation) whileStopped(do func()) {
	in.must(in.node.Stop(in.ctx))
	do()
	in.must(in.node.Restart(in.ctx))
}

// backUp backs up the database alone. restore returns when a node has noticed it, which follows the replay of its journal.
func (in *installation) backUp() (restore func()) {
	var load func()
	if in.database != nil {
		dump, err := in.database.Dump(in.dsn)
		in.must(err)
		load = func() { in.must(in.database.Load(dump)) }
	} else {
		in.whileStopped(func() {
			file, err := os.ReadFile(in.dsn)
			in.must(err)
			load = func() { in.whileStopped(func() { in.must(os.WriteFile(in.dsn, file, 0o600)) }) }
		})
	}
	noticed := func() (times int) {
		for _, n := range in.nodes {
			times += strings.Count(n.Log(), "the database has lost erasures")
		}
		return times
	}
	return func() {
		before := noticed()
		load()
		in.await("a node notices the restore", func() bool { return noticed() > before })
	}
}

// logsAfter waits until each node has logged a text once more than before an action.
func (in *installation) logsAfter(text string, action func()) {
	before := map[string]int{}
	for name, n := range in.nodes {
		before[name] = strings.Count(n.Log(), text)
	}
	action()
	for name, n := range in.nodes {
		in.await(name+" logs "+text, func() bool { return strings.Count(n.Log(), text) > before[name] })
	}
}
