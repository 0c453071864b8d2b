package reach

import (
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// site is the machine's state for one other site.
type site struct {
	name string
	own  Verdict // by the probes
	// since is when own last changed.
	since time.Time
	met   time.Time // when own last ceased to be Unknown
	mode  Mode
	// reported is the last externally visible verdict.
	reported   Verdict
	reportedAt time.Time

	nodes map[string]*node // the probed nodes
	size  int              // the number of nodes that could be probed

	falls   int       // times that trust was lost soon after it was gained
	relapse int       // how often it has fallen silent while it was Returning
	trusted time.Time // when own last became Up after Down; zero: never

	alive, known int // by gossip
	witnesses    map[string]witness
	askAt        time.Time
}

// node holds the probe results of one node.
type node struct {
	failures int // in a row
	// late means that the last result was a failure that did not count.
	late bool
	// gone means that it was already silent when another node of the site responded, so its silence is no evidence about the site.
	gone     bool
	answered time.Time // last response; zero: never
	sent     time.Time // when the last answered probe was sent
	rtt      time.Duration
	failure  string // the last
}

// witness is a third site's report.
type witness struct {
	up bool
	at time.Time
}

// take notes an event.
func (s *site) take(now time.Time, e Event, c Config) {
	switch e := e.(type) {
	case Watching:
		s.watch(e)
	case Probed:
		if n := s.nodes[e.Node]; n != nil {
			n.take(now, e, c)
			s.markGone(c)
		}
	case Gossip:
		s.alive, s.known = e.Alive, e.Known
	case Testimony:
		maps.DeleteFunc(s.witnesses, func(_ string, w witness) bool { return now.Sub(w.at) > c.ForgetAfter })
		s.witnesses[e.Witness] = witness{e.Up, now}
	case Forced:
		s.mode = e.Mode
	}
}

func (s *site) watch(e Watching) {
	s.size = e.Size
	maps.DeleteFunc(s.nodes, func(name string, _ *node) bool { return !slices.Contains(e.Nodes, name) })
	for _, name := range e.Nodes {
		if s.nodes[name] == nil {
			s.nodes[name] = &node{}
		}
	}
}

// take records a result. It ignores the failure of a probe that was sent before an answered one.
func (n *node) take(now time.Time, e Probed, c Config) {
	switch {
	case e.Failure == "":
		if !e.Sent.Before(n.sent) {
			*n = node{answered: now, sent: e.Sent, rtt: e.RTT, failure: n.failure}
		}
	case e.Sent.Before(n.sent):
	case now.Sub(e.Sent) > c.Timeout+c.Slack && !n.late:
		n.late = true // this node stalled; a second time in a row counts
	default:
		n.failures++
		n.failure = e.Failure
	}
}

// step moves the verdict as far as it goes.
func (s *site) step(now time.Time, c Config) {
	switch s.own {
	case Unknown:
		if s.dead(now, c) {
			s.move(now, Down)
		} else if s.answers() {
			s.move(now, Up)
		}
	case Up:
		if s.failing(c.Doubts, 2*c.Doubts) {
			s.move(now, Suspect)
			s.step(now, c) // the same event may also reach Failures
		}
	case Suspect:
		switch {
		case s.dead(now, c):
			s.fall(now, c)
		case s.failing(c.Doubts, 2*c.Doubts):
			s.since = now
		case now.Sub(s.since) >= c.Calm && s.answers():
			s.move(now, Up)
		}
	case Down:
		if s.answers() {
			s.move(now, Returning)
		}
	case Returning:
		switch {
		case s.failing(c.Doubts, 2*c.Doubts):
			s.move(now, Down)
			s.relapse++
		case now.Sub(s.since) >= s.hold(c) && s.answers():
			s.move(now, Up)
			s.trusted, s.relapse = now, 0
		}
	}
}

func (s *site) move(now time.Time, to Verdict) {
	if s.own == Unknown {
		s.met = now
	}
	s.own, s.since = to, now
}

// fall moves a trusted site to Down.
func (s *site) fall(now time.Time, c Config) {
	if !s.trusted.IsZero() && now.Sub(s.trusted) < c.ForgetAfter {
		s.falls++
	} else {
		s.falls = 0
	}
	s.move(now, Down)
}

// hold is how long the site must answer to be trusted.
func (s *site) hold(c Config) time.Duration { return pacing.Backoff(c.Hold, c.MaxHold, s.falls+1) }

// calm is how long the site must answer before new callers go there. On a link that flaps they
// would be moved away again at once.
func (s *site) calm(c Config) time.Duration { return pacing.Backoff(c.Calm, s.hold(c), s.relapse+1) }

// welcomes reports whether new callers go to the site.
func (s *site) welcomes(now time.Time, c Config) bool {
	v := s.verdict()
	return v.Usable() || v == Unknown || v == Returning && s.answers() && now.Sub(s.since) >= s.calm(c)
}

// verdict returns the externally visible verdict.
func (s *site) verdict() Verdict {
	switch s.mode {
	case ForceUp:
		return Up
	case ForceDown:
		return Down
	default:
		return s.own
	}
}

// answers reports whether the last probe of any node was answered.
func (s *site) answers() bool {
	for _, n := range s.nodes {
		if n.failures == 0 && !n.answered.IsZero() {
			return true
		}
	}
	return false
}

// markGone marks the nodes that are silent while another answers.
func (s *site) markGone(c Config) {
	if !s.answers() {
		return
	}
	for _, n := range s.nodes {
		n.gone = n.failures >= c.Failures
	}
}

// evidence returns the nodes whose silence counts: those that are not gone, or all if none is left.
func (s *site) evidence() []*node {
	var there, all []*node
	for _, n := range s.nodes {
		all = append(all, n)
		if !n.gone {
			there = append(there, n)
		}
	}
	if len(there) > 0 {
		return there
	}
	return all
}

// failing reports whether the consecutive failures reach each for every node, and all in total.
func (s *site) failing(each, all int) bool {
	sum := 0
	for _, n := range s.evidence() {
		if n.failures < each {
			return false
		}
		sum += n.failures
	}
	return sum >= all && sum > 0
}

// dead reports whether the site is certainly down; see the package documentation.
func (s *site) dead(now time.Time, c Config) bool {
	nodes, silent := s.evidence(), 0
	for _, n := range nodes {
		if n.failures >= c.Failures {
			silent++
		}
	}
	gone := len(s.nodes) - len(nodes)
	if silent == 0 || silent < min(2, s.size-gone) {
		return false
	}
	all := 2 * c.Failures
	if s.confirmed(now, c) {
		all = c.Failures
	}
	return s.failing(c.Doubts, all)
}

// confirmed reports whether gossip or a third site sees the site as down, and none sees it as up.
func (s *site) confirmed(now time.Time, c Config) bool {
	confirmed := s.known > 0 && s.alive == 0
	for _, w := range s.witnesses {
		if now.Sub(w.at) > 2*c.AskEvery {
			continue
		}
		if w.up {
			return false
		}
		confirmed = true
	}
	return confirmed
}

// doubtful reports whether others' reports on the site are needed.
func (s *site) doubtful() bool {
	for _, n := range s.nodes {
		if n.failures > 0 {
			return s.own != Up
		}
	}
	return false
}

// due returns when time alone next changes the state, or zero for never.
func (s *site) due(now time.Time, c Config) time.Time {
	var due time.Time
	switch s.own {
	case Suspect:
		due = s.since.Add(c.Calm)
	case Returning:
		due = s.since.Add(s.hold(c))
	}
	if !due.After(now) {
		due = time.Time{} // it waits for an answer, not for the time
	}
	if s.doubtful() {
		due = earliest(due, s.askAt)
	}
	return due
}
