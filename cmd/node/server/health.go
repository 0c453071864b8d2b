package server

import (
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Whether a part of the node stands still, so that only a new start helps. A check that ends a
// healthy node is worse than none. So each part is asked only for what it does in microseconds,
// whatever the database, the disk, other nodes and callers do; and what counts is how often it was
// asked in vain, not how much time has passed: that of a stopped process or machine does not.

// stuckAfter is how often in a row a part must be asked in vain, once in each reportEvery.
const stuckAfter = 10

// vital is a part of the node.
type vital struct {
	name string
	// moves returns at once unless the part is deadlocked. It is false if the part has work and has
	// done none since it was last asked.
	moves func() bool

	asked  bool
	answer chan bool // holds one
	vain   int       // how often in a row
}

// look asks the part again, and says whether it stands still. A part that never answers keeps one
// goroutine.
func (v *vital) look() (stuck bool) {
	moved := false
	select {
	case moved = <-v.answer:
		v.asked = false
	default:
		moved = !v.asked // else it still has not answered
	}
	if v.vain++; moved {
		v.vain = 0
	}
	if !v.asked {
		v.asked = true
		go func() { v.answer <- v.moves() }()
	}
	return v.vain >= stuckAfter
}

// vitals are the parts without which callers cannot call, or not hear one another.
func (n *Node) vitals() []*vital {
	parts := []*vital{
		{name: "audio", moves: n.audioMoves()},
		{name: "SIP", moves: func() bool { n.sip.Stats(); return n.sip.Reads() }},
		{name: "calls", moves: func() bool { n.calls.Calls(); return true }},
		{name: "conferences", moves: func() bool { n.host.Load(); return true }},
	}
	if n.cluster != nil {
		parts = append(parts, &vital{name: "cluster", moves: n.cluster.Moves})
	}
	for _, p := range parts {
		p.answer = make(chan bool, 1)
	}
	return parts
}

// audioMoves says whether audio was ticked since it was last asked, if there is any.
func (n *Node) audioMoves() func() bool {
	var ticks uint64
	return func() bool {
		l := n.audio.Engine.Load()
		moved := l.Ticks != ticks || l.Tickers == 0
		ticks = l.Ticks
		return moved
	}
}

// checkHealth asks the parts, for /healthz and for systemd's watchdog, until ctx is done.
func (n *Node) checkHealth(ctx context.Context) error {
	parts := n.vitals()
	for pacing.Sleep(ctx, n.clock, reportEvery) {
		var stuck []string
		for _, p := range parts {
			if p.look() {
				stuck = append(stuck, p.name)
			}
		}
		now := strings.Join(stuck, ", ")
		if before := n.stuck.Swap(&now); now != "" && (before == nil || *before != now) {
			n.logger.Error("component unresponsive; restart the node", "part", now)
		}
		if now == "" {
			notifySystemd(n.logger, "WATCHDOG=1")
		}
	}
	return nil
}

// serveHealth is 200 while the node does its work, whether or not it takes calls: else it is to be
// started again, and the answer names the part that stands still.
func (n *Node) serveHealth(w http.ResponseWriter, _ *http.Request) {
	if stuck := n.stuck.Load(); stuck != nil && *stuck != "" {
		http.Error(w, "stuck: "+*stuck, http.StatusServiceUnavailable)
	}
}
