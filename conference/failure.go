package conference

import (
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// contain runs f, so that a panic ends only this conference.
func (c *Conference) contain(f func()) error {
	return contain.Do("conference", c.host.config.Logger, func() error { f(); return nil })
}

// fail ends a conference after a panic: normally, with an entry in the history, or without one if that panics too.
func (c *Conference) fail() {
	if c.failed.Swap(true) {
		c.abandon()
		return
	}
	c.host.config.Logger.Error("conference ended after a panic; this is a bug in Conclave", "conference", c.row.ID, "room", c.room.ID)
	c.releaseAll(store.CauseError, string(store.CauseError))
}

// abandon releases all callers, bypassing the roster.
func (c *Conference) abandon() {
	c.releaseSeats(c.clear())
}

// clear removes all participants from the mixer.
func (c *Conference) clear() (gone []*Seat) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.seats {
		if s.state != seatReserved {
			_ = c.contain(func() { s.leave(store.CauseError) })
			gone = append(gone, s)
		}
	}
	return gone
}
