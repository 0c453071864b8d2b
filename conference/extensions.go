package conference

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Extensions stores the timetables of extended conferences at all nodes. While a conference runs, its participants carry the timetable.
// The stored copy lets people return until the extended end after everybody has left, or has been cut off.
type Extensions interface {
	// Get returns the room's timetable until its end, and otherwise zero. It must not block.
	Get(room *store.Room) roster.Timetable
	// Set replaces the room's timetable. Zero deletes it.
	Set(room *store.Room, t roster.Timetable) error
}

// Extension returns the timetable of a room whose extended end has not come yet, or zero.
func (h *Host) Extension(room *store.Room) roster.Timetable {
	if h.config.Extensions == nil {
		return roster.Timetable{}
	}
	return h.config.Extensions.Get(room)
}

// saveExtension stores the extension after an event that has changed it. The lock is held.
func (c *Conference) saveExtension(e roster.Event) {
	t := c.roster.Timetable()
	if e.Timetable == nil || t.ExtendedTo == 0 {
		return
	}
	if t.ExtendedTo <= t.End || t.End == 0 {
		t = roster.Timetable{}
	}
	c.writeExtension(t)
}

// endWithExtension decides a command that ends the conference. No other end takes the extension along, because a moderator who only
// hangs up may want to return.
func (c *Conference) endWithExtension(k Command) decision {
	return func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		events, err := k.decide(r, now)
		if err == nil && r.Timetable().ExtendedTo != 0 {
			c.writeExtension(roster.Timetable{})
		}
		return events, err
	}
}

// writeExtension queues the write before that of the conference's end, so the room's next conference at this node finds it.
func (c *Conference) writeExtension(t roster.Timetable) {
	h := c.host
	if h.config.Extensions == nil {
		return
	}
	h.outbox.Put(outbox.Write{
		What:   "extension of conference " + string(c.row.ID),
		Urgent: true,
		Do: func(context.Context) error {
			if err := h.config.Extensions.Set(&c.room.Room, t); err != nil { // a retry would hold up the history of all conferences
				h.config.Logger.Error("saving an extension failed", "conference", c.row.ID, "room", c.room.ID, "error", err)
			}
			return nil
		},
	})
}

// restoreExtension gives a new conference the stored extension of its room, even if the room's end has been edited since.
func (c *Conference) restoreExtension(r *roster.Roster, now time.Time) []roster.Event {
	stored, t := c.host.Extension(&c.room.Room), r.Timetable()
	if t.End == 0 {
		return r.Adopt(now, stored)
	}
	t.ExtendedTo = max(t.ExtendedTo, stored.ExtendedTo)
	return r.Adopt(now, t)
}
