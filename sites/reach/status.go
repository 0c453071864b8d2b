package reach

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Status explains a verdict.
type Status struct {
	Site    string
	Verdict Verdict
	Since   time.Time // of the verdict
	Mode    Mode
	Own     Verdict // from the probes alone, which Mode may override
	Why     string  // the reason, in words
	Nodes   []NodeStatus
	Size    int // nodes that could be probed
	// Alive and Known count the site's nodes according to gossip.
	Alive, Known int
	Witnesses    []Witness
	// Hold is the current hold-down time: how long the site must respond to be trusted after being Down.
	Hold time.Duration
	// Falls is the number of recent outages that lengthened Hold.
	Falls int
}

// NodeStatus holds the probe results of one node.
type NodeStatus struct {
	Node     string
	Failures int           // consecutive
	Answered time.Time     // last response; zero: never
	RTT      time.Duration // of that response
	Failure  string        // the last; empty: none yet
}

// Witness is a third site's latest verdict on the site.
type Witness struct {
	Site string
	Up   bool
	At   time.Time
}

// Verdict returns the current verdict on the site; Unknown if the site is not known.
func (m *Machine) Verdict(site string) Verdict {
	if s := m.sites[site]; s != nil {
		return s.verdict()
	}
	return Unknown
}

// Welcomes reports whether new callers may go to the site.
func (m *Machine) Welcomes(now time.Time, site string) bool {
	s := m.sites[site]
	return s == nil || s.welcomes(now, m.config)
}

// Established reports whether the site has had nodes for a moment. One whose nodes have all stopped is Unknown, and one that starts
// answers probes before it can assign rooms.
func (m *Machine) Established(now time.Time, site string) bool {
	s := m.sites[site]
	return s != nil && s.own != Unknown && now.Sub(s.met) >= m.config.Calm
}

// Own returns the verdict of the probes alone, ignoring an operator's override.
func (m *Machine) Own(site string) Verdict {
	if s := m.sites[site]; s != nil {
		return s.own
	}
	return Unknown
}

// Status explains the verdict on a site. ok is false if the site is not known.
func (m *Machine) Status(now time.Time, site string) (st Status, ok bool) {
	s := m.sites[site]
	if s == nil {
		return Status{}, false
	}
	st = Status{Site: s.name, Verdict: s.verdict(), Since: s.reportedAt, Mode: s.mode, Own: s.own,
		Why: s.why(now, m.config), Size: s.size, Alive: s.alive, Known: s.known,
		Hold: s.hold(m.config), Falls: s.falls}
	if s.reportedAt.IsZero() {
		st.Since = s.since
	}
	for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
		n := s.nodes[name]
		st.Nodes = append(st.Nodes, NodeStatus{name, n.failures, n.answered, n.rtt, n.failure})
	}
	for _, name := range slices.Sorted(maps.Keys(s.witnesses)) {
		st.Witnesses = append(st.Witnesses, Witness{name, s.witnesses[name].up, s.witnesses[name].at})
	}
	return st, true
}

// All returns the status of all sites, sorted by name.
func (m *Machine) All(now time.Time) []Status {
	var all []Status
	for _, name := range slices.Sorted(maps.Keys(m.sites)) {
		st, _ := m.Status(now, name)
		all = append(all, st)
	}
	return all
}

// why puts the verdict's reasons in words.
func (s *site) why(now time.Time, c Config) string {
	var parts []string
	if s.mode != Auto {
		parts = append(parts, fmt.Sprintf("forced %s by the operator; the probes alone say %s", s.mode, s.own))
	}
	parts = append(parts, s.whyOwn(now, c))
	if s.own == Down || s.own == Suspect || s.own == Returning {
		parts = append(parts, s.thirdPartyReports(now, c)...)
	}
	return strings.Join(parts, "; ")
}

func (s *site) whyOwn(now time.Time, c Config) string {
	switch s.own {
	case Unknown:
		if s.size == 0 {
			return "no node of it is known"
		}
		return "no probe has ended yet"
	case Up:
		return s.answering()
	case Returning:
		left := s.hold(c) - now.Sub(s.since)
		text := fmt.Sprintf("%s for %s, trusted in %s", s.answering(), round(now.Sub(s.since)), round(left))
		if s.welcomes(now, c) {
			text += "; new callers go there"
		}
		if s.falls > 0 {
			text += fmt.Sprintf(" (it must hold for %s after %s)", s.hold(c), count(s.falls, "fall"))
		}
		return text
	default:
		return s.failuresInWords(now)
	}
}

// answering describes how many of the probed nodes respond.
func (s *site) answering() string {
	answering := 0
	for _, n := range s.nodes {
		if n.failures == 0 && !n.answered.IsZero() {
			answering++
		}
	}
	return fmt.Sprintf("%d of %s answering", answering, count(len(s.nodes), "probed node"))
}

func (s *site) failuresInWords(now time.Time) string {
	if len(s.nodes) == 0 {
		return "no node of it can be probed"
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
		n := s.nodes[name]
		text := fmt.Sprintf("%s: %s in a row", name, count(n.failures, "failure"))
		if !n.answered.IsZero() {
			text += fmt.Sprintf(", last answer %s ago", round(now.Sub(n.answered)))
		}
		if n.failure != "" && n.failures > 0 {
			text += fmt.Sprintf(" (%s)", n.failure)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}

// thirdPartyReports describes the reports of gossip and other sites.
func (s *site) thirdPartyReports(now time.Time, c Config) []string {
	var parts []string
	if s.known > 0 {
		parts = append(parts, fmt.Sprintf("gossip has %d of %s alive", s.alive, count(s.known, "node")))
	}
	var reach, not []string
	for _, name := range slices.Sorted(maps.Keys(s.witnesses)) {
		w := s.witnesses[name]
		switch {
		case now.Sub(w.at) > 2*c.AskEvery:
		case w.up:
			reach = append(reach, name)
		default:
			not = append(not, name)
		}
	}
	if len(reach) > 0 {
		parts = append(parts, fmt.Sprintf("%s can reach it: the path from here is cut, the site is not down",
			strings.Join(reach, ", ")))
	}
	if len(not) > 0 {
		parts = append(parts, fmt.Sprintf("%s cannot reach it either", strings.Join(not, ", ")))
	}
	return parts
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

func round(d time.Duration) time.Duration { return d.Round(100 * time.Millisecond) }
