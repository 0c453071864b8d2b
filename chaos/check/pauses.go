package check

import (
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

const (
	// pressing is how long two digits or a re-INVITE take, plus the delay of the audio before them.
	pressing = time.Second
	// mutePromptTime is the length of the mute or unmute announcement, which may mask other callers.
	mutePromptTime = 3 * time.Second
)

// pauses are the effects of a caller's mutes and holds.
type pauses struct {
	secret spans // nobody may hear it
	absent spans // nobody need hear it
	deaf   spans // it need not hear anybody
	held   spans // it may neither see nor be seen
}

// pausesOf: a pause begins at the caller's own node, whatever is broken. Its end is decided by the focus, so
// that it may take as long as any fault allows.
func (w *world) pausesOf(c *call) pauses {
	anywhere := scope{slices.Collect(maps.Keys(w.nodes)), slices.Collect(maps.Keys(w.siteOf))}
	decided := func(asked time.Time) time.Time {
		by, _ := w.excuse(asked.Add(pressing), anywhere)
		return by
	}
	var secret, held []span
	absent, deaf := w.waiting(c), w.waiting(c)
	for _, p := range c.Pauses {
		to := w.until(p.To)
		secret = append(secret, span{p.From.Add(pressing), to})
		absent = append(absent, span{p.From, decided(to)})
		if p.Hold {
			held = append(held, span{p.From.Add(pressing), to})
			deaf = append(deaf, span{p.From, decided(to)})
		} else {
			deaf = append(deaf, span{p.From, decided(p.From).Add(mutePromptTime)}, span{to, decided(to).Add(mutePromptTime)})
		}
	}
	return pauses{newSpans(secret, 0), newSpans(absent, 0), newSpans(deaf, 0), newSpans(held, 0)}
}

// waiting returns the time before the first moderator has called a room that needs one.
func (w *world) waiting(c *call) spans {
	if w.grace[c.room] == 0 {
		return nil
	}
	until := w.until(c.Ended)
	for _, m := range w.Calls {
		if m.Role == history.Moderator && w.room(m.Room) == c.room {
			until = earlier(until, m.Dialed)
		}
	}
	return newSpans([]span{{c.Dialed, until}}, 0)
}
