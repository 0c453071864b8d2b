package sites

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// farDatabase is the short form of the scenario database-far. It does not wait for rest, because idle leases take long to return.
const farDatabase = `shows: The database is 80 ms away, and two sites each take 10 short calls a second on one account.
sites: {a: 1, b: 1}
wan: delay 40ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
load: {rate: 10, rooms: 100, stay: 3s}
lasts: 10s
expect:
  stored: 1m
  rest: 1s
`

// The test counts refusals, offline stays and records. Its timeouts are long enough for a busy machine: a node whose calls
// queue for the account's row, one round trip after another, still exceeds them.
func TestShortCallsAtAFarDatabase(t *testing.T) {
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("far-database.yaml", []byte(farDatabase))
	if err != nil {
		t.Fatal(err)
	}
	// The other verdicts judge audio and timing.
	seen := runScenario(t, s, run.Budgets(s), []string{check.Load, check.Money, check.Crashes},
		"--store-patience", "5s", "--site-timeout", "11s")
	// A caller who meets a stall of the machine may hang up before it has a seat.
	stored := slices.DeleteFunc(slices.Clone(seen.Load.Calls), func(c history.LoadCall) bool { return c.Stored.IsZero() })
	if len(seen.Load.Calls) != 200 || len(stored) < 150 {
		t.Errorf("%d calls with %d usage records, want 200 calls and records for most", len(seen.Load.Calls), len(stored))
	}
}

// runScenario runs a scenario in a lab whose nodes have flags, and reports the violations of some verdicts.
func runScenario(t *testing.T, s scenario.Scenario, b check.Budgets, verdicts []string, flags ...string) history.Run {
	t.Helper()
	lab := system.LabOptions{Scenario: s, Dir: t.ArtifactDir(), Program: node.Several(t), Log: hclog.NewNullLogger(), Flags: flags}
	ctx, cancel := context.WithTimeout(t.Context(), s.Lasts+6*time.Minute)
	defer cancel()
	seen, err := run.Run(ctx, s, run.Options{Say: t.Logf, Log: lab.Log,
		Start: func(ctx context.Context) (system.System, error) { return system.StartLab(ctx, lab) }})
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range check.All(seen, b) {
		if !slices.Contains(verdicts, v.Name) {
			continue
		}
		for _, broken := range v.Broken {
			t.Error(v.Describe(broken))
		}
	}
	return seen
}
