package events

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Decided emits a conference's roster events. It is conference.Config.OnEvents.
func (h *Hub) Decided(row store.Conference, decided []roster.Event) {
	for _, e := range decided {
		data := conferenceOf(row, e.Participant)
		data.Change, data.Caller, data.Role, data.Cause = string(e.Kind), e.Caller, e.Role, string(e.Cause)+string(e.Reason)
		if e.Recording != nil {
			data.RecordingID = e.Recording.ID
		}
		data.InLobby, data.BreakoutRoom, data.Language, data.Interpreter = e.InLobby, int(e.Group), e.Language, e.Interprets
		if st := e.State; e.Kind == roster.Returned {
			data.Role, data.InLobby = st.Role, st.InLobby
			data.BreakoutRoom, data.Language, data.Interpreter = int(st.Group), st.Language, st.Interprets
		}
		if t := typeOf(e); t != "" {
			h.Emit(t, About{Customer: row.CustomerID, Account: row.AccountID}, data)
		}
	}
}

func conferenceOf(row store.Conference, who store.ParticipantID) Conference {
	return Conference{ConferenceID: row.ID, RoomID: row.RoomID, RoomName: row.RoomName, CustomerID: row.CustomerID,
		AccountID: row.AccountID, ParticipantID: who}
}

// typeOf returns "" for internal events.
func typeOf(e roster.Event) store.EventType {
	switch e.Kind {
	case roster.MixedAt, roster.Restored, roster.RecordingResumed, roster.BanRestored, roster.TimetableSet, roster.ExtensionOffered:
		return ""
	case roster.Unbanned: // its participant has left
		return store.EventConferenceChanged
	case roster.Started:
		return store.EventConferenceStarted
	case roster.Ended:
		return store.EventConferenceEnded
	case roster.Joined, roster.Returned:
		return store.EventParticipantJoined
	case roster.Left:
		return store.EventParticipantLeft
	case roster.RecordingStarted:
		return store.EventRecordingStarted
	case roster.RecordingStopped, roster.RecordingFailed:
		return store.EventRecordingStopped
	}
	if e.Participant != "" {
		return store.EventParticipantChanged
	}
	return store.EventConferenceChanged
}

// The polling intervals for speakers, with and without subscribers.
const speakersEvery, idleSpeakersEvery = 40 * time.Millisecond, 250 * time.Millisecond

// WatchSpeakers emits events when participants of a node's conferences start or stop speaking, until ctx is done.
func (h *Hub) WatchSpeakers(ctx context.Context, host *conference.Host) error {
	var before map[store.ConferenceID]map[store.ParticipantID]bool
	for ctx.Err() == nil {
		wanted := h.SpeakersWanted()
		if wanted == nil {
			before = nil
			pacing.Sleep(ctx, pacing.Aligned(h.config.Clock), idleSpeakersEvery)
			continue
		}
		now := map[store.ConferenceID]map[store.ParticipantID]bool{}
		for _, c := range host.Conferences() {
			if wanted(c.Row().CustomerID) {
				now[c.ID()] = h.emitSpeakers(c, before[c.ID()])
			}
		}
		before = now
		pacing.Sleep(ctx, h.config.Clock, speakersEvery)
	}
	return nil
}

// emitSpeakers emits the changes, and returns the current speakers.
func (h *Hub) emitSpeakers(c *conference.Conference, before map[store.ParticipantID]bool) map[store.ParticipantID]bool {
	row, now := c.Row(), map[store.ParticipantID]bool{}
	for _, s := range c.Speakers() {
		now[s.Participant] = true
	}
	about := About{Customer: row.CustomerID, Account: row.AccountID}
	for who := range before {
		if !now[who] {
			c.While(who, func() { h.Emit(store.EventSpeakerStopped, about, conferenceOf(row, who)) })
		}
	}
	for who := range now {
		if !before[who] {
			c.While(who, func() { h.Emit(store.EventSpeakerStarted, about, conferenceOf(row, who)) })
		}
	}
	return now
}

// Charged emits the event of a new usage record.
func (h *Hub) Charged(x store.XDR) {
	if amount := store.TotalOf(x); amount != 0 {
		h.Emit(store.EventBalanceChanged, About{Customer: x.CustomerID, Account: x.AccountID},
			Balance{CustomerID: x.CustomerID, AccountID: x.AccountID, Amount: -amount, Currency: x.Currency, CallID: x.CallID})
	}
}
