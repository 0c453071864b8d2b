package events

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// The polling intervals for speakers, with and without subscribers.
const speakersEvery, idleSpeakersEvery = 40 * time.Millisecond, 250 * time.Millisecond

// speaking has each conference's participants whose last speaker event was speaker.started. Its lock is taken under a conference's.
type speaking struct {
	mu sync.Mutex
	in map[store.ConferenceID][]store.ParticipantID
}

// set records whether a participant speaks, and reports whether that is a change.
func (s *speaking) set(in store.ConferenceID, who store.ParticipantID, speaks bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := s.in[in]
	i := slices.Index(list, who)
	switch {
	case speaks == (i >= 0):
		return false
	case speaks:
		s.in[in] = append(list, who)
	case len(list) == 1:
		delete(s.in, in)
	default:
		s.in[in] = slices.Delete(list, i, i+1)
	}
	return true
}

func (s *speaking) of(in store.ConferenceID) []store.ParticipantID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.in[in])
}

// forget drops the speakers of a conference that nobody watches, so that the next reader learns who speaks.
func (s *speaking) forget(in store.ConferenceID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.in, in)
}

func (s *speaking) forgetAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.in)
}

// WatchSpeakers emits events when participants of a node's conferences start or stop speaking, until ctx is done.
func (h *Hub) WatchSpeakers(ctx context.Context, host *conference.Host) error {
	for ctx.Err() == nil {
		wanted := h.SpeakersWanted()
		if wanted == nil {
			h.speaking.forgetAll()
			pacing.Sleep(ctx, pacing.Aligned(h.config.Clock), idleSpeakersEvery)
			continue
		}
		for _, c := range host.Conferences() {
			if wanted(c.Row().CustomerID) {
				h.pollSpeakers(c)
			} else {
				h.speaking.forget(c.ID())
			}
		}
		pacing.Sleep(ctx, h.config.Clock, speakersEvery)
	}
	return nil
}

// pollSpeakers emits the changes of a conference's speakers since the last poll.
func (h *Hub) pollSpeakers(c *conference.Conference) {
	row, before := c.Row(), h.speaking.of(c.ID())
	var now []store.ParticipantID
	for _, s := range c.Speakers() {
		now = append(now, s.Participant)
	}
	for _, who := range before {
		if !slices.Contains(now, who) {
			c.While(who, func() { h.setSpeaking(row, who, false) })
		}
	}
	for _, who := range now {
		if !slices.Contains(before, who) {
			c.While(who, func() { h.setSpeaking(row, who, true) })
		}
	}
}

// stopSpeakers emits speaker.stopped for the speakers whom a roster event removes. A poll would notice that only after participant.left.
func (h *Hub) stopSpeakers(row store.Conference, e roster.Event) {
	switch e.Kind {
	case roster.Left:
		h.setSpeaking(row, e.Participant, false)
	case roster.Ended:
		for _, who := range h.speaking.of(row.ID) {
			h.setSpeaking(row, who, false)
		}
	}
}

// setSpeaking emits an event if the participant's state changes. The conference's lock is held, which orders the events.
func (h *Hub) setSpeaking(row store.Conference, who store.ParticipantID, speaks bool) {
	if !h.speaking.set(row.ID, who, speaks) {
		return
	}
	t := store.EventSpeakerStopped
	if speaks {
		t = store.EventSpeakerStarted
	}
	h.Emit(t, About{Customer: row.CustomerID, Account: row.AccountID}, conferenceOf(row, who))
}
