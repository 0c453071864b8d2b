package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// changes: the last change of each object is in force if it was acknowledged, and each acknowledged one has its audit entry.
func (w *world) changes() Verdict {
	v := Verdict{Name: Changes, Says: "Every acknowledged change of the configuration is in force, with its audit entry", Of: "changes"}
	last, tried, acknowledged := map[string]history.Change{}, map[string]int{}, map[string]int{}
	for _, c := range w.Database.Changes {
		last[c.Object], tried[c.Object] = c, tried[c.Object]+1
		if c.Failure == "" {
			acknowledged[c.Object]++
			v.Checked++
		}
	}
	for object, c := range last {
		var what string
		switch {
		case c.Failure == "" && c.Exists == c.Removes():
			what = fmt.Sprintf("%s %q was acknowledged by %s, and is not in force.", c.Kind, object, c.Node)
		case c.Audited < acknowledged[object] || c.Audited > tried[object]:
			what = fmt.Sprintf("%q has %d audit entries, after %s.", object, c.Audited, several(acknowledged[object], "acknowledged change"))
		default:
			continue
		}
		v.Broken = append(v.Broken, Violation{At: c.From, Until: c.To, Node: c.Node, What: what})
	}
	return v
}

// revoked: a node knows of a revocation once it has acknowledged it or has refused a token that it used to accept, until
// it loses its disk.
func (w *world) revoked() Verdict {
	v := Verdict{Name: Revoked, Says: "No node that knows of a revocation accepts the token", Checked: w.Database.Probes, Of: "requests"}
	knows := map[[2]string]time.Time{}
	for _, c := range w.Database.Changes {
		if c.Kind == history.RevokesToken && c.Failure == "" {
			knows[[2]string{c.Node, c.Object}] = c.To
		}
	}
	accepted := perNode{}
	for _, a := range w.Database.Attempts {
		key := [2]string{a.Node, a.Token}
		since, knew := knows[key]
		switch {
		case a.Valid:
		case !a.Accepted:
			knows[key] = a.At
		case knew && !w.lostDisk(a.Node, span{since, a.At}):
			accepted.add(a.Node, span{a.At, a.At}, 1, fmt.Sprintf("%q, which it knew as revoked at %s", a.Token, clock(since)))
		}
	}
	v.Broken = accepted.violations(func(node string, e *nodeEvents) string {
		return fmt.Sprintf("%s accepted %s with revoked tokens, the first with %s.", node, several(e.count, "request"), e.first)
	})
	return v
}

func (w *world) lostDisk(node string, s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		hit := slices.ContainsFunc(f.On, func(on string) bool { return on == node || strings.HasPrefix(node, on+"-") })
		return hit && strings.Contains(f.Text, "new disk") && f.to.After(s.from) && f.from.Before(s.to)
	})
}
