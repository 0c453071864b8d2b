package sites

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// failover is the short form of the scenario database-site-lost. No node dies in it, because calls whose BYE reached
// nobody take a minute to end.
const failover = `shows: A lagging replica is promoted, the old primary returns, and a backup from before all that is restored.
sites: {a: 1, b: 1}
database: {primary: a, replica: b}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
  blue:
    home: b
    callers: 1 speaker at b
    stay: 3s to 4s
    record: true
load: {rate: 1, rooms: 2, stay: 10s}
payments: every 1s
lasts: 27s
faults:
  - at 0s: backup
  - at 2s for 8s: lag
  - at 9s: promote
  - at 11s: old primary returns
  - at 24s: restore
expect:
  stored: 1m
`

// dataVerdicts judge neither audio nor speed.
var dataVerdicts = []string{check.Records, check.Money, check.Ledger, check.Replay, check.Alarm, check.Changes, check.Revoked,
	check.Fencing, check.Recordings, check.Leftover, check.Crashes}

func TestTheDatabaseGoesBackInTime(t *testing.T) {
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("failover.yaml", []byte(failover))
	if err != nil {
		t.Fatal(err)
	}
	budgets := run.Budgets(s)
	budgets.Record = 5 * time.Second // a busy machine lets callers in late
	seen := runScenario(t, s, budgets, dataVerdicts, "--store-patience", "2s", "--site-timeout", "11s")
	for _, c := range seen.Calls {
		killed := slices.ContainsFunc(s.Faults, func(f scenario.Step) bool { return f.Kind == scenario.Kill && f.On[0] == c.Site })
		if !killed && !c.Joined.IsZero() && c.End != "hung up" {
			t.Errorf("call %d at %s ended: %s %s", c.ID, c.Node, c.End, c.Reason)
		}
	}
}
