package conference

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/store"
)

// Speaker is an active speaker, or one who has just stopped. Speaker changes are too frequent to be stored in the history.
type Speaker struct {
	Participant store.ParticipantID `json:"Participant"`
	Talking     bool                `json:"Talking"`
	Level       float64             `json:"Level"` // recent speech level in dBFS, above 200 Hz
}

// Speakers returns the active speakers.
func (c *Conference) Speakers() []Speaker {
	if !c.isOpen() {
		return nil
	}
	c.requestAudio()
	var list []Speaker
	b := c.mixing()
	for _, talk := range b.mixer.Talking() {
		if s, in := b.speaker(talk); in {
			list = append(list, s)
		}
	}
	return list
}

// requestAudio has a node that forwards both parties of a bridge mix them from now on, so that their audio reaches this focus.
func (c *Conference) requestAudio() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.watched && c.policy.TwoParty {
		c.watched = true
		c.publish(nil)
	}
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
	for id, f := range b.remoteSpeakers {
		if f.port == t.Port {
			return Speaker{Participant: id, Talking: t.Talking, Level: float64(t.Level)}, true
		}
	}
	return Speaker{}, false
}

// maxTalks is how many changes may wait for one who watches; see SpeakerWatch.Dropped.
const maxTalks = 64

// SpeakerWatch reports when participants of a conference start and stop speaking. It must be closed.
type SpeakerWatch struct {
	branch  *Branch
	changes chan mixer.Talk
	dropped atomic.Uint64
	stop    func()
}

// WatchSpeakers starts a watch. It returns an error if the conference failed to open.
func (c *Conference) WatchSpeakers() (*SpeakerWatch, error) {
	<-c.opened
	if c.openErr != nil {
		return nil, c.openErr
	}
	c.requestAudio()
	w := &SpeakerWatch{branch: c.mixing(), changes: make(chan mixer.Talk, maxTalks)}
	w.stop = w.branch.mixer.Watch(w.changes, func() { w.dropped.Add(1) })
	return w, nil
}

// Next waits for the next change. There is none for a speaker who leaves; the conference's events report that. It returns an
// error when ctx is done.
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

// Dropped returns the number of changes that were lost because they were not read in time. Conference.Speakers returns the
// current state.
func (w *SpeakerWatch) Dropped() uint64 { return w.dropped.Load() }

// Close ends the watch.
func (w *SpeakerWatch) Close() { w.stop() }

// While calls f if the participant is in the conference, and so before its departure is reported to anybody. f must not block or
// call the conference.
func (c *Conference) While(in store.ParticipantID, f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roster != nil && !c.roster.Ended() && !c.finished && c.roster.Member(in) != nil {
		f()
	}
}
