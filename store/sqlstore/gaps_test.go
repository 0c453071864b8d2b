package sqlstore_test

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// SQLite has no generations, like CockroachDB. The end-to-end tests restore a dump of PostgreSQL.
func TestNewJournalsFindAGap(t *testing.T) {
	for name, c := range map[string]struct {
		age                      time.Duration // of the last watermarks
		stopped, survives, stale bool
		gaps                     int
	}{
		"all disks are lost":           {age: time.Hour, gaps: 1},
		"a node returns with its disk": {age: time.Hour, survives: true},
		"a stale disk starts first":    {age: time.Hour, stale: true, gaps: 1},
		"a current one follows it":     {age: time.Hour, stale: true, survives: true},
		"the nodes had stopped":        {age: time.Hour, stopped: true},
		"the nodes are running":        {age: -time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			s, ctx, last := sqltest.SQLite(t), t.Context(), time.Now().Add(-c.age).Truncate(time.Second)
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			watermark := func(node, disk, origin string, at time.Time) {
				j := store.JournalID{Node: node, ID: node + disk}
				_, err := s.Watermarks().Resume(ctx, j, origin, 0)
				must(err)
				must(s.Watermarks().Advance(ctx, j, 0, 1, at))
			}
			watermark("a0", "old", "known", last.Add(-time.Hour))
			for _, node := range []string{"a1", "a2"} {
				watermark(node, "old", "known", last)
				must(s.StartRun(ctx, store.NodeRun{Place: store.Place{Site: "a", Node: node}, Incarnation: 1, StartedAt: last}))
				if c.stopped {
					must(s.StopRun(ctx, node, 1, last))
				}
			}
			later := time.Now().Add(time.Hour)
			if c.stale {
				watermark("a0", "old", "known", later)
			}
			watermark("a1", "new", "", later)
			if c.survives {
				watermark("a2", "old", "known", later)
			}
			watermark("a3", "new", "", later)
			e, err := s.Watermarks().Losses(ctx)
			if err != nil || len(e.Gaps) != c.gaps || c.gaps > 0 && !e.Gaps[0].From.Equal(last) {
				t.Fatalf("%+v, %v", e.Gaps, err)
			}
			n, err := s.Watermarks().Acknowledge(ctx, later)
			must(err)
			if e, err := s.Watermarks().Losses(ctx); err != nil || len(e.Gaps) != 0 || int(n) != c.gaps {
				t.Errorf("after %d were acknowledged: %+v, %v", n, e.Gaps, err)
			}
		})
	}
}
