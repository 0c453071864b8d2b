package browser

import (
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// A browser's call is free if its media never got through. That is no way to free calls: the node alone decides it, such a call
// gets no video, chat or captions either, and it is short. Calls that it has caused, as to a carrier, have their own stays.

// pathWatch is the call.Part that waits for the first media path.
type pathWatch struct {
	call.NopPart
	call  *call.Call
	found bool
	saved bool // a checkpoint says that there is none
}

// WatchMediaPath is for each inbound call by WebSocket.
func WatchMediaPath(c *call.Call) { c.Attach(&pathWatch{call: c}) }

// lacksPath reports whether no audio can have passed yet.
func lacksPath(c *call.Call) bool {
	w, watched := call.Find[*pathWatch](c)
	return watched && w.Waives()
}

// Waives implements call.Waiver.
func (w *pathWatch) Waives() bool {
	if media := w.call.Leg.Media(); !w.found && media != nil {
		w.found = media.HadPath()
	}
	return !w.found
}

func (w *pathWatch) Save() any {
	w.saved = w.Waives()
	if !w.saved {
		return nil
	}
	return Saved{NoMediaPath: true}
}

func (w *pathWatch) Handle(e call.Event) bool {
	c := w.call
	tick, ticks := e.(call.Tick)
	switch {
	case !ticks || !c.Answered():
	case w.Waives() && tick.Now.Sub(c.AnsweredAt()) > c.Party.Emergency.Timeout(store.MediaPathTimeout):
		c.Step("media", call.Failed, "no media path: the browser's network may block UDP and TURN")
		c.Release(store.CauseNoMediaPath)
	case w.found && w.saved:
		w.saved = false
		c.Failover.Save()
	}
	return false
}
