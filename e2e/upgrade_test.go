package e2e

import (
	"context"
	"database/sql"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/version"
)

// installation is the database, certificates and data directories of site a, whose nodes can be started with any release.
type installation struct {
	cluster
	options map[string]node.Options
}

// install sets a site up with the commands of a release. store is the DSN by which the nodes reach the database at dsn.
func install(t *testing.T, ctx context.Context, program, dsn, store string, names ...string) *installation {
	t.Helper()
	in := &installation{cluster{T: t, ctx: ctx, nodes: map[string]*node.Node{}, dsn: dsn}, map[string]node.Options{}}
	token, authority := initialize(t, ctx, program, "--store", dsn), filepath.Join(t.TempDir(), "authority")
	runProgram(t, ctx, program, "cluster", "init", "--dir", authority, "--name", "test")
	var addresses []string
	for _, name := range names {
		dir, address := filepath.Join(t.TempDir(), name), loopback.Address(loopback.Ports(t, 4))
		runProgram(t, ctx, program, "cluster", "add", "--dir", authority, "--out", dir, "a", name)
		flags := []string{"--store", store, "--cluster-dir", dir, "--cluster", address, "--founders", strings.Join(names, ",")}
		if len(addresses) > 0 {
			flags = append(flags, "--join", strings.Join(addresses, ","))
		}
		addresses = append(addresses, address)
		in.options[name] = node.Options{Name: name, Command: []string{"run"}, Flags: flags, Token: token, DataDir: t.TempDir(), Several: true}
	}
	return in
}

func runProgram(t *testing.T, ctx context.Context, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("conclave %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// initialize creates the database, and returns the operator's token.
func initialize(t *testing.T, ctx context.Context, program string, flags ...string) string {
	t.Helper()
	return regexp.MustCompile(`cv_\w+`).FindString(runProgram(t, ctx, program, append([]string{"init"}, flags...)...))
}

// launch starts a node with a program, and does not wait for it.
func (in *installation) launch(program, name string) *node.Node {
	o := in.options[name]
	o.Path = program
	in.nodes[name] = node.Start(in.T, o)
	return in.nodes[name]
}

// start starts nodes with a program, and waits until they are ready.
func (in *installation) start(program string, names ...string) {
	in.Helper()
	for _, name := range names {
		in.launch(program, name)
	}
	for _, name := range names {
		must(in.T, in.nodes[name].WaitReady(in.ctx))
	}
}

// awaitVersions waits until a node lists exactly these live nodes, with their versions.
func (c *cluster) awaitVersions(by string, want map[string]string) {
	c.Helper()
	await(c.T, c.ctx, "nodes list shows the versions", func() (map[string]string, bool) {
		got := map[string]string{}
		list := exec.CommandContext(c.ctx, node.Several(c.T), "nodes", "list") // the node's own program may lack the column
		list.Env = append(list.Environ(), "CONCLAVE_API="+c.nodes[by].API(), "CONCLAVE_TOKEN="+c.nodes[by].Token())
		out, err := list.Output()
		must(c.T, err)
		for line := range strings.Lines(string(out)) {
			if columns := strings.Fields(line); len(columns) > 3 && columns[2] == "alive" {
				got[columns[1]] = columns[len(columns)-1]
			}
		}
		return got, maps.Equal(got, want)
	})
}

// A cluster of the oldest supported release is upgraded node by node, under a conference and a two-party call.
func TestUpgradeUnderCalls(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	previous, current := released.Program(t, released.Floor), node.Several(t)
	ctx := within(t, 8*time.Minute)
	c := startClusterOf(t, ctx, node.Options{Path: previous, Flags: flags{"--country", "DE"}}, []string{"a1", "a2", "a3"})
	o := newAdHocOffice(t, ctx, c.nodes["a1"])
	var payer v1.Account
	must(t, o.node.Read(ctx, &payer, "accounts", "show", "acme-1"))
	o.accounts[payer.ID] = payer.Name
	o.peterCallsAlice(c.nodes["a1"])
	first, second := c.call(4, "a2"), c.call(5, "a3")
	talk(t, ctx, first, 4, second, 5)
	addUser(t, ctx, o.node, "watcher", "acme-1")

	versions := map[string]string{"a1": "0.2.0", "a2": "0.2.0", "a3": "0.2.0"}
	for _, name := range []string{"a2", "a1", "a3"} {
		must(t, c.nodes[name].Upgrade(ctx, current))
		versions[name] = version.Number()
		c.awaitVersions("a2", versions)
		c.awaitVersions("a3", versions)
		c.awaitVoters("a1", "a2", "a3")
		talk(t, ctx, first, 4, second, 5)
		talk(t, ctx, o.peter, 0, o.alice, 1)

		meeting := show(t, ctx, c.nodes[name], func(shown) bool { return true }, "Weekly").ID
		for _, n := range c.nodes { // an edit of several fields reaches a focus of either release
			webClient{t, ctx, n.API(), "127.0.0.1", n.Token()}.expect(http.StatusNoContent, http.MethodPatch, "/api/v1/conferences/"+meeting,
				`{"locked":false,"allMuted":false}`)
		}

		c.checkCommandsAcrossReleases()
		c.checkProtectionNeedsAllNodes(name, name == "a3")

		roster, err := c.watchRoom("watcher", name)
		must(t, err)
		late := c.call(6, name) // a new caller at the upgraded node meets the others, whatever release they are at
		talk(t, ctx, late, 6, first, 4)
		talk(t, ctx, late, 6, second, 5)
		c.awaitNotify(roster, name, `state="partial".*<status>connected<`)
		must(t, roster.Unsubscribe(ctx))
		must(t, late.Hangup(ctx))
	}
	for _, p := range []*baresip.Phone{first, second, o.peter} {
		must(t, p.Hangup(ctx))
	}
	closedByNode(t, ctx, o.alice)
	noCalls(t, ctx, o.node)
	for _, x := range o.charged(map[string]int{"acme-1 conferencing 0.30": 5, "acme-1 incoming 0.20": 5, "alice incoming 0.20": 1}) {
		if x.Cause != "hangup" {
			t.Errorf("a call did not end by its caller: %+v", x)
		}
	}
}

// checkCommandsAcrossReleases sends a command to a two-party call through each node. That of an older node names no actor.
func (c *cluster) checkCommandsAcrossReleases() {
	c.Helper()
	bridged := func(call v1.LiveCall) bool { return call.OtherCallID != "" }
	for _, n := range c.nodes {
		calls := live(c.T, c.ctx, n, "the two-party call is listed", func(calls []v1.LiveCall) bool { return slices.ContainsFunc(calls, bridged) })
		mustPost(c.T, c.ctx, n, "/calls/"+calls[slices.IndexFunc(calls, bridged)].ID+"/hold", "", `{"on":false}`)
	}
}

func (c *cluster) checkProtectionNeedsAllNodes(at string, upgraded bool) {
	c.Helper()
	for _, args := range [][]string{{"retention", "set", "--protection", "90"}, {"holds", "add", "--customer", "Acme", "--reason", "Dispute"}} {
		out, err := c.nodes[at].Command(c.ctx, args...)
		if refused := err != nil && strings.Contains(out+err.Error(), "upgrade it first"); upgraded && err != nil || !upgraded && !refused {
			c.Errorf("%v, with all nodes upgraded = %t: %v\n%s", args, upgraded, err, out)
		}
	}
}

// A stopped node of the last release may start again, so it counts until it is removed, also for nodes that have never met it.
func TestUpgradeWaitsForAStoppedNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	previous, current := released.Program(t, released.Floor), node.Several(t)
	ctx, dsn := within(t, 5*time.Minute), postgres.Start(t)
	in := install(t, ctx, previous, dsn, dsn, "a1", "a2", "a3")
	in.start(previous, "a1", "a2", "a3")
	provisionNode(t, ctx, in.nodes["a1"])
	in.awaitVoters("a1", "a2", "a3")
	for _, name := range []string{"a3", "a2", "a1"} {
		must(t, in.nodes[name].Stop(ctx))
	}
	awaitAlarm := func(want bool) {
		await(t, ctx, "the alarm follows a3", func() (string, bool) {
			alarms := command(t, ctx, in.nodes["a1"], "cluster", "alarms")
			return alarms, strings.Contains(alarms, "a3 of site a holds new features back") == want
		})
	}
	in.start(current, "a1", "a2")
	awaitAlarm(true)
	in.checkProtectionNeedsAllNodes("a1", false)

	in.start(previous, "a3")
	awaitAlarm(false)
	in.checkProtectionNeedsAllNodes("a1", false)

	must(t, in.nodes["a3"].Stop(ctx))
	awaitAlarm(true)
	command(t, ctx, in.nodes["a1"], "nodes", "remove", "a3")
	awaitAlarm(false)
	in.checkProtectionNeedsAllNodes("a1", true)
}

// Beside a node that is too old, a new one refuses to start before it has changed anything.
func TestUpgradeIsRefusedBesideAnOutdatedNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	old, current := released.Program(t, released.Third), node.Several(t)
	ctx, dsn := within(t, 5*time.Minute), postgres.Start(t)
	in := install(t, ctx, old, dsn, dsn, "a1", "a2")
	in.start(old, "a1", "a2")
	provisionNode(t, ctx, in.nodes["a1"])
	first, second := in.call(0, "a1"), in.call(1, "a1")
	talk(t, ctx, first, 0, second, 1)
	must(t, in.nodes["a2"].Stop(ctx))

	schema, files := in.columns(), filesIn(t, in.options["a2"].DataDir)
	n := in.launch(current, "a2")
	if err := n.WaitReady(ctx); err == nil || n.Running() || n.Stop(ctx) == nil {
		t.Fatalf("the new node has not ended with an error: %v", err)
	}
	if log := n.Log(); !strings.Contains(log, "node a1 at site a") || !strings.Contains(log, "0.2.0 (commit 5c5f0afd)") {
		t.Errorf("it does not name the node and the version to go through:\n%s", log)
	}
	for _, other := range []string{"init", "doctor"} {
		args := append([]string{other, "--data", in.options["a2"].DataDir, "--sip", n.SIP()}, in.options["a2"].Flags...)
		if out, err := exec.CommandContext(ctx, current, args...).CombinedOutput(); err == nil || !strings.Contains(string(out), "too old") {
			t.Errorf("conclave %s beside the old node: %v\n%s", other, err, out)
		}
	}
	if now := in.columns(); now != schema {
		t.Errorf("the database had %d columns, and has %d", schema, now)
	}
	if !maps.Equal(files, filesIn(t, in.options["a2"].DataDir)) {
		t.Error("the data directory has changed")
	}
	talk(t, ctx, first, 0, second, 1)

	in.start(old, "a2") // the operator can go back
	talk(t, ctx, in.call(2, "a2"), 2, first, 0)
}

// columns counts the columns of the database's tables.
func (c *cluster) columns() (count int) {
	c.Helper()
	db, err := sql.Open("pgx", c.dsn)
	must(c.T, err)
	defer db.Close()
	const query = "SELECT count(*) FROM information_schema.columns WHERE table_schema = current_schema()"
	must(c.T, db.QueryRowContext(c.ctx, query).Scan(&count))
	return count
}

// filesIn returns the contents of the files below a directory, by name.
func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(name)
		files[name] = string(content)
		return err
	}))
	return files
}

// A stopped cluster is upgraded in one step, but one node is forgotten. When it starts, the others report it and keep their calls.
func TestUpgradeExcludesAnOutdatedNodeThatReturns(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	old, current := released.Program(t, released.Third), node.Several(t)
	ctx, dsn := within(t, 5*time.Minute), postgres.Start(t)
	in := install(t, ctx, old, dsn, dsn, "a1", "a2", "a3")
	in.start(old, "a1", "a2", "a3")
	provisionNode(t, ctx, in.nodes["a1"])
	in.awaitVoters("a1", "a2", "a3")
	for _, n := range in.nodes {
		n.Kill9()
	}
	in.start(current, "a1", "a2")
	first, second := in.call(0, "a1"), in.call(1, "a2")
	talk(t, ctx, first, 0, second, 1)

	in.launch(old, "a3")
	for _, name := range []string{"a1", "a2"} {
		must(t, in.nodes[name].AwaitLog(ctx, "outdated node excluded"))
	}
	if list := command(t, ctx, in.nodes["a1"], "nodes", "list"); !regexp.MustCompile(`a3 .*outdated`).MatchString(list) {
		t.Errorf("nodes list:\n%s", list)
	}
	if alarms := command(t, ctx, in.nodes["a2"], "cluster", "alarms"); !strings.Contains(alarms, "a3 of site a runs a release that is too") {
		t.Errorf("alarms:\n%s", alarms)
	}
	must(t, in.nodes["a3"].WaitReady(ctx)) // it gives up joining
	stray := in.call(2, "a3")
	entered(t, ctx, in.nodes["a3"], 1)
	hearsExactly(t, ctx, first, 3, 1)
	must(t, stray.Hangup(ctx))
	if !slices.ContainsFunc(in.open("a1"), func(c conference) bool { return c.Kind == "main" && c.Focus.Node != "a3" }) {
		t.Errorf("the open conferences: %+v", in.open("a1"))
	}

	// Gossip still remembers a3 as alive, which must not keep a node from starting.
	in.nodes["a3"].Kill9()
	in.start(current, "a3")
	talk(t, ctx, in.call(2, "a3"), 2, first, 0)
	talk(t, ctx, first, 0, second, 1)
}
