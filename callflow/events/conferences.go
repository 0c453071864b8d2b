package events

import (
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Decided emits a conference's roster events. It is conference.Config.OnEvents.
func (h *Hub) Decided(row store.Conference, decided []roster.Event) {
	if h == nil {
		return
	}
	for _, e := range decided {
		h.stopSpeakers(row, e)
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

// Charged emits the event of a new usage record.
func (h *Hub) Charged(x store.XDR) {
	if amount := store.TotalOf(x); amount != 0 {
		h.Emit(store.EventBalanceChanged, About{Customer: x.CustomerID, Account: x.AccountID},
			Balance{CustomerID: x.CustomerID, AccountID: x.AccountID, Amount: -amount, Currency: x.Currency, CallID: x.CallID})
	}
}
