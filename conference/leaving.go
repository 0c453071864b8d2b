package conference

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// leaveTime is how long callers have to follow a conference that moves. Until then they also hear one another here, so the move is
// inaudible.
const leaveTime = 4 * time.Second

// Supersede moves a room's conference to the node that now has the room, if the conference's epoch is lower than the given one.
// Callers are notified. Those who are still here after a few seconds are released, so that they rejoin there.
func (h *Host) Supersede(room store.RoomID, kind store.ConferenceKind, epoch uint64) {
	h.Move(room, kind, epoch, store.EndMoved)
}

// Move is Supersede with the end reason to store for the conference on this node.
func (h *Host) Move(room store.RoomID, kind store.ConferenceKind, epoch uint64, reason string) {
	h.mu.Lock()
	c := h.rooms[roomUse{room, kind, false}]
	h.mu.Unlock()
	if c != nil && c.row.Epoch < epoch {
		c.leave(reason)
	}
}

// GoHome merges a local conference into its room's main conference, after a partition has healed.
func (c *Conference) GoHome() {
	c.mu.Lock()
	c.homeward = true
	c.mu.Unlock()
	c.leave(store.EndMoved)
}

// StayLocal calls a merge off, because the partition is back. Otherwise its callers would be released, and lose each other.
func (c *Conference) StayLocal() {
	_ = c.command(func(*roster.Roster, time.Time) ([]roster.Event, error) {
		if c.homeward {
			c.homeward, c.leaveBy, c.why = false, time.Time{}, ""
			c.publish(nil)
		}
		return nil, nil
	})
}

// displacement is the partition that has taken callers of a local conference out of the main one.
type displacement struct {
	since   time.Time   // zero if there is none
	unheard store.Place // as in Admission
	short   bool        // it is known to have ended in time
}

func (d *displacement) add(a Admission, now time.Time) {
	if at := now.Add(-a.Displaced); a.Displaced > 0 && (d.since.IsZero() || at.Before(d.since)) {
		*d = displacement{since: at, unheard: a.Unheard, short: d.short}
	}
}

// probeLag is how long into a partition the probes may still report the repair of the one before.
const probeLag = 5 * time.Second

// isShort reports whether the partition has lasted no longer than within. healing means that it has ended, which is remembered.
func (d *displacement) isShort(now time.Time, within time.Duration, healing bool) bool {
	recent := !d.since.IsZero() && now.Sub(d.since) <= within
	d.short = d.short || recent && healing && now.Sub(d.since) > probeLag
	return recent || d.short
}

// CanReturn reports whether a partition no longer than within has displaced a caller of this local conference from the main one. healing
// means that it has ended. If it has only cut the media link, that must work again. Call it repeatedly.
func (c *Conference) CanReturn(within time.Duration, healing bool) bool {
	c.mu.Lock()
	short, d := c.displaced.isShort(c.host.config.Clock.Now(), within, healing), c.displaced
	c.mu.Unlock()
	if !short {
		return false
	}
	hub := c.host.config.Voices
	if d.unheard == (store.Place{}) || hub == nil {
		return true
	}
	line, err := hub.Link(linkName(d.unheard))
	return err == nil && line.Probe()
}

// leave notifies the callers that the conference moves.
func (c *Conference) leave(reason string) {
	_ = c.command(func(*roster.Roster, time.Time) ([]roster.Event, error) {
		if c.leaveBy.IsZero() {
			c.leaveBy, c.why = c.host.config.Clock.Now().Add(leaveTime), reason
			c.publish(nil)
		} else if reason == store.EndDrain { // the poll for newer assignments was faster
			c.why = reason
		}
		return nil, nil // participants get their new state
	})
}

// Leaving reports whether the conference is moving to another node.
func (c *Conference) Leaving() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.leaveBy.IsZero()
}

// isLate reports whether a moving conference is past its deadline.
func (c *Conference) isLate() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.leaveBy.IsZero() && !c.host.config.Clock.Now().Before(c.leaveBy)
}

// isSilent reports whether an event gets no announcement: an application controls the calls, or the participants are only following a
// move, one by one. The lock is held.
func (b *Branch) isSilent(e roster.Event) bool {
	switch e.Kind {
	case roster.Joined, roster.Left, roster.RecordingStarted, roster.RecordingStopped, roster.RecordingFailed:
	case roster.CaptionsStarted, roster.CaptionsStopped:
	default:
		if !b.policy.Announce {
			return true
		}
	}
	return b.last().leaving && (e.Kind == roster.Left && e.Cause == store.CauseMoved || e.Kind == roster.EndScheduled)
}
