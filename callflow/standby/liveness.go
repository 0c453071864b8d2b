package standby

import (
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/membership"
)

// Liveness has the last signs of life of other sites, and their takeovers. Any goroutine may use it.
type Liveness struct {
	view   *membership.View
	pinged func(site, node string, incarnation uint64) time.Time
	clock  clockwork.Clock

	mu     sync.Mutex
	heard  map[string]time.Time
	losses map[string]loss
}

type loss struct {
	at      time.Time
	standIn string
}

// NewLiveness needs to know when a node has last answered gossip.
func NewLiveness(view *membership.View, pinged func(site, node string, incarnation uint64) time.Time, clock clockwork.Clock) *Liveness {
	return &Liveness{view: view, pinged: pinged, clock: clock, heard: map[string]time.Time{}, losses: map[string]loss{}}
}

func (l *Liveness) hear(site string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard[site] = l.clock.Now()
}

func (l *Liveness) takenOver(site, by string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.losses[site] = loss{l.clock.Now(), by}
}

func (l *Liveness) lastHeard(site string) time.Time {
	l.mu.Lock()
	last := l.heard[site]
	l.mu.Unlock()
	for _, m := range l.view.Reported() {
		if m.Site != site {
			continue
		}
		if at := l.pinged(site, m.Node, m.Incarnation); at.After(last) {
			last = at
		}
	}
	return last
}

// Alive reports whether a node of a site has just polled this one.
func (l *Liveness) Alive(site string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clock.Since(l.heard[site]) < siteloss.AliveTime
}

func (l *Liveness) anySilent(least, most time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, at := range l.heard {
		if silence := l.clock.Since(at); silence > least && silence < most {
			return true
		}
	}
	return false
}

// StandIn returns the site that has taken a site over, or "" if that has been heard since.
func (l *Liveness) StandIn(site string) string {
	l.mu.Lock()
	lost, found := l.losses[site]
	l.mu.Unlock()
	if !found || lost.at.After(l.lastHeard(site)) {
		return lost.standIn
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.losses[site] == lost {
		delete(l.losses, site)
	}
	return ""
}
