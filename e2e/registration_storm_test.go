package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/load/fleet"
	"github.com/conclave-voice/conclave/testenv/node"
)

const (
	stormCallers, stormCallsEach, stormCallsElsewhere = 6, 10, 5
	// stormIdleTime exceeds the timeout of the phones' NATs.
	stormIdleTime = 35 * time.Second
	stormTone     = 700 // Hz
)

// storm is a site with a fleet of phones, and a second site with running calls.
type storm struct {
	*cluster
	site   []*node.Node
	phones int
	fleet  *fleet.Fleet
	users  int // in use; those after the fleet's have phones that listen
}

// TestRegistrationStorm reports what registered phones cost, and how soon they are back after their site restarts. It fails only if a
// phone or a call is lost, because times depend on the machine. docs/contributor/measuring.md has the method.
func TestRegistrationStorm(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	phones, err := strconv.Atoi(cmp.Or(os.Getenv("CONCLAVE_PHONES"), "5000"))
	if err != nil || phones < 100 {
		t.Fatal("CONCLAVE_PHONES must be a number, at least 100")
	}
	ctx := within(t, 9*time.Minute)
	c := startClusterOf(t, ctx, node.Options{RTPPorts: 40}, []string{"a1", "a2", "a3"}, []string{"b1"})
	s := &storm{cluster: c, site: []*node.Node{c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]}, phones: phones, users: phones}
	s.measureIdle("without users", 5*time.Second)
	s.furnish()
	s.registerAll("the first time")
	time.Sleep(stormIdleTime - 20*time.Second)
	s.measureIdle("with phones", 20*time.Second)
	s.callPhones()
	if s.fleet.KeepAlives.Load() == 0 {
		t.Error("no keep-alive was answered")
	}

	calls := s.callElsewhere()
	killed := time.Now()
	for _, n := range s.site {
		n.Kill9()
	}
	for _, n := range s.site {
		must(t, n.StartAgain())
	}
	for _, n := range s.site {
		must(t, n.WaitReady(ctx))
	}
	t.Logf("the site is ready %.1f s after it was killed", time.Since(killed).Seconds())
	s.registerAll("after the restart")
	s.callPhones()
	s.checkElsewhere(calls, killed)
}

func (s *storm) furnish() {
	n, file := s.site[0], filepath.Join(s.TempDir(), "users.csv")
	requirePasswords(s.T, s.ctx, n)
	users := s.phones + 2*stormCallers + 2*stormCallsElsewhere
	for first := 0; first < users; first += fleet.SheetRows {
		must(s.T, os.WriteFile(file, fleet.Sheet("acme-1", first, users), 0o600))
		command(s.T, s.ctx, n, "users", "import", file)
	}
	o, imported := fleet.Options{Phones: s.phones, BehindNAT: s.phones / 3}, time.Now()
	for _, n := range s.site {
		o.Registrars = append(o.Registrars, netip.MustParseAddrPort(n.SIP()))
		hasUsers := func(age float64) bool { return age+1 < time.Since(imported).Seconds() }
		must(s.T, n.AwaitMetric(s.ctx, "conclave_copy_age_seconds", nil, hasUsers))
	}
	var err error
	s.fleet, err = fleet.Open(s.ctx, o)
	must(s.T, err)
	s.Cleanup(s.fleet.Close)
}

// total adds a metric of some nodes up.
func (s *storm) total(metric string, nodes ...*node.Node) (sum float64) {
	for _, n := range nodes {
		value, err := n.Metric(s.ctx, metric, nil)
		must(s.T, err)
		sum += value
	}
	return sum
}

func (s *storm) cpuSeconds() float64 { return s.total("process_cpu_seconds_total", s.site...) }

func (s *storm) measureIdle(what string, d time.Duration) {
	const resident = "process_resident_memory_bytes"
	before := s.cpuSeconds()
	time.Sleep(d)
	s.Logf("idle %s: the site uses %.0f ms/s of CPU, and %.0f MB a node; the other site's node has %.0f MB", what,
		(s.cpuSeconds()-before)*1000/d.Seconds(), s.total(resident, s.site...)/3e6, s.total(resident, s.nodes["b1"])/1e6)
}

func (s *storm) registerAll(when string) {
	cpu, began, f := s.cpuSeconds(), time.Now(), s.fleet
	retransmissions, failures := f.Retransmissions.Load(), f.Failures.Load()
	times, err := f.Register(s.ctx, 0)
	must(s.T, err)
	registered := time.Since(began)
	for _, n := range s.site {
		must(s.T, n.AwaitMetric(s.ctx, "conclave_registrations", nil, func(n float64) bool { return int(n) >= s.phones }))
	}
	s.Logf("%s: %d phones register in %.1f s (p50 %.1f, p99 %.1f), and each node has all after %.1f s; "+
		"%.1f s of CPU, %d retransmissions, %d failures", when, s.phones, registered.Seconds(), times.Percentile(50).Seconds(),
		times.Percentile(99).Seconds(), time.Since(began).Seconds(), s.cpuSeconds()-cpu, f.Retransmissions.Load()-retransmissions,
		f.Failures.Load()-failures)
}

// line registers the next user with a phone that sends a tone, and listens for it.
func (s *storm) line(at *node.Node) *caller.Line {
	phone, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1"), Tones: []int{stormTone}})
	must(s.T, err)
	s.Cleanup(func() { must(s.T, phone.Close()) })
	line, err := phone.Register(s.ctx, caller.Account{
		Server: netip.MustParseAddrPort(at.SIP()), User: fleet.User(s.users), Password: fleet.Password, Tone: stormTone,
	})
	must(s.T, err)
	s.users++
	return line
}

// callPhones calls phones of all kinds from each node, and listens for their echo.
func (s *storm) callPhones() {
	ctx, cancel := context.WithTimeout(s.ctx, 90*time.Second)
	defer cancel()
	var callers errgroup.Group
	for i := range stormCallers {
		line := s.line(s.site[i%len(s.site)])
		callers.Go(func() error {
			for j := range stormCallsEach {
				callee := fleet.User((i*stormCallsEach + j) * 7919 % s.phones) // a prime scatters them
				call, err := line.Call(ctx, callee)
				if err == nil {
					err = cmp.Or(call.AwaitTone(ctx, stormTone, 200*time.Millisecond), call.HangUp(ctx))
				}
				if err != nil {
					return fmt.Errorf("call %s: %w", callee, err)
				}
			}
			return nil
		})
	}
	must(s.T, callers.Wait())
	s.Logf("%d calls have had audio both ways; %d keep-alives were answered, and the NATs have dropped %d packets",
		stormCallers*stormCallsEach, s.fleet.KeepAlives.Load(), s.fleet.Blocked.Load())
}

// callElsewhere makes calls at the other site. The tones come from baresip, because the storm delays all that this process sends.
func (s *storm) callElsewhere() (calls []*caller.Call) {
	at := s.nodes["b1"]
	for range stormCallsElsewhere {
		callee := fleet.User(s.users)
		s.users++
		phone := baresip.Start(s.T, baresip.Options{
			Name: callee, Username: callee, Password: fleet.Password, Registrar: at.SIP(), Tone: stormTone, Answers: true,
		})
		must(s.T, phone.AwaitRegistered(s.ctx))
		call, err := s.line(at).Call(s.ctx, callee)
		must(s.T, err)
		must(s.T, call.AwaitTone(s.ctx, stormTone, 200*time.Millisecond))
		calls = append(calls, call)
	}
	return calls
}

func (s *storm) checkElsewhere(calls []*caller.Call, since time.Time) {
	var longest time.Duration
	heard := 1.0
	for _, call := range calls {
		if why, ended := call.Ended(); ended {
			s.Fatalf("a call at the other site has ended: %s", why)
		}
		until := time.Now()
		must(s.T, call.AwaitTone(s.ctx, stormTone, 200*time.Millisecond))
		timeline := call.Timeline()
		heard = min(heard, timeline.Share(stormTone, since, until))
		for _, pause := range timeline.Pauses {
			if pause.From.After(since) {
				longest = max(longest, pause.To.Sub(pause.From))
			}
		}
	}
	s.Logf("at the other site each caller has heard at least %.1f %% of its callee; the longest packet gap over 40 ms is %d ms",
		100*heard, longest.Milliseconds())
}
