package check

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// fault is a fault of the history with its resolved targets.
type fault struct {
	history.Fault
	span
	everywhere bool     // it affects the whole cluster
	links      []link   // affected links
	nodes      []string // affected nodes
	budget     time.Duration
}

// link is one direction between two places.
type link struct{ from, to string }

// Kinds of faults by effect. Other kinds harm their targets in unspecified ways.
var (
	ofLinks = []string{"cut", "flap", "impair", "forget", "part"}
	// Nodes of such faults do nothing at all while they last.
	silencing = []string{"kill", "power-cut", "stop", "freeze"}
)

// arrows are the separators in a link's name.
var arrows = []string{"→", "->", " to "}

func (w *world) newFault(f history.Fault) fault {
	known := fault{Fault: f, span: span{f.From, w.until(f.To)}, budget: w.budgets.Calm}
	if tolerable(f) {
		return known
	}
	known.everywhere = len(f.On) == 0
	var ends []string
	for _, on := range f.On {
		from, to, isLink := cutArrow(on)
		_, isNode := w.siteOf[on]
		switch {
		case isLink:
			known.links = append(known.links, link{from, to})
		case slices.Contains(ofLinks, f.Kind):
			ends = append(ends, on)
		case isNode:
			known.nodes = append(known.nodes, on)
		default:
			known.nodes = append(known.nodes, w.nodes[on]...) // of a site
		}
	}
	switch len(ends) {
	case 1: // all its links
		for _, place := range append(slices.Collect(maps.Keys(w.nodes)), public) {
			known.links = append(known.links, link{ends[0], place}, link{place, ends[0]})
		}
	case 2:
		known.links = append(known.links, link{ends[0], ends[1]}, link{ends[1], ends[0]})
	}
	known.budget = w.budgetOf(known)
	return known
}

// budgetOf returns the longest allowed audio gap after a fault.
func (w *world) budgetOf(f fault) time.Duration {
	budget := w.budgets.after(f.Kind)
	if len(f.links) == 1 || strings.Contains(f.Text, ", only ") {
		budget = max(budget, w.budgets.Partly)
	}
	if w.lostSite(f) != "" {
		budget = max(budget, siteFailover)
	}
	for _, own := range w.nodes {
		gone := 0
		for _, n := range own {
			if slices.Contains(f.nodes, n) {
				gone++
			}
		}
		if slices.Contains(silencing, f.Kind) && 2*gone >= len(own) {
			budget = max(budget, w.budgets.after("cut"))
		}
	}
	return budget
}

// tolerable reports whether a link fault must go unnoticed: delay, duplication, reordering or light loss, or a fault of gossip alone,
// which never decides anything. It reads the fault's text, such as "impair a b, delay 100ms, loss 5%".
func tolerable(f history.Fault) bool {
	_, done, told := strings.Cut(f.Text, ", ")
	if done == "only gossip" {
		return true
	}
	for phrase := range strings.SplitSeq(done, ", ") {
		what, value, _ := strings.Cut(phrase, " ")
		switch what {
		case "duplicate", "reorder":
		case "delay", "jitter":
			if d, err := time.ParseDuration(value); err != nil || d > 200*time.Millisecond {
				return false
			}
		case "loss":
			if share, err := strconv.ParseFloat(strings.TrimSuffix(value, "%"), 64); err != nil || share > 5 {
				return false
			}
		default:
			return false
		}
	}
	return told && f.Kind == "impair"
}

// justGone reports whether a node went down so recently that its calls may not have failed over yet.
func (w *world) justGone(node string, t time.Time) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return slices.Contains(silencing, f.Kind) && slices.Contains(f.nodes, node) && t.After(f.from) && t.Before(f.from.Add(f.budget))
	})
}

func cutArrow(on string) (from, to string, found bool) {
	for _, arrow := range arrows {
		if from, to, found = strings.Cut(on, arrow); found {
			return strings.TrimSpace(from), strings.TrimSpace(to), true
		}
	}
	return "", "", false
}

// noticed reports whether a fault may affect calls. Otherwise it excuses nothing.
func (w *world) noticed(f fault) bool { return f.budget > w.budgets.Calm }

// between reports whether the fault affects traffic between two sites.
func (f fault) between(a, b string) bool {
	return f.everywhere || a != b && (slices.Contains(f.links, link{a, b}) || slices.Contains(f.links, link{b, a}))
}

// cutOff reports whether a fault hit the link between a caller's location and the site of its node.
func (w *world) cutOff(location, node string, s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return !f.everywhere && w.noticed(f) && f.between(location, w.siteOf[node]) && cross(f.span, s).length() > 0
	})
}

// parts reports whether the fault partitions a node from another.
func (f fault) parts(node string) bool {
	return slices.ContainsFunc(f.links, func(l link) bool { return l.from == node || l.to == node })
}

// scope is the sites and nodes involved in an event. Faults elsewhere do not excuse it.
type scope struct{ sites, nodes []string }

func (s scope) and(other scope) scope {
	return scope{slices.Concat(s.sites, other.sites), slices.Concat(s.nodes, other.nodes)}
}

func (f fault) touches(s scope) bool {
	there := func(place string) bool { return slices.Contains(s.sites, place) || slices.Contains(s.nodes, place) }
	return f.everywhere || slices.ContainsFunc(f.links, func(l link) bool { return there(l.from) && there(l.to) }) ||
		slices.ContainsFunc(f.nodes, func(n string) bool { return slices.Contains(s.nodes, n) })
}

// minFreeOutage is the shortest outage that the manual makes free although its call survives.
const minFreeOutage = 10 * time.Second

// outages returns the times in which faults may have kept the calls of a scope from being served.
func (w *world) outages(s scope) spans {
	var all []span
	for _, f := range w.faults {
		if w.noticed(f) && f.touches(s) {
			all = append(all, span{f.from, w.started(f).Add(f.budget + restart)})
		}
	}
	return newSpans(all, 0)
}

// settling is how long after a fault rooms may still move home, and calls back to their nodes.
const settling = 10 * time.Second

// excuse returns the deadline for a gap that began at a time, and the kind of fault that sets it, if any. A fault that starts or ends
// during the gap restarts its budget. So does one at any node of these sites, because that node may be receiving the calls or placing
// them.
func (w *world) excuse(began time.Time, s scope) (until time.Time, kind string) {
	until = began.Add(w.budgets.Calm)
	sites := s
	for _, site := range s.sites {
		sites.nodes = slices.Concat(sites.nodes, w.nodes[site])
	}
	for again := true; again; {
		again = false
		for _, f := range w.faults {
			moving := kind != "" && f.from.After(began)
			if !f.touches(s) && !w.takesAddress(f, s) && !(moving && f.touches(sites)) {
				continue
			}
			for _, event := range []time.Time{f.from, f.to} {
				from := later(event, began)
				if event.After(until) || began.After(f.to.Add(settling)) {
					continue
				}
				if by := from.Add(f.budget); by.After(until) {
					until, kind, again = by, f.Kind, true
				}
			}
		}
	}
	if by := began.Add(w.budgets.after("drain")); by.After(until) && w.addressMayReturn(began, sites) {
		return by, "drain"
	}
	return until, kind
}

// takesAddress reports whether a fault helps to partition a node of the scope from the majority of its site, which costs it its service
// address.
func (w *world) takesAddress(f fault, s scope) bool {
	return w.ServiceAddresses && slices.ContainsFunc(s.nodes, func(node string) bool {
		site := w.nodes[w.siteOf[node]]
		reached := slices.DeleteFunc(slices.Clone(site), func(other string) bool {
			return slices.ContainsFunc(w.faults, func(g fault) bool {
				return !g.everywhere && g.between(node, other) && cross(g.span, f.span).length() > 0
			})
		})
		return f.parts(node) && 2*len(reached) <= len(site)
	})
}

// addressMayReturn reports whether a service address may have gone back to its node, with its calls, as in a drain. It waits for a
// moment at which no call rings.
func (w *world) addressMayReturn(at time.Time, s scope) bool {
	return w.ServiceAddresses && slices.ContainsFunc(w.faults, func(f fault) bool {
		return w.noticed(f) && f.hits(s.nodes) && at.After(f.to) && at.Before(f.to.Add(restart+w.budgets.Return))
	})
}

// database is the database's name in links, as scenario.Database.
const database = "db"

// public is the location of outside callers, as scenario.Public.
const public = "public"

// withoutDatabase reports whether the database or its link was slow or unavailable, or nodes might still have assumed so.
func (w *world) withoutDatabase(s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		atDatabase := slices.ContainsFunc(f.On, func(on string) bool {
			from, to, _ := cutArrow(on)
			return on == database || from == database || to == database
		})
		hit := atDatabase || f.Kind == "database" || f.goesBack() || w.isOfAllLinks(f) || w.cutsOffPrimary(f)
		return hit && cross(span{f.from, f.to.Add(settling)}, s).length() > 0
	})
}

// isOfAllLinks reports whether a fault affects all traffic of a site, including that to the database.
func (w *world) isOfAllLinks(f fault) bool {
	return slices.Contains(ofLinks, f.Kind) && len(f.On) == 1 && w.nodes[f.On[0]] != nil && !strings.Contains(f.Text, ", only ")
}

// started returns when a fault's nodes could restart. One that has lost its disk needs the database.
func (w *world) started(f fault) time.Time {
	at := f.to
	if !strings.Contains(f.Text, "new disk") {
		return at
	}
	for again := true; again; {
		again = false
		for _, d := range w.faults {
			away := d.Kind == "database" || d.Kind != "lag" &&
				slices.ContainsFunc(f.nodes, func(n string) bool { return d.between(w.siteOf[n], w.primaryAt(at)) })
			if away && !d.from.After(at) && d.to.After(at) {
				at, again = d.to, true
			}
		}
	}
	return at
}

// wrongClocks reports whether nodes' clocks were skewed, so that recorded and observed times differ.
func (w *world) wrongClocks() bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool { return f.Kind == "clock" })
}
