package check

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// fault is one of the history, with what it was done to.
type fault struct {
	history.Fault
	span
	everywhere bool     // it was done to the whole cluster
	links      []link   // that do not pass all that they should
	nodes      []string // that do not do all that they should
	budget     time.Duration
}

// link is one direction between two places.
type link struct{ from, to string }

// What kinds of faults do. Other kinds harm what they are done to, and nobody knows how.
var (
	ofLinks = []string{"cut", "flap", "impair", "forget", "part"}
	// Nodes of such faults do nothing at all while they last.
	silencing = []string{"kill", "power-cut", "stop", "freeze"}
)

// arrows are how a link may be written.
var arrows = []string{"→", "->", " to "}

func (w *world) newFault(f history.Fault) fault {
	known := fault{Fault: f, span: span{f.From, w.until(f.To)}, budget: w.budgets.Calm}
	if bearable(f) {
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

// budgetOf is how long callers may be without one another after a fault.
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

// bearable says whether a fault of a link is one that nobody may notice: packets that are
// late, doubled or out of order, and few that are lost; or gossip alone, for that never
// decides. Its text says so, as in "impair a b, delay 100ms, loss 5%".
func bearable(f history.Fault) bool {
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

// justGone says whether a node had gone a moment before, and another may not have had its calls yet.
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

// noticed says whether calls may notice it at all. Of what they may not it is no excuse.
func (w *world) noticed(f fault) bool { return f.budget > w.budgets.Calm }

// between says whether it is about what passes between two sites.
func (f fault) between(a, b string) bool {
	return f.everywhere || a != b && (slices.Contains(f.links, link{a, b}) || slices.Contains(f.links, link{b, a}))
}

// cutOff reports whether a fault hit the link between a caller's location and the site of its node.
func (w *world) cutOff(location, node string, s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return !f.everywhere && w.noticed(f) && f.between(location, w.siteOf[node]) && cross(f.span, s).length() > 0
	})
}

// parts says whether it parts a node from another.
func (f fault) parts(node string) bool {
	return slices.ContainsFunc(f.links, func(l link) bool { return l.from == node || l.to == node })
}

// scene is where something happens: what is done elsewhere is no excuse.
type scene struct{ sites, nodes []string }

func (s scene) and(other scene) scene {
	return scene{slices.Concat(s.sites, other.sites), slices.Concat(s.nodes, other.nodes)}
}

func (f fault) touches(s scene) bool {
	there := func(place string) bool { return slices.Contains(s.sites, place) || slices.Contains(s.nodes, place) }
	return f.everywhere || slices.ContainsFunc(f.links, func(l link) bool { return there(l.from) && there(l.to) }) ||
		slices.ContainsFunc(f.nodes, func(n string) bool { return slices.Contains(s.nodes, n) })
}

// settling is for how long after a fault things may still move: rooms go home, calls go back
// to their nodes.
const settling = 10 * time.Second

// excuse is by when a break that began at a time must be over, and the kind of fault by which
// it is; none when nothing was broken there. A fault that comes, or is mended, in the middle
// of a break begins its budget anew. So does one that then hits any node of these sites, for
// that may be the one that the calls are just moved to, or that decides where they go.
func (w *world) excuse(began time.Time, s scene) (until time.Time, kind string) {
	until = began.Add(w.budgets.Calm)
	sites := s
	for _, site := range s.sites {
		sites.nodes = slices.Concat(sites.nodes, w.nodes[site])
	}
	for again := true; again; {
		again = false
		for _, f := range w.faults {
			moving := kind != "" && f.from.After(began)
			if !f.touches(s) && !(moving && f.touches(sites)) {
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

// addressMayReturn reports whether a service address may have gone back to its node, with its calls, as in a drain. It waits for a
// moment at which no call rings.
func (w *world) addressMayReturn(at time.Time, s scene) bool {
	return w.ServiceAddresses && slices.ContainsFunc(w.faults, func(f fault) bool {
		return w.noticed(f) && f.hits(s.nodes) && at.After(f.to) && at.Before(f.to.Add(restart+w.budgets.Return))
	})
}

// database is what links call it, as scenario.Database.
const database = "db"

// public is the location of outside callers, as scenario.Public.
const public = "public"

// withoutDatabase says whether the database, or the way to it, was slow or away, or nodes might
// still have thought so.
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

// isOfAllLinks says whether a fault is done to all traffic of a site, and so to that with the database.
func (w *world) isOfAllLinks(f fault) bool {
	return slices.Contains(ofLinks, f.Kind) && len(f.On) == 1 && w.nodes[f.On[0]] != nil && !strings.Contains(f.Text, ", only ")
}

// started is when the nodes of a fault could start again: one that has lost its disk needs the
// database for that.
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

// wrongClocks says whether nodes' clocks were set wrong, so that records have other times than
// what was seen.
func (w *world) wrongClocks() bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool { return f.Kind == "clock" })
}
