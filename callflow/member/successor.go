package member

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// A focus that is cut off from its site cannot learn that other nodes have replaced its conferences. Callers of the same site lose that
// focus, but those of other sites still reach it. Their nodes must look for the new conferences, or the callers would stay behind.

// successorTimeout bounds the query for a node's conferences.
const successorTimeout = time.Second

func (m *monitor) isAtOtherSite() bool { return m.node.Site != m.service.node.Place.Site }

// withSample makes each poll of another site's node name a caller, because only a report tells whether that node has a leader.
func (m *monitor) withSample(callers []store.ParticipantID) []store.ParticipantID {
	if len(callers) > 0 || !m.isAtOtherSite() {
		return callers
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for l := range m.legs {
		return []store.ParticipantID{l.participant}
	}
	return nil
}

// seekSuccessors starts followSuccessors if the node reports that it has no leader, unless that runs already.
func (m *monitor) seekSuccessors(reports map[store.ParticipantID]mediastats.Report) {
	for _, r := range reports {
		if r.Leaderless && m.isAtOtherSite() && m.seeking.CompareAndSwap(false, true) {
			m.service.node.Tasks.Go("focus monitor", func() {
				defer m.seeking.Store(false)
				m.followSuccessors()
			})
		}
		return
	}
}

// followSuccessors ends the seats whose rooms have a later conference at the node's site. Their callers then join that one. The others
// stay, because a caller whose call cannot fail over may still be with them.
func (m *monitor) followSuccessors() {
	latest := m.epochsAtSite()
	m.mu.Lock()
	legs := slices.Collect(maps.Keys(m.legs))
	m.mu.Unlock()
	for _, l := range legs {
		if latest[l.room] > l.epoch && l.release(store.CauseLost) {
			m.service.node.Logger.Info("a conference has moved away from a node that is cut off from its site",
				"node", m.node.Node, "at", m.node.Site, "participant", l.participant)
		}
	}
}

// epochsAtSite returns the epochs of the main conferences at the other nodes of the node's site.
func (m *monitor) epochsAtSite() map[store.RoomID]uint64 {
	ctx, cancel := context.WithTimeout(m.ctx, successorTimeout)
	defer cancel()
	foci := m.service.config.Focus
	others := slices.DeleteFunc(foci.Nodes(), func(node store.Place) bool { return node.Site != m.node.Site || node == m.node })
	answers := fanout.All(others, func(node store.Place) []conference.Running { return foci.Running(ctx, node, conference.Query{}) })
	epochs := map[store.RoomID]uint64{}
	for _, c := range slices.Concat(answers...) {
		if c.Row.Kind == store.KindMain {
			epochs[c.Row.RoomID] = max(epochs[c.Row.RoomID], c.Row.Epoch)
		}
	}
	return epochs
}
