package clustering

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/sites/reach"
)

// The default timing equals each component's own defaults.
func TestDefaultTiming(t *testing.T) {
	d := DefaultTiming()
	if err := d.Validate(); err != nil {
		t.Error(err)
	}
	if got := d.localGossip(); got != gossip.LocalTiming() {
		t.Errorf("gossip in the site: %+v", got)
	}
	if got := d.wideGossip(); got != gossip.WideTiming() {
		t.Errorf("gossip across sites: %+v", got)
	}
	if got, want := d.raft(), (raftgroup.Timing{Election: 500 * time.Millisecond, Gone: 200 * time.Millisecond}); got != want {
		t.Errorf("Raft: %+v", got)
	}
	if every, c := d.probes(); every != 500*time.Millisecond || c != reach.DefaultConfig() {
		t.Errorf("probes every %v: %+v", every, c)
	}
	if own, other := d.focusTimeout(true), d.focusTimeout(false); own != 1500*time.Millisecond || other != own {
		t.Errorf("a conference's node is silent for %v, or %v at another site", own, other)
	}
}

// At both limits of the allowed range, every component gets usable timeouts.
func TestTimingWithinItsBounds(t *testing.T) {
	quick, slow := Timing{minNode, minSite, minSite}, Timing{maxNode, maxSite, maxHold}
	for _, timing := range []Timing{quick, slow} {
		if err := timing.Validate(); err != nil {
			t.Error(err)
		}
		for _, g := range []gossip.Timing{timing.localGossip(), timing.wideGossip()} {
			if 2*g.ProbeTimeout >= g.ProbeInterval {
				t.Errorf("%+v: who asks others to probe hears too late: %+v", timing, g)
			}
		}
		if _, c := timing.probes(); c.Validate() != nil {
			t.Errorf("%+v: %v", timing, c.Validate())
		}
	}
	// While the times are changed, the quickest node may follow the slowest leader, which sends a
	// heartbeat after a fifth of its own time at the latest.
	if heartbeat, election := slow.raft().Election/5, quick.raft().Election; heartbeat >= election {
		t.Errorf("a heartbeat after %v, and an election after %v", heartbeat, election)
	}
}

// A silent site counts as lost within the stated timeout, and is trusted again after the hold-down.
func TestTimingOfASite(t *testing.T) {
	for _, timing := range []Timing{DefaultTiming(), {Node: time.Second, Site: 10 * time.Second, Hold: time.Minute}, {Node: time.Second, Site: 2 * time.Second, Hold: 3 * time.Second}} {
		every, config := timing.probes()
		site, now := reach.New(config), time.Unix(0, 0)
		site.Step(now, reach.Watching{Site: "b", Size: 2, Nodes: []string{"b1", "b2"}})
		until := func(want reach.Verdict, failure string) time.Duration {
			begun := now
			for site.Verdict("b") != want && now.Sub(begun) < time.Hour {
				for _, node := range []string{"b1", "b2"} {
					sent := now
					if failure != "" {
						sent = now.Add(-config.Timeout)
					}
					site.Step(now, reach.Probed{Site: "b", Node: node, Sent: sent, Failure: failure})
				}
				now = now.Add(every)
			}
			return now.Sub(begun) - every
		}
		until(reach.Up, "")
		now = now.Add(config.Timeout) // the first that fails
		if took := until(reach.Down, "silence") + config.Timeout; took > timing.Site || took < timing.Site*3/4 {
			t.Errorf("%+v: lost after %v", timing, took)
		}
		if took := until(reach.Up, ""); took < timing.Hold || took > timing.Hold+2*every {
			t.Errorf("%+v: trusted again after %v", timing, took)
		}
	}
}

func TestTimingsThatCannotWork(t *testing.T) {
	for want, change := range map[string]func(*Timing){
		"--node-timeout 100ms":         func(t *Timing) { t.Node = 100 * time.Millisecond },
		"--node-timeout 1m0s":          func(t *Timing) { t.Node = time.Minute },
		"--site-timeout 1s":            func(t *Timing) { t.Site = time.Second },
		"--site-timeout 0s":            func(t *Timing) { t.Site = 0 },
		"--site-hold-down 0s":          func(t *Timing) { t.Hold = 0 },
		"--site-timeout, which is 20s": func(t *Timing) { t.Site = 20 * time.Second },
	} {
		bad := DefaultTiming()
		change(&bad)
		if err := bad.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestATakeoverIsExpectedAsLongAsTheNodeTimeoutNeeds(t *testing.T) {
	for name, c := range map[string]struct{ nodeTimeout, leaderlessFor, age, want time.Duration }{
		"with a leader":                {minNode, 0, time.Minute, 0},
		"just cut off":                 {minNode, 3 * time.Second, time.Minute, time.Second},
		"a call from after the cut":    {minNode, 3 * time.Second, time.Second, 0},
		"a site without a quorum":      {minNode, 5 * time.Second, time.Minute, 0},
		"the longest timeout":          {maxNode, 3 * time.Second, time.Minute, 10 * time.Second},
		"no quorum, with that timeout": {maxNode, 14 * time.Second, time.Minute, 0},
	} {
		if got := (Timing{Node: c.nodeTimeout}).takeoverWithin(c.leaderlessFor, c.age); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
