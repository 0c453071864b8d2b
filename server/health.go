package server

import (
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Liveness checks detect unresponsive components, which only a restart fixes. Killing a healthy node is worse than no check. So each probe
// takes microseconds, regardless of the database, the disk, other nodes and callers. Missed probes are counted instead of time, so that a
// paused process or machine does not fail.

// stuckAfter is the number of consecutive missed probes, one per reportEvery, that marks a component unresponsive.
const stuckAfter = 10

// livenessProbe monitors one component.
type livenessProbe struct {
	name string
	// progressed returns at once unless the component is deadlocked. It is false if the component has work and has done none since the
	// last probe.
	progressed func() bool

	asked  bool
	answer chan bool // capacity 1
	misses int       // consecutive
}

// poll probes the component, and reports whether it is unresponsive. One that never responds holds one goroutine.
func (v *livenessProbe) poll() (stuck bool) {
	moved := false
	select {
	case moved = <-v.answer:
		v.asked = false
	default:
		moved = !v.asked // else it still has not answered
	}
	v.misses++
	if moved {
		v.misses = 0
	}
	if !v.asked {
		v.asked = true
		go func() { v.answer <- v.progressed() }()
	}
	return v.misses >= stuckAfter
}

// livenessProbes covers the components essential for calls and audio.
func (n *Node) livenessProbes() []*livenessProbe {
	parts := []*livenessProbe{
		{name: "audio", progressed: n.audioProgress()},
		{name: "SIP", progressed: func() bool { n.sip.Stats(); return n.sip.Reads() }},
		{name: "calls", progressed: func() bool { n.calls.Calls(); return true }},
		{name: "conferences", progressed: func() bool { n.host.Load(); return true }},
	}
	if n.cluster != nil {
		parts = append(parts, &livenessProbe{name: "cluster", progressed: n.cluster.Moves})
	}
	for _, p := range parts {
		p.answer = make(chan bool, 1)
	}
	return parts
}

// audioProgress returns a probe of whether audio, if any, was ticked since the last probe.
func (n *Node) audioProgress() func() bool {
	var ticks uint64
	return func() bool {
		l := n.audio.Engine.Load()
		moved := l.Ticks != ticks || l.Tickers == 0
		ticks = l.Ticks
		return moved
	}
}

// checkHealth probes the components for /healthz and systemd's watchdog until ctx is done.
func (n *Node) checkHealth(ctx context.Context) error {
	parts := n.livenessProbes()
	for pacing.Sleep(ctx, pacing.Aligned(n.clock), reportEvery) {
		var stuck []string
		for _, p := range parts {
			if p.poll() {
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

// serveHealth responds 200 while the node is live, even if it takes no calls. Otherwise the node needs a restart, and the response names
// the unresponsive component.
func (n *Node) serveHealth(w http.ResponseWriter, _ *http.Request) {
	if stuck := n.stuck.Load(); stuck != nil && *stuck != "" {
		http.Error(w, "stuck: "+*stuck, http.StatusServiceUnavailable)
	}
}
