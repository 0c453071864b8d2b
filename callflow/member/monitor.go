package member

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// pollInterval is how often a focus is polled for a sign of life.
	pollInterval = 250 * time.Millisecond
	// reportInterval is how often a poll asks about each call.
	reportInterval = 5 * time.Second
	// maxReports calls are named in one poll. The others follow in later ones.
	maxReports = 256
	// maxMissing consecutive polls may find a call unknown, while its BYE is in flight. After that the focus has restarted.
	maxMissing = 4
	// maxLag is how long the focus's roster updates may fail to arrive. A mute would not take effect here, and newcomers would
	// not be heard.
	maxLag = 3 * time.Second
)

// monitors has one monitor for each node that hosts callers of this one.
type monitors struct {
	service *Service

	mu    sync.Mutex
	nodes map[store.Place]*monitor
}

// monitor polls one node, with one goroutine, while there are legs to it.
type monitor struct {
	service *Service
	node    store.Place
	ctx     context.Context
	stop    context.CancelFunc
	seeking atomic.Bool // see seekSuccessors

	mu       sync.Mutex
	legs     map[*focusLeg]time.Time // when each was last reported on
	answered time.Time
	failing  bool // no answer since then
}

func (all *monitors) add(l *focusLeg) {
	all.mu.Lock()
	defer all.mu.Unlock()
	m, node := all.nodes[l.node], all.service.node
	if m == nil {
		m = &monitor{service: all.service, node: l.node, legs: map[*focusLeg]time.Time{}, answered: node.Clock.Now()}
		m.ctx, m.stop = context.WithCancel(context.Background())
		all.nodes[l.node] = m
		node.Tasks.Go("focus monitor", m.run)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, known := m.legs[l]; !known {
		m.legs[l], l.health.monitor = time.Time{}, m
	}
}

func (all *monitors) remove(l *focusLeg) {
	all.mu.Lock()
	defer all.mu.Unlock()
	m := all.nodes[l.node]
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.legs, l)
	if len(m.legs) == 0 {
		delete(all.nodes, l.node)
		m.stop()
	}
}

// silence returns how long the node has not answered, or 0 if it answered the last poll.
func (m *monitor) silence() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.failing {
		return 0
	}
	return m.service.node.Clock.Since(m.answered)
}

func (m *monitor) run() {
	node := m.service.node
	for range pacing.Every(m.ctx, node.Clock, pollInterval) {
		if contain.Do("focus monitor", node.Logger, func() error { m.poll(); return nil }) != nil {
			m.mu.Lock()
			m.failing = true
			m.mu.Unlock()
		}
	}
}

func (m *monitor) poll() {
	due := m.due()
	ctx, cancel := context.WithTimeout(m.ctx, focus.ReportTimeout)
	defer cancel()
	reports, err := m.service.config.Foci.Media(ctx, m.node, m.withSample(participantsOf(due)))
	if m.ctx.Err() != nil {
		return // the RPC was cancelled here, which says nothing about the node
	}
	now := m.service.node.Clock.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failing = err != nil
	if m.failing {
		m.service.node.Logger.Debug("polling the focus failed", "node", m.node.Node, "at", m.node.Site, "error", err)
		return
	}
	m.answered = now
	m.seekSuccessors(reports)
	for _, l := range due {
		r, known := reports[l.participant]
		if !known {
			if l.report.missed() >= maxMissing {
				l.release(store.CauseLost)
			}
			continue
		}
		l.report.set(r)
		l.health.lagging.Store(r.Untold > maxLag)
		if _, watched := m.legs[l]; watched && r.Untold == 0 { // otherwise the next poll asks again
			m.legs[l] = now
		}
	}
}

func (m *monitor) due() (legs []*focusLeg) {
	now := m.service.node.Clock.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	for l, reported := range m.legs {
		if len(legs) < maxReports && now.Sub(reported) >= reportInterval {
			legs = append(legs, l)
		}
	}
	return legs
}

func participantsOf(legs []*focusLeg) []store.ParticipantID {
	ids := make([]store.ParticipantID, len(legs))
	for i, l := range legs {
		ids[i] = l.participant
	}
	return ids
}
