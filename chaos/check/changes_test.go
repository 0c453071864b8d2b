package check

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestChangesAndRevocations(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(1_800_000_000+int64(s), 0) }
	add := history.Change{Kind: history.AddsToken, Object: "t", Node: "a-1", From: at(1), To: at(1)}
	revoke := history.Change{Kind: history.RevokesToken, Object: "t", Node: "a-1", From: at(2), To: at(2)}
	failed := revoke
	failed.Failure = "timeout"
	attempt := func(node string, s int, accepted bool) history.Attempt {
		return history.Attempt{Token: "t", Node: node, At: at(s), Accepted: accepted}
	}
	newDisk := []history.Fault{{Kind: "kill", On: []string{"b-1"}, Text: "kill b-1, new disk", From: at(4), To: at(5)}}
	both, forgets := []history.Change{add, revoke}, []history.Attempt{attempt("b-1", 3, false), attempt("b-1", 6, true)}
	for name, c := range map[string]struct {
		changes  []history.Change
		exists   bool
		audited  int
		attempts []history.Attempt
		faults   []history.Fault
		want     string
	}{
		"kept":                 {changes: both, audited: 2},
		"an addition is lost":  {changes: both[:1], audited: 1, want: "add token"},
		"a removal is lost":    {changes: both, exists: true, audited: 2, want: "revoke token"},
		"a removal has failed": {changes: []history.Change{add, failed}, exists: true, audited: 1},
		"an entry is lost":     {changes: both, audited: 1, want: "1 audit entries"},
		"an entry is doubled":  {changes: both, audited: 3, want: "3 audit entries"},
		"the revoking node":    {changes: both, audited: 2, attempts: []history.Attempt{attempt("a-1", 3, true)}, want: "a-1 accepted 1 request"},
		"a node does not know": {changes: both, audited: 2, attempts: forgets[1:]},
		"a node forgets":       {changes: both, audited: 2, attempts: forgets, want: "b-1 accepted"},
		"a node has new disk":  {changes: both, audited: 2, attempts: forgets, faults: newDisk},
	} {
		database := &history.Database{Attempts: c.attempts}
		for _, change := range c.changes {
			change.Exists, change.Audited = c.exists, c.audited
			database.Changes = append(database.Changes, change)
		}
		w := newWorld(history.Run{Began: at(0), Ended: at(10), Database: database, Faults: c.faults}, Budgets{})
		broken := append(w.changes().Broken, w.revoked().Broken...)
		if c.want == "" && len(broken) > 0 || c.want != "" && (len(broken) != 1 || !strings.Contains(broken[0].What, c.want)) {
			t.Errorf("%s: %+v; want %q", name, broken, c.want)
		}
	}
}
