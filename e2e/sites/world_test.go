package sites

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// A lab has to keep time, and needs a third of a processor for that. With no more labs at once than processors, it gets that also
// beside other work.
func TestMain(m *testing.M) {
	flag.Parse()
	parallel := flag.Lookup("test.parallel").Value
	if err := parallel.Set(strconv.Itoa(min(parallel.(flag.Getter).Get().(int), runtime.NumCPU()))); err != nil {
		panic(err)
	}
	testenv.SpareProcessors()
	goleak.VerifyTestMain(m)
}

const (
	number = "4989123456"
	code   = "1234567" // of a room whose home is alpha
	// steady is for how long a tone must be there or not.
	steady = 500 * time.Millisecond
	// waitTimeout is far longer than any successful operation.
	waitTimeout = 40 * time.Second
)

// world is a lab whose nodes are one cluster: alpha, the home of the room, other sites,
// and the database at a place of its own, 40 ms from one another.
type world struct {
	*testing.T
	*lab.Lab
	ctx      context.Context
	operator *lab.Operator
	db       *sql.DB
	stays    int // that were begun
	callers  int
}

// names are those of the sites, in order.
var names = []string{"alpha", "beta", "gamma"}

// newWorld makes sites with so many nodes each.
func newWorld(t *testing.T, nodes ...int) *world {
	t.Helper()
	return newWorldOf(t, node.Several(t), lab.Spec{}, nodes...)
}

// newWorldOf is newWorld with another binary and a base spec.
func newWorldOf(t *testing.T, program string, spec lab.Spec, nodes ...int) *world {
	t.Helper()
	return newWorldWith(t, program, spec, nil, nodes...)
}

// newWorldWith is newWorldOf with flags for the nodes.
func newWorldWith(t *testing.T, program string, spec lab.Spec, flags []string, nodes ...int) *world {
	t.Helper()
	return newWorldBy(t, program, spec, func(_ lab.Node, c *lab.Command) { c.Args = append(c.Args, flags...) }, nodes...)
}

// newWorldBy is newWorldOf with changes to the command of each node.
func newWorldBy(t *testing.T, program string, spec lab.Spec, change func(lab.Node, *lab.Command), nodes ...int) *world {
	t.Helper()
	tools.NeedNamespaces(t)
	testenv.Pace(t)
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute+long(0, time.Hour))
	t.Cleanup(cancel)
	spec.Database, spec.WAN, spec.Dir = "db", cmp.Or(spec.WAN, wan.Impairment{Delay: 20 * time.Millisecond}), t.ArtifactDir()
	for i, n := range nodes {
		spec.Sites = append(spec.Sites, lab.SiteSpec{Name: names[i], Nodes: n})
	}
	spec, operator := lab.Cluster(spec, program)
	usual := spec.Command
	spec.Command = func(p lab.Plan, n lab.Node) lab.Command {
		c := usual(p, n)
		if i := slices.Index(c.Args, "--max-media-load"); os.Getenv(node.DefaultsVariable) != "" {
			c.Args = slices.Delete(c.Args, i, i+2)
		}
		change(n, &c)
		return c
	}
	l, err := lab.Start(ctx, spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		judge(t, l)
	})
	w := &world{T: t, Lab: l, ctx: ctx, operator: operator}
	w.openDatabase()
	w.must(l.WaitReady(ctx), operator.Open(ctx, l, "alpha-1", number), operator.AddRoom(ctx, l, "alpha-1", "alpha", code))
	w.awaitVoters()
	return w
}

// awaitVoters waits until each site of three nodes can lose one. Its first Raft leader is the only voter for a few seconds.
func (w *world) awaitVoters() {
	w.Helper()
	for _, site := range w.Sites {
		for _, n := range site.Nodes {
			w.until(n.Name+" knows three voters", func() bool { return len(site.Nodes) < 3 || w.metrics(n.Name)["conclave_raft_voters"] >= 3 })
		}
	}
}

// maxLogLines is how many lines of a node's log a failed test prints.
const maxLogLines = 12

// judge fails the test if a node had a panic or a data race. For a failed test it prints the nodes' last errors.
func judge(t *testing.T, l *lab.Lab) {
	for _, n := range l.Nodes() {
		text, err := os.ReadFile(n.Dir + ".log")
		if err != nil {
			t.Error(err)
		}
		for _, fault := range []string{"WARNING: DATA RACE", "panic", "fatal error:"} {
			if at := bytes.Index(text, []byte(fault)); at >= 0 {
				t.Errorf("the log of %s: %.4000s", n.Name, text[at:])
			}
		}
		if !t.Failed() {
			continue
		}
		if err := os.WriteFile(filepath.Join(t.ArtifactDir(), n.Name+".log"), text, 0o644); err != nil { // kept with -artifacts
			t.Error(err)
		}
		var wrong []string
		for line := range strings.Lines(string(text)) {
			if strings.Contains(line, "[ERROR]") && !strings.Contains(line, "node.raft") || strings.Contains(line, "stop") {
				wrong = append(wrong, line)
			}
		}
		t.Logf("%s:\n%.6000s", n.Name, strings.Join(wrong[max(0, len(wrong)-maxLogLines):], ""))
	}
}

// openDatabase connects from the database's own site, bypassing all cuts.
func (w *world) openDatabase() {
	w.Helper()
	there, err := w.Callers("db")
	w.must(err)
	config, err := pgx.ParseConfig(w.Database)
	w.must(err)
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		return there.DialContext(ctx, network, address)
	}
	w.db = stdlib.OpenDB(*config)
	w.Cleanup(func() { w.db.Close() })
}

func (w *world) must(errs ...error) {
	w.Helper()
	for _, err := range errs {
		if err != nil {
			w.Fatal(err)
		}
	}
}

// long is a time that CONCLAVE_LONG_TESTS=1 makes longer, or CONCLAVE_LONG_TESTS=5m, up to
// that.
func long(short, longer time.Duration) time.Duration {
	asked := os.Getenv("CONCLAVE_LONG_TESTS")
	if asked == "" {
		return short
	}
	if most, err := time.ParseDuration(asked); err == nil {
		return max(short, min(longer, most))
	}
	return longer
}

// until polls until a condition holds.
func (w *world) until(what string, so func() bool) {
	w.Helper()
	w.untilAtMost(waitTimeout, what, so)
}

func (w *world) untilAtMost(waitTimeout time.Duration, what string, so func() bool) {
	w.Helper()
	within, cancel := context.WithTimeout(w.ctx, waitTimeout)
	defer cancel()
	for began := time.Now(); !so(); began = time.Now() {
		select {
		case <-within.Done():
			w.Fatalf("in %v it did not come about that %s", waitTimeout, what)
		case <-time.After(process.Backoff(began, 50*time.Millisecond)):
		}
	}
}

// pass waits for the duration of a fault.
func (w *world) pass(d time.Duration) {
	select {
	case <-time.After(d):
	case <-w.ctx.Done():
	}
}

// cut cuts two sites off from each other, and heal undoes it.
func (w *world) cut(a, b string) {
	w.Helper()
	w.cutOneWay(a, b, "")
	w.cutOneWay(b, a, "")
}

// cutOneWay drops what goes from one site to another, of one class or all.
func (w *world) cutOneWay(from, to, class string) {
	w.Helper()
	w.must(w.WAN().Cut(wan.Link{From: from, To: to}, class))
}

func (w *world) heal(a, b string) {
	w.Helper()
	link := wan.Link{From: a, To: b}
	w.must(w.WAN().Heal(link, ""), w.WAN().Heal(link.Reverse(), ""))
}

// process returns a node's process.
func (w *world) process(node string) *lab.Process {
	w.Helper()
	p, err := w.Node(node)
	w.must(err)
	return p
}

// nodesOf returns a site's nodes, except some.
func (w *world) nodesOf(site string, but ...string) (list []string) {
	w.Helper()
	s, err := w.Site(site)
	w.must(err)
next:
	for _, n := range s.Nodes {
		for _, b := range but {
			if b == n.Name {
				continue next
			}
		}
		list = append(list, n.Name)
	}
	return list
}

// took logs how long something has taken, and records it for scripts/benchmarks, whose tables name some of these texts.
func (w *world) took(what string, d time.Duration) {
	w.Logf("measured: %s: %v", what, d.Round(10*time.Millisecond))
	w.must(figure.Record(figure.Set{what: d.Seconds()}))
}

// do runs an operator's command through a node.
func (w *world) do(by string, args ...string) string {
	w.Helper()
	out, err := w.operator.Do(w.ctx, w.Lab, by, args...)
	if err != nil {
		w.Fatal(fmt.Errorf("%v: %w", args, err))
	}
	return out
}
