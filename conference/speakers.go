package conference

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/store"
)

// Speaker is a participant whose voice is heard, or has just ended. It is no part of the
// history: there are too many.
type Speaker struct {
	Participant store.ParticipantID
	Talking     bool
	Level       float64 // dBFS of the voice of late, without what is below 200 Hz
}

// Speakers are those whose voice is heard now.
func (c *Conference) Speakers() []Speaker {
	select {
	case <-c.opened:
	default:
		return nil
	}
	if c.openErr != nil {
		return nil
	}
	var list []Speaker
	b := c.mixing()
	for _, talk := range b.mixer.Talking() {
		if s, in := b.speaker(talk); in {
			list = append(list, s)
		}
	}
	return list
}

// speaker finds whose voice it is; it may have left.
func (b *Branch) speaker(t mixer.Talk) (Speaker, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, c := range b.callers {
		if c.port == t.Port {
			return Speaker{Participant: id, Talking: t.Talking, Level: float64(t.Level)}, true
		}
	}
	for id, f := range b.far {
		if f.port == t.Port {
			return Speaker{Participant: id, Talking: t.Talking, Level: float64(t.Level)}, true
		}
	}
	return Speaker{}, false
}

// maxTalks is how many changes may wait for one who watches; see SpeakerWatch.Dropped.
const maxTalks = 64

// SpeakerWatch tells of one conference who begins and ends to speak. Close it.
type SpeakerWatch struct {
	branch  *Branch
	changes chan mixer.Talk
	dropped atomic.Uint64
	stop    func()
}

// WatchSpeakers begins a watch. The error is that of a conference that could not open.
func (c *Conference) WatchSpeakers() (*SpeakerWatch, error) {
	<-c.opened
	if c.openErr != nil {
		return nil, c.openErr
	}
	w := &SpeakerWatch{branch: c.mixing(), changes: make(chan mixer.Talk, maxTalks)}
	w.stop = w.branch.mixer.Watch(w.changes, func() { w.dropped.Add(1) })
	return w, nil
}

// Next waits for the next change. Who has left does not end to speak: the conference's
// events tell of it. The error is that of ctx.
func (w *SpeakerWatch) Next(ctx context.Context) (Speaker, error) {
	for {
		select {
		case <-ctx.Done():
			return Speaker{}, fmt.Errorf("wait for a speaker: %w", ctx.Err())
		case talk := <-w.changes:
			if s, in := w.branch.speaker(talk); in {
				return s, nil
			}
		}
	}
}

// Dropped is how many changes were lost because nobody took them in time; Speakers tells
// what is true now.
func (w *SpeakerWatch) Dropped() uint64 { return w.dropped.Load() }

// Close ends the watch.
func (w *SpeakerWatch) Close() { w.stop() }

// While calls f if a participant is in, and so before anybody is told that it has left. f must not wait, nor ask the conference.
func (c *Conference) While(in store.ParticipantID, f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roster != nil && !c.roster.Ended() && !c.finished && c.roster.Member(in) != nil {
		f()
	}
}
