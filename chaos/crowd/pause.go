package crowd

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

const muteKeys = "*6"

// Mute has the caller press *6, and stay muted.
func (c *Caller) Mute() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forGood = true
	c.Press(muteKeys)
}

// Pause has the caller hold its call, or else press *6.
func (c *Caller) Pause(ctx context.Context, hold bool) error {
	c.mu.Lock()
	c.record.Pauses = append(c.record.Pauses, history.Pause{Hold: hold, From: time.Now()})
	c.holds = hold
	call := c.call
	c.mu.Unlock()
	if hold {
		return call.Hold(ctx)
	}
	c.Press(muteKeys)
	return nil
}

// Resume ends the pause.
func (c *Caller) Resume(ctx context.Context) error {
	c.mu.Lock()
	c.record.Pauses[len(c.record.Pauses)-1].To = time.Now()
	call, held := c.call, c.holds
	c.holds = false
	if held {
		c.resumed = time.Now()
	}
	c.mu.Unlock()
	if held {
		return call.Resume(ctx)
	}
	c.Press(muteKeys)
	return nil
}

// mediaTimedOut reports whether the caller has had no audio for too long. On hold it expects none. mu is held.
func (c *Caller) mediaTimedOut(now time.Time) bool {
	return !c.holds && !c.room.group && min(now.Sub(c.heard), now.Sub(c.resumed)) >= c.crowd.options.MediaTimeout
}
