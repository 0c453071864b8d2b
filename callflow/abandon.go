package callflow

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A call in which the program panics ends with a BYE. All other calls go on.

// mistake is what its trace says.
const mistake = "a mistake in this program; its log has more"

// unless is deferred where something is taken that is to be given back if the rest fails, or
// panics.
func unless(done *bool, giveBack func()) {
	if !*done {
		giveBack()
	}
}

// Broken ends a call in which something has panicked. What the call knows of itself may be
// half changed: so what others are owed is done one by one, whatever becomes of the rest. The
// caller leaves the conference, the stay is settled, a BYE is sent.
func (c *call) Broken() {
	c.log().Error("the call ends because of a bug in this program")
	at := c.now()
	if c.row.Cause == "" {
		c.row.Cause = store.CauseError
	}
	c.step("panic", failed, mistake)
	if c.seat != nil {
		_ = c.contain(func() { c.seat.Leave(store.CauseError) })
		_ = c.contain(c.standUp)
	}
	c.endStay(at)
	c.phase = ended
	if c.leg.Dialog() != nil && !c.gone {
		_ = c.contain(func() { c.leg.Hangup(c.lastStatus(), string(store.CauseError)) })
	}
}

// endStay charges the caller for the time in the conference, and nothing if it did not get in.
func (c *call) endStay(at time.Time) {
	if c.stay != nil && !c.hasBeenIn() && c.room.Kept() && !c.stay.Participant.CalledOut {
		_ = c.contain(func() { c.void(store.CauseError) })
		return
	}
	_ = c.contain(func() { c.settle(at, store.CauseError) })
	if c.stay != nil { // that it ends counts for more than how the media was
		_ = c.contain(func() { c.stay.Settle(at, store.CauseError, nil) })
	}
}

// AudioFailed ends a call whose port was taken out of its mixer: the program made a mistake
// with its audio. The caller hears nothing any more, so there are no words before the BYE.
func (c *call) AudioFailed() {
	c.log().Error("the call ends because of a bug in this program, in its audio")
	if c.phase == leaving {
		c.hangUp()
		return
	}
	c.step("media", failed, mistake)
	c.leave(store.CauseError)
}
