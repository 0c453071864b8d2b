package e2e

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// cluster is nodes of several sites that share a database.
type cluster struct {
	*testing.T
	ctx   context.Context
	nodes map[string]*node.Node
	dsn   string
}

// flags are added to those of every node.
type flags []string

// startCluster sets a cluster up from nothing with the program's commands: sites with
// the names of their nodes, the first site first.
// Those named "edge…" have that role, and "inside…" are behind them. Each node is ready, and a site of three can lose one.
func startCluster(t *testing.T, ctx context.Context, sites ...[]string) *cluster {
	t.Helper()
	return startClusterWith(t, ctx, nil, sites...)
}

func startClusterWith(t *testing.T, ctx context.Context, more flags, sites ...[]string) *cluster {
	t.Helper()
	return startClusterOf(t, ctx, node.Options{Flags: more}, sites...)
}

// startClusterOf gives all nodes the Flags, Path, HTTPS and RTPPorts of some options.
func startClusterOf(t *testing.T, ctx context.Context, o node.Options, sites ...[]string) *cluster {
	t.Helper()
	return startClusterAt(t, ctx, postgres.Start(t), o, sites...)
}

// startClusterAt is startClusterOf with a given database, which is empty. The nodes run in the options' namespace.
func startClusterAt(t *testing.T, ctx context.Context, dsn string, o node.Options, sites ...[]string) *cluster {
	t.Helper()
	more := o.Flags
	c := &cluster{T: t, ctx: ctx, nodes: map[string]*node.Node{}, dsn: dsn}
	authority := filepath.Join(t.TempDir(), "authority")
	run := func(args ...string) string {
		t.Helper()
		var out []byte
		cmd := exec.CommandContext(ctx, cmp.Or(o.Path, node.Several(t)), args...)
		err := o.In.Do(func() (err error) {
			out, err = cmd.CombinedOutput()
			return err
		})
		if err != nil {
			t.Fatalf("node %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return string(out)
	}
	token := regexp.MustCompile(`cv_\w+`).FindString(run("init", "--store", dsn))
	run("cluster", "init", "--dir", authority, "--name", "test")
	join := ""
	for i, names := range sites {
		site := string(rune('a' + i))
		for _, name := range names {
			dir := filepath.Join(t.TempDir(), name)
			run("cluster", "add", "--dir", authority, "--out", dir, site, name)
			address := loopback.Address(loopback.Ports(t, 4))
			flags := []string{"--store", dsn, "--cluster-dir", dir, "--cluster", address, "--founders", strings.Join(names, ",")}
			flags = append(flags, more...)
			if strings.HasPrefix(name, "edge") {
				flags = append(flags, "--role", "edge")
			}
			if strings.HasPrefix(name, "inside") {
				flags = append(flags, "--role", "processing")
			}
			if join == "" {
				join = address
			} else {
				flags = append(flags, "--join", join)
			}
			c.nodes[name] = node.Start(t, node.Options{Name: name, Command: []string{"run"}, Flags: flags, Token: token, Several: true,
				RTPPorts: cmp.Or(o.RTPPorts, 2), // two serve all calls, and links
				TLS:      slices.Contains(more, "--sip-tls-cert"), HTTPS: o.HTTPS, Path: o.Path, In: o.In})
		}
	}
	for _, n := range c.nodes {
		must(t, n.WaitReady(ctx))
	}
	provisionNode(t, ctx, c.nodes[sites[0][0]])
	for _, site := range sites {
		if len(site) >= 3 {
			c.awaitVoters(site...)
		}
	}
	return c
}

// awaitVoters waits until a site of three nodes can lose one. Its first Raft leader is the only voter for a few seconds.
func (c *cluster) awaitVoters(site ...string) {
	c.Helper()
	for _, name := range site {
		must(c.T, c.nodes[name].AwaitMetric(c.ctx, "conclave_raft_voters", nil, func(v float64) bool { return v == 3 }))
	}
}

// call has a phone call a node and enter the room's code.
func (c *cluster) call(n int, at string) *baresip.Phone {
	c.Helper()
	p := phone(c.T, n, baresip.Options{})
	must(c.T, p.Call(c.ctx, operatorNumber, c.nodes[at].SIP()))
	must(c.T, p.SendDigits(c.ctx, operatorCode+"#"))
	return p
}

// conference is an open conference in the API.
type conference struct {
	ID    string
	Kind  string
	Focus struct{ Site, Node string }
}

// open lists the open conferences, by any node.
func (c *cluster) open(by string) (list []conference) {
	c.Helper()
	must(c.T, c.nodes[by].Read(c.ctx, &list, "conferences", "list"))
	return list
}

// Callers at three nodes of two sites share one conference at one focus and hear one another. Every node reports the same state.
func TestOneRoomForAllSites(t *testing.T) {
	t.Parallel()
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2"}, []string{"b1"})
	phones := []*baresip.Phone{c.call(0, "a1"), c.call(1, "a2"), c.call(2, "b1")}
	for i, p := range phones {
		for j := range phones {
			if j != i {
				must(t, p.Hears(ctx, tone.Caller(j), time.Second))
			}
		}
	}
	want := c.open("a1")
	if len(want) != 1 || want[0].Kind != "main" || want[0].Focus.Site != "a" {
		t.Fatalf("%+v", want)
	}
	for name := range c.nodes {
		if got := c.open(name); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s tells %+v, and a1 %+v", name, got, want)
		}
	}
	for _, p := range phones {
		must(t, p.Hangup(ctx))
	}
	records := await(t, ctx, "a record of each stay", func() (string, bool) {
		text := command(t, ctx, c.nodes["b1"], "xdrs", "list", "-o", "json")
		return text, strings.Count(text, `"focus"`) == 3
	})
	for _, at := range []string{"a1", "a2", "b1"} {
		if !strings.Contains(records, fmt.Sprintf(`"node": %q`, at)) {
			t.Errorf("no record with the ingress %s:\n%s", at, records)
		}
	}
	for _, n := range c.nodes {
		must(t, n.Stop(ctx))
	}
}

// The focus is killed. Callers at other nodes hear an announcement, and are reconnected with their state. Each has one usage record.
func TestFocusIsKilled(t *testing.T) {
	t.Parallel()
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	far := c.call(0, "b1")
	first := await(t, ctx, "the conference is open", func() (conference, bool) {
		if list := c.open("b1"); len(list) == 1 {
			return list[0], true
		}
		return conference{}, false
	})
	others := slices.DeleteFunc([]string{"a1", "a2", "a3"}, func(n string) bool { return n == first.Focus.Node })
	near, other := c.call(1, others[0]), c.call(2, others[1])
	must(t, far.Hears(ctx, tone.Caller(1), time.Second))
	must(t, near.Hears(ctx, tone.Caller(0), time.Second))
	for _, p := range []*baresip.Phone{far, other} {
		must(t, p.SendDigits(ctx, "*6"))
	}
	must(t, near.HearsNone(ctx, time.Second, tone.Caller(0), tone.Caller(2)))

	c.unheard([]*baresip.Phone{far, other}, tone.Caller(1), 200*time.Millisecond, []string{"b1", others[0], others[1]}, func() {
		c.nodes[first.Focus.Node].Kill9()
		await(t, ctx, "the conference has another node", func() ([]conference, bool) {
			now := c.open("b1")
			return now, len(now) == 1 && now[0].Focus.Node != first.Focus.Node
		})
	})
	must(t, near.HearsNone(ctx, time.Second, tone.Caller(0), tone.Caller(2)))
	now := c.open("b1")
	if len(now) != 1 || now[0].Focus.Node == first.Focus.Node || now[0].Kind != "main" {
		t.Errorf("%+v, was %+v", now, first)
	}
	for i, p := range map[int]*baresip.Phone{0: far, 2: other} {
		must(t, p.SendDigits(ctx, "*6"))
		must(t, near.Hears(ctx, tone.Caller(i), time.Second))
	}
	for _, p := range []*baresip.Phone{far, near, other} {
		must(t, p.Hangup(ctx))
	}
	records := await(t, ctx, "a record of each stay", func() (string, bool) {
		text := command(t, ctx, c.nodes["b1"], "xdrs", "list", "-o", "json")
		return text, strings.Count(text, `"focus"`) >= 3
	})
	if n := strings.Count(records, `"focus"`); n != 3 || strings.Count(records, `"cause": "hangup"`) != 3 {
		t.Errorf("%d records:\n%s", n, records)
	}
}

// unheard checks that phones hear a tone with no gap above longest during an action, except for stalls of the machine.
func (c *cluster) unheard(phones []*baresip.Phone, frequency float64, longest time.Duration, nodes []string, happens func()) {
	c.Helper()
	var pids []int
	for _, n := range nodes {
		pids = append(pids, c.nodes[n].PID())
	}
	began := make([]time.Duration, len(phones))
	for i, p := range phones {
		pids = append(pids, p.PID())
		heard, err := p.Heard()
		must(c.T, err)
		began[i] = heard.Duration()
	}
	before, err := process.WaitsOf(pids...)
	must(c.T, err)
	happens()
	for _, p := range phones {
		must(c.T, p.Hears(c.ctx, frequency, time.Second))
	}
	after, err := process.WaitsOf(pids...)
	must(c.T, err)
	waited := after.Longest(before)
	for i, p := range phones {
		heard, err := p.Heard()
		must(c.T, err)
		if pause := tone.Pause(heard.Between(began[i], heard.Duration()), frequency); pause > longest+waited {
			c.Errorf("%s did not hear %.0f Hz for %v; threads waited for a processor for up to %v", p.Name(), frequency, pause, waited)
		}
	}
}

// The focus is drained. Its conference moves to another node without redialling, and it takes no more calls. At any node, operators see
// this, control the conference, and choose which site is used.
func TestDrainANode(t *testing.T) {
	t.Parallel()
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2"}, []string{"b1"})
	far := c.call(0, "b1")
	first := await(t, ctx, "the conference is open", func() (conference, bool) {
		list := c.open("b1")
		return append(list, conference{})[0], len(list) == 1
	})
	near := c.call(1, first.Focus.Node)
	must(t, far.Hears(ctx, tone.Caller(1), time.Second))
	command(t, ctx, c.nodes["b1"], "nodes", "drain", first.Focus.Node)
	now := await(t, ctx, "the conference has moved", func() (conference, bool) {
		list := c.open("b1")
		return append(list, conference{})[0], len(list) == 1 && list[0].Focus.Node != first.Focus.Node
	})
	command(t, ctx, c.nodes["b1"], "conferences", "unlock", first.ID) // a command that was under way follows the move
	if now.Focus.Site != "a" || now.Kind != "main" {
		t.Errorf("moved to %+v", now)
	}
	must(t, near.Hears(ctx, tone.Caller(0), time.Second))
	must(t, far.Hears(ctx, tone.Caller(1), time.Second))
	if err := phone(t, 2, baresip.Options{}).Call(ctx, operatorNumber, c.nodes[first.Focus.Node].SIP()); err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("a new call to the node that drains: %v", err)
	}
	for _, by := range []string{"a1", "b1"} {
		await(t, ctx, by+" tells that the node drains", func() (string, bool) {
			text := command(t, ctx, c.nodes[by], "nodes", "list")
			return text, strings.Contains(text, "draining")
		})
	}
	// By a node that does not host it.
	command(t, ctx, c.nodes["b1"], "conferences", "mute", "Weekly", "caller1")
	must(t, far.HearsNone(ctx, time.Second, tone.Caller(1)))

	command(t, ctx, c.nodes["b1"], "sites", "force-down", "a")
	if text := command(t, ctx, c.nodes["b1"], "sites", "list"); !strings.Contains(text, "down") {
		t.Errorf("sites:\n%s", text)
	}
	local := c.call(3, "b1")
	await(t, ctx, "a local conference", func() (string, bool) {
		list := c.open("b1")
		return fmt.Sprint(list), len(list) == 2 && (list[0].Kind == "local" || list[1].Kind == "local")
	})
	must(t, far.HearsNone(ctx, time.Second, tone.Caller(3))) // it stays where it is
	for _, p := range []*baresip.Phone{far, near, local} {
		must(t, p.Hangup(ctx))
	}
}
