package e2e

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/node"
)

const (
	lampGoal = 200 * time.Millisecond
	// Each call rings and talks for so long, and then its phones rest.
	lampRingTime, lampTalkTime, lampRestTime = time.Second, 3 * time.Second, 2 * time.Second
	// officeAddress is shared by all phones, as behind a NAT. No rule trusts it, so the rate limits apply.
	officeAddress = "127.0.0.2"
)

// lampLoad is an office in which each phone watches the following ones.
type lampLoad struct {
	phones, lamps, callsPerSecond, seconds int

	lines    []*caller.Line
	watchers [][]*caller.Subscription // of each phone's user

	mu      sync.Mutex
	changes []lampChange
}

// lampChange is an event at a phone, which its watchers must show between the beginning of its call and the end of the rest.
type lampChange struct {
	name            string
	phone           int
	lamp            caller.Lamp
	at, from, until time.Time
}

// TestLampsUnderLoad reports how soon lamps follow. docs/contributor/measuring.md has the method.
func TestLampsUnderLoad(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	for _, names := range [][]string{{"a1"}, {"a1", "a2"}} {
		t.Run(fmt.Sprint("nodes=", len(names)), func(t *testing.T) {
			var l lampLoad
			size := cmp.Or(os.Getenv("CONCLAVE_LAMP_LOAD"), "40,20,2,5")
			_, err := fmt.Sscanf(size, "%d,%d,%d,%d", &l.phones, &l.lamps, &l.callsPerSecond, &l.seconds)
			if err != nil || min(l.lamps, l.callsPerSecond, l.seconds) < 1 || l.phones <= l.lamps || l.phones < 15*l.callsPerSecond {
				t.Fatalf("CONCLAVE_LAMP_LOAD is %q: write PHONES,LAMPS,CALLS PER SECOND,SECONDS, with more phones than lamps, "+
					"and 15 for each call a second", size)
			}
			ctx := within(t, 5*time.Minute+time.Duration(l.seconds)*time.Second)
			c := startCluster(t, ctx, names)
			l.furnish(t, ctx, c.nodes["a1"])
			l.boot(t, ctx, slices.Collect(maps.Values(c.nodes)))
			must(t, l.makeCalls(ctx))
			l.report(t)
			for name, n := range c.nodes {
				memory, err := n.Memory()
				must(t, err)
				t.Logf("%s has %d MB resident", name, memory>>20)
			}
		})
	}
}

func lampExtension(phone int) string { return fmt.Sprint(20000 + phone) }

// requirePasswords replaces the rule that trusts loopback.
func requirePasswords(t *testing.T, ctx context.Context, n *node.Node) {
	var rules []struct{ ID string }
	must(t, n.Read(ctx, &rules, "rules", "list"))
	for _, rule := range rules {
		command(t, ctx, n, "rules", "remove", rule.ID)
	}
	command(t, ctx, n, "rules", "add", "digest", "--position", "100")
}

func (l *lampLoad) furnish(t *testing.T, ctx context.Context, n *node.Node) {
	requirePasswords(t, ctx, n)
	var sheet strings.Builder
	sheet.WriteString("username,account,password,extension\n")
	for i := range l.phones {
		fmt.Fprintf(&sheet, "user%d,acme-1,%s,%s\n", i, userPassword, lampExtension(i))
	}
	file := filepath.Join(t.TempDir(), "users.csv")
	must(t, os.WriteFile(file, []byte(sheet.String()), 0o600))
	command(t, ctx, n, "users", "import", file)
}

// boot starts all phones at once. Each subscribes to all its lamps at once, as soon as it has registered.
func (l *lampLoad) boot(t *testing.T, ctx context.Context, nodes []*node.Node) {
	l.lines, l.watchers = make([]*caller.Line, l.phones), make([][]*caller.Subscription, l.phones)
	for i := range l.watchers {
		l.watchers[i] = make([]*caller.Subscription, l.lamps)
	}
	began := time.Now()
	var all errgroup.Group
	for i := range l.phones {
		all.Go(func() (err error) {
			if l.lines[i], err = registerLine(ctx, t, officeAddress, nodes[i%len(nodes)], fmt.Sprint("user", i)); err != nil {
				return err
			}
			for key := range l.lamps {
				all.Go(func() (err error) {
					watched := (i + 1 + key) % l.phones
					l.watchers[watched][key], err = l.lines[i].Subscribe(ctx, caller.DialogEvent, lampExtension(watched))
					return err
				})
			}
			return nil
		})
	}
	must(t, all.Wait())
	must(t, figure.Record(figure.Set{"subscribed": time.Since(began).Seconds()}))
	t.Logf("%d phones have registered and subscribed to %d lamps each in %.1f s", l.phones, l.lamps, time.Since(began).Seconds())
}

// makeCalls connects the two phones that have rested longest. With two nodes these are mostly at different ones.
func (l *lampLoad) makeCalls(ctx context.Context) error {
	idle := make(chan int, l.phones)
	for i := range l.phones {
		idle <- i
	}
	tick := time.NewTicker(time.Second / time.Duration(l.callsPerSecond))
	defer tick.Stop()
	calls, ctx := errgroup.WithContext(ctx)
	for range l.callsPerSecond * l.seconds {
		<-tick.C
		from, to := <-idle, <-idle
		calls.Go(func() error {
			defer func() { idle <- from; idle <- to }()
			return l.call(ctx, from, to)
		})
	}
	return calls.Wait()
}

func (l *lampLoad) call(ctx context.Context, from, to int) error {
	began := time.Now()
	var mu sync.Mutex
	var changes []lampChange
	note := func(name string, phone int, lamp caller.Lamp) {
		mu.Lock()
		defer mu.Unlock()
		changes = append(changes, lampChange{name: name, phone: phone, lamp: lamp, at: time.Now(), from: began})
	}
	parties, ctx := errgroup.WithContext(ctx)
	parties.Go(func() error {
		note("1 dials", from, caller.Blinking)
		call, err := l.lines[from].Call(ctx, lampExtension(to))
		if err != nil {
			return err
		}
		note("4 is connected", from, caller.Lit)
		time.Sleep(lampTalkTime)
		note("5 hangs up", from, caller.Dark)
		return call.HangUp(ctx)
	})
	parties.Go(func() error {
		call, err := l.lines[to].Ringing(ctx)
		if err != nil {
			return err
		}
		note("2 rings", to, caller.Blinking)
		time.Sleep(lampRingTime)
		note("3 answers", to, caller.Lit)
		if err := call.Answer(ctx); err != nil {
			return err
		}
		select {
		case <-call.Done():
			note("6 gets the BYE", to, caller.Dark)
		case <-ctx.Done():
		}
		return ctx.Err()
	})
	err := parties.Wait()
	time.Sleep(lampRestTime)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range changes {
		c.until = time.Now()
		l.changes = append(l.changes, c)
	}
	return err
}

// lampMissed is the delay of a state that a lamp has skipped, or has shown only after the rest.
const lampMissed = time.Hour

// delay is 0 for a lamp that is ahead of the phone.
func (c lampChange) delay(notifications []caller.Notification) time.Duration {
	inCall := false
	for _, n := range notifications {
		if n.At.Before(c.from) || n.At.After(c.until) {
			continue
		}
		if inCall = inCall || n.Lamp != caller.Dark; inCall && n.Lamp == c.lamp {
			return max(n.At.Sub(c.at), 0)
		}
	}
	return lampMissed
}

// report fails only if a lamp is wrong, because times depend on the machine.
func (l *lampLoad) report(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	notifications := map[*caller.Subscription][]caller.Notification{}
	for _, lamp := range slices.Concat(l.watchers...) {
		must(t, lamp.Await(ctx, caller.Dark))
		notifications[lamp] = lamp.Notifications()
		if i := slices.IndexFunc(notifications[lamp], func(n caller.Notification) bool { return n.Status != 200 }); i >= 0 {
			t.Errorf("%s: %s", lamp, notifications[lamp][i])
		}
	}
	delays := map[string][]time.Duration{}
	for _, c := range l.changes {
		for _, lamp := range l.watchers[c.phone] {
			d := c.delay(notifications[lamp])
			delays[c.name], delays["all"] = append(delays[c.name], d), append(delays["all"], d)
		}
	}
	table := fmt.Sprintf("%-16s %7s %7s %7s %7s %7s %7s  within %v\n", "the phone", "lamps", "p50 ms", "p90", "p99", "max", "missed", lampGoal)
	for _, name := range slices.Sorted(maps.Keys(delays)) {
		all := slices.Sorted(slices.Values(delays[name]))
		inTime, _ := slices.BinarySearch(all, lampGoal+1)
		shown, _ := slices.BinarySearch(all, lampMissed)
		if shown == 0 {
			t.Fatalf("no lamp has followed the event %q", name)
		}
		percentile := func(p int) float64 { return all[(shown-1)*p/100].Seconds() * 1000 }
		punctual := 100 * float64(inTime) / float64(len(all))
		if name == "all" {
			must(t, figure.Record(figure.Set{"p99": percentile(99), "punctual": punctual, "missed": float64(len(all) - shown)}))
		}
		table += fmt.Sprintf("%-16s %7d %7.1f %7.1f %7.1f %7.1f %7d  %.2f %%\n", name, len(all),
			percentile(50), percentile(90), percentile(99), percentile(100), len(all)-shown, punctual)
	}
	t.Logf("%d calls a second for %d s:\n%s", l.callsPerSecond, l.seconds, table)
}
