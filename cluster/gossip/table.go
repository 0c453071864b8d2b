package gossip

import (
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/gossip/watch"
)

// Dead members are remembered for operators, and to refuse older runs of a node.
const (
	keepDead = 24 * time.Hour
	maxDead  = 1024 // per pool; then the longest dead is evicted
)

// table is one pool's view of the other nodes.
type table struct {
	changed *watch.Set
	mu      sync.Mutex
	members map[string]entry // by ID
}

type entry struct {
	Member
	at      netip.AddrPort // in this pool
	runs    [2]run         // current and previous
	vouched bool           // see Gossip.Vouch; Alive is the pool's own verdict
}

func newTable(changed *watch.Set) *table {
	return &table{changed: changed, members: map[string]entry{}}
}

// alive records a member's update, and reports whether the member is new, has restarted or was dead.
func (t *table) alive(m Member, at netip.AddrPort, now time.Time) (appeared bool) {
	t.mu.Lock()
	before, known := t.members[m.ID()]
	appeared = !known || !before.Alive || before.Incarnation != m.Incarnation
	m.Alive, m.Since = true, before.Since
	if !before.member().Alive || before.Incarnation != m.Incarnation {
		m.Since = now
	}
	t.members[m.ID()] = entry{m, at, before.runs, before.vouched}
	t.mu.Unlock()
	t.changed.Signal()
	return appeared
}

// gone marks a member as dead.
func (t *table) gone(id string, now time.Time) (m Member, known bool) {
	t.mu.Lock()
	e, known := t.members[id]
	if known {
		e.Alive = false
		if !e.member().Alive {
			e.Since = now
		}
		t.members[id] = e
		t.forgetBeyond(now)
	}
	t.mu.Unlock()
	t.changed.Signal()
	return e.Member, known
}

// forget drops a member that is not alive.
func (t *table) forget(id string) (m Member, forgotten bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e, known := t.members[id]
	if !known || e.member().Alive {
		return Member{}, false
	}
	delete(t.members, id)
	return e.Member, true
}

// forgetBeyond enforces the bounds. t.mu is held.
func (t *table) forgetBeyond(now time.Time) {
	dead, oldest := 0, ""
	for id, e := range t.members {
		switch {
		case e.member().Alive:
		case now.Sub(e.Since) > keepDead:
			delete(t.members, id)
		default:
			dead++
			if oldest == "" || e.Since.Before(t.members[oldest].Since) {
				oldest = id
			}
		}
	}
	if dead > maxDead {
		delete(t.members, oldest)
	}
}

// incarnation returns a node's newest known run, or 0.
func (t *table) incarnation(id string) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.members[id].Incarnation
}

func (t *table) list() []Member {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forgetBeyond(time.Now())
	list := make([]Member, 0, len(t.members))
	for _, e := range t.members {
		list = append(list, e.member())
	}
	return list
}

// addressOf returns a member's address in this pool, or the zero value.
func (t *table) addressOf(id string) netip.AddrPort {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.members[id].at
}

// addresses returns the addresses of this pool's live members.
func (t *table) addresses() map[netip.AddrPort]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	set := make(map[netip.AddrPort]bool, len(t.members))
	for _, e := range t.members {
		if e.Alive {
			set[e.at] = true
		}
	}
	return set
}
