package check

import (
	"cmp"
	"maps"
	"time"
)

// Budgets are the longest durations that are not violations. Zero or missing values are taken from [Defaults].
type Budgets struct {
	// Calm is the longest allowed audio gap while nothing is broken.
	Calm time.Duration `json:"calm"`
	// After is the same for each kind of fault, from its start and from its repair. Kinds with no more than Calm excuse nothing, and
	// unlisted ones get the longest budget. The loss of half a site's nodes gets that of a cut.
	After map[string]time.Duration `json:"after"`
	// Partly is the minimum budget for one-way or partial cuts, which are harder to detect. It is the worst-case time to detect a lost
	// site.
	Partly time.Duration `json:"partly"`
	// Enter is how long after its INVITE a caller hears its room, while nothing is broken.
	Enter time.Duration `json:"enter"`
	// Unsure is the extra time for that while the database is slow or unavailable, which each node detects by query timeouts.
	Unsure time.Duration `json:"unsure"`
	// Return is how long a node that starts may take until it has its calls again.
	Return time.Duration `json:"return"`
	// Trust is the hold-down: how long after a link's repair a site may still avoid another. It doubles with each failure within ten
	// minutes, up to MostTrust.
	Trust     time.Duration `json:"trust"`
	MostTrust time.Duration `json:"mostTrust"`
	// Together is how long after a cut callers may stay apart, in a room whose policy merges them.
	Together time.Duration `json:"together"`
	// Record is how far a stay's record may differ from the caller's own times. Heartbeat is added if the call's node has died.
	Record    time.Duration `json:"record"`
	Heartbeat time.Duration `json:"heartbeat"`
	// Unnoticed is how long a caller who sends nothing may still count as present.
	Unnoticed time.Duration `json:"unnoticed"`
	// Stored is how long after the last call of a load all its usage records are in the database.
	Stored time.Duration `json:"stored"`
	// Replay is how long after a promotion or a restore the ledger may lack entries that it had before.
	Replay time.Duration `json:"replay"`
	// Lamp is how long a lamp may take to follow. Stale is how long after a fault it may still show a call that its node cannot see.
	Lamp  time.Duration `json:"lamp"`
	Stale time.Duration `json:"stale"`
	// Credit is how far an account may exceed its limit in a database outage, over all nodes, in millionths.
	Credit int64 `json:"credit"`
	// Crowd is how many may speak in a conference before only some of them are heard.
	Crowd int `json:"crowd"`
	// Lost are sites whose callers may lose their calls, because every means of failover is broken.
	Lost []string `json:"lost,omitempty"`
}

// Defaults returns the design's budgets plus a margin for measuring: 3 s for callers of a failed node, 5 s for those of two partitioned
// sites, and 200 ms for all others.
func Defaults() Budgets {
	return Budgets{
		Calm: 300 * time.Millisecond,
		After: map[string]time.Duration{
			"kill": 3 * time.Second, "power-cut": 3 * time.Second, "freeze": 3 * time.Second, "starve": 7 * time.Second,
			"cut": 5 * time.Second, "part": 5 * time.Second, "flap": 10 * time.Second, "impair": 2 * time.Second,
			"expire": 3 * time.Second, "stop": 2 * time.Second, "drain": 2 * time.Second, "upgrade": 2 * time.Second, "disk": 3 * time.Second,
			// Nobody may notice these.
			"rotate-keys": 0, "clock": 0, "database": 0, "names": 0, "forget": 0,
			"lag": 0, "promote": 0, "old primary returns": 0, "rejoin": 0, "backup": 0, "restore": 0,
		},
		Partly: 12 * time.Second, Enter: 5 * time.Second, Unsure: 3 * time.Second, Return: 30 * time.Second, Trust: 30 * time.Second, MostTrust: 4 * time.Minute, Together: 3 * time.Second,
		Record: 2 * time.Second, Heartbeat: 5 * time.Second, Unnoticed: time.Minute, Stored: 10 * time.Second,
		Replay: time.Minute, Lamp: time.Second, Stale: 12 * time.Second, Crowd: 8,
	}
}

// orDefaults fills in the unset budgets.
func (b Budgets) orDefaults() Budgets {
	d := Defaults()
	maps.Copy(d.After, b.After)
	b.After = d.After
	b.Calm, b.Partly, b.Enter, b.Return = cmp.Or(b.Calm, d.Calm), cmp.Or(b.Partly, d.Partly), cmp.Or(b.Enter, d.Enter), cmp.Or(b.Return, d.Return)
	b.Unsure = cmp.Or(b.Unsure, d.Unsure)
	b.Trust, b.MostTrust = cmp.Or(b.Trust, d.Trust), cmp.Or(b.MostTrust, d.MostTrust)
	b.Together = cmp.Or(b.Together, d.Together)
	b.Record, b.Heartbeat, b.Unnoticed = cmp.Or(b.Record, d.Record), cmp.Or(b.Heartbeat, d.Heartbeat), cmp.Or(b.Unnoticed, d.Unnoticed)
	b.Stored, b.Replay, b.Crowd = cmp.Or(b.Stored, d.Stored), cmp.Or(b.Replay, d.Replay), cmp.Or(b.Crowd, d.Crowd)
	b.Lamp, b.Stale = cmp.Or(b.Lamp, d.Lamp), cmp.Or(b.Stale, d.Stale)
	return b
}

// after returns the budget of a kind of fault. An unknown kind gets the longest.
func (b Budgets) after(kind string) time.Duration {
	if d, told := b.After[kind]; told {
		return max(d, b.Calm)
	}
	longest := b.Calm
	for _, d := range b.After {
		longest = max(longest, d)
	}
	return longest
}
