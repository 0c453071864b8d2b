package member

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

// A bridge has no local conference, so it needs a new home when its home site is lost. A party at the standby site opens a successor
// there, under an id that the other party can derive. That one looks for it at all sites, also if it is at the old site and that returns.

const (
	// searchDelay is how long an outage lasts before a standby site can have taken anything over.
	searchDelay = 4 * time.Second
	// searchInterval is the time between two searches, and bounds each.
	searchInterval = 500 * time.Millisecond
)

// rehoming follows a bridge to its successor.
type rehoming struct {
	searching bool
	searchAt  time.Time
}

func successorOf(room store.RoomID) store.RoomID {
	return store.RoomID(uuid.NewSHA1(uuid.NameSpaceOID, []byte("successor "+room)).String())
}

// rehome makes the member's room the successor at a site.
func (m *Member) rehome(site string) {
	room := *m.room
	room.ID, room.HomeSite = successorOf(room.ID), site
	m.SetRoom(&room, m.role)
	m.call.Step("move", "begun", "the call's bridge continues at site "+site)
}

// homeIsLost reports whether this site has taken over the bridge's home site, and the other party is not left behind there.
func (m *Member) homeIsLost() bool {
	home, adopter := m.room.HomeSite, m.call.Node.Replication.Adopter
	return adopter != nil && adopter.StandIn(home) == m.call.Node.Place.Site &&
		(m.call.Failover.MigratedFrom() == home || m.Identity.Peer().Node.Site != home)
}

func (r *rehoming) tick(m *Member, now time.Time) {
	c, adopter := m.call, m.call.Node.Replication.Adopter
	waits := func() bool {
		return (m.Joined() || m.Joining()) && m.outage.hadPeer() && m.outage.lasts() && c.Now().Sub(m.outage.since) >= searchDelay
	}
	if adopter == nil || r.searching || now.Before(r.searchAt) || !waits() {
		return
	}
	r.searching, r.searchAt = true, now.Add(searchInterval)
	room := m.room.ID
	c.Node.Tasks.Go("bridge search", func() {
		ctx, cancel := context.WithTimeout(context.Background(), searchInterval)
		defer cancel()
		site := adopter.FindRoom(ctx, successorOf(room))
		c.Do(func() {
			r.searching = false
			if site == "" || m.room.ID != room || !waits() {
				return
			}
			m.rehome(site)
			if m.Joined() {
				m.route.move(store.CauseMoved)
			} else {
				m.route.begin()
			}
		})
	})
}
