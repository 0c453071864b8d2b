package gossip

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/memberlist"
	"go.uber.org/goleak"
)

// memberlist's own goroutines end within a probe's time after its shutdown.
func TestMain(m *testing.M) {
	// A probe that is under way when memberlist is shut down ends by itself, after up to 8 s.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"))
}

var (
	firstKey  = bytes.Repeat([]byte{1}, 32)
	secondKey = bytes.Repeat([]byte{2}, 32)
)

// runs makes each start of a node a newer run.
var runs atomic.Uint64

// testLog captures log output.
type testLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *testLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *testLog) has(part string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), part)
}

func (l *testLog) logger() hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{Output: l, Level: hclog.Info})
}

// host returns 127.0.0.n. Each node has its own, so that partitions can distinguish them.
func host(n byte) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 0, n}) }

// listener is a network: real sockets behind cuts, or memory.
type listener interface {
	listen(context.Context, netip.AddrPort, *log.Logger) (memberlist.NodeAwareTransport, netip.AddrPort, error)
}

// config is a node "site" + number on a host of its own, in fast pools.
func config(site string, n byte, network listener) Config {
	timing := LocalTiming()
	timing.Suspicion, timing.RejoinInterval = 10, 300*time.Millisecond // tolerates a busy machine
	bind := netip.AddrPortFrom(host(n), 0)
	return Config{Cluster: "test", Site: site, Node: fmt.Sprint(site, n), Incarnation: runs.Add(1),
		Keys:  [][]byte{firstKey},
		Local: PoolConfig{Bind: bind, Timing: timing}, Wide: PoolConfig{Bind: bind, Timing: timing},
		Logger: hclog.NewNullLogger(), Network: network.listen}
}

func start(t *testing.T, c Config) *Gossip {
	t.Helper()
	g, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := g.Close(); err != nil {
			t.Error(err)
		}
	})
	return g
}

func localSeed(g *Gossip) string { return g.self.get().Addresses.LocalGossip.String() }
func wideSeed(g *Gossip) string  { return g.self.get().Addresses.WideGossip.String() }

// find returns a node's view of a member, or the zero Member.
func find(g *Gossip, id string) Member {
	for _, m := range g.Members() {
		if m.ID() == id {
			return m
		}
	}
	return Member{}
}

// await waits until a node's members are as wanted.
func await(t *testing.T, g *Gossip, what string, want func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for changed := g.Watch(ctx); !want(); {
		select {
		case <-changed:
		case <-ctx.Done():
			t.Fatalf("%s: not so after a minute at %s: %+v", what, g.self.get().ID(), g.Members())
		}
	}
}

func awaitAlive(t *testing.T, g *Gossip, ids ...string) {
	t.Helper()
	for _, id := range ids {
		await(t, g, id+" alive", func() bool { return find(g, id).Alive })
	}
}

func awaitDead(t *testing.T, g *Gossip, id string) {
	t.Helper()
	await(t, g, id+" dead", func() bool { m := find(g, id); return m.Node != "" && !m.Alive })
}

// awaitLog polls the log for a line.
func awaitLog(t *testing.T, l *testLog, part string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !l.has(part); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			l.mu.Lock()
			defer l.mu.Unlock()
			t.Fatalf("not logged: %q; but:\n%s", part, l.text.String())
		}
	}
}
