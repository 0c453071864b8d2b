package gossip

import (
	"bytes"
	"time"
)

// Description is a member's metadata for another site, without the load, so it seldom changes.
type Description []byte

// Describe returns the member's Description.
func (m Member) Describe() Description {
	m.Load, m.Raft = Load{}, nil
	return metadata{m}.encode()
}

// Member decodes the description.
func (d Description) Member() (Member, error) {
	m, err := decode(d)
	return m.Member, err
}

// Vouch names the nodes of other sites that are known by other means to run, by ID. Until the next call they count as alive, even if
// the wide pool has lost them. It never makes a node dead, and never brings back a run that has left or was replaced.
func (g *Gossip) Vouch(running map[string]Member) {
	if g.wide.members.vouch(running, time.Now()) {
		g.changed.Signal()
	}
}

func (t *table) vouch(running map[string]Member, now time.Time) (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id := range running {
		if _, known := t.members[id]; !known {
			t.members[id] = entry{}
		}
	}
	for id, e := range t.members {
		before := e.member()
		m, runs := running[id]
		e.vouched = runs && (m.Incarnation > e.Incarnation || m.Incarnation == e.Incarnation && !e.Left)
		if e.vouched && !e.Alive {
			changed = changed || !bytes.Equal(m.Describe(), e.Describe())
			m.Alive, m.Load, m.Since = false, e.Load, e.Since
			e.Member = m
		}
		if e.member().Alive != before.Alive || e.Incarnation != before.Incarnation {
			e.Since, changed = now, true
		}
		t.members[id] = e
	}
	return changed
}

// member is the entry as the node's other parts see it.
func (e entry) member() Member {
	m := e.Member
	if e.vouched && !m.Alive && !m.Left {
		m.Alive, m.Vouched = true, true
	}
	return m
}
