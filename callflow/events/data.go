package events

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Kind describes an event type for the AsyncAPI document.
type Kind struct {
	Type    store.EventType
	Meaning string
	Data    any // the zero value of its data
}

// Kinds are all types of events.
func Kinds() []Kind {
	return []Kind{
		{store.EventCallStarted, "An inbound call was admitted, or an outbound call is being placed.", Call{}},
		{store.EventCallAnswered, "The call was answered.", Call{}},
		{store.EventCallJoined, "The call has joined a conference, or was bridged with another call.", Call{}},
		{store.EventCallEnded, "The call has ended, answered or not.", Call{}},
		{store.EventCallEmergency, "A SIP user has dialled an emergency number.", Emergency{}},
		{store.EventApplicationError, "A customer application did not respond, or one of its verbs failed.", Mistake{}},
		{store.EventConferenceStarted, "A conference has started, or continues at another node under a new id.", Conference{}},
		{store.EventConferenceChanged, "The conference has changed: for example it was locked, or all were muted.", Conference{}},
		{store.EventConferenceEnded, "The conference has ended at its node.", Conference{}},
		{store.EventParticipantJoined, "A participant has joined.", Conference{}},
		{store.EventParticipantChanged, "A participant has changed: for example mute, hold or role.", Conference{}},
		{store.EventParticipantLeft, "A participant has left.", Conference{}},
		{store.EventSpeakerStarted, "A participant has started to speak. Sent only to readers that ask for this type.", Conference{}},
		{store.EventSpeakerStopped, "A participant has stopped speaking.", Conference{}},
		{store.EventRecordingStarted, "The recording of a conference has started.", Conference{}},
		{store.EventRecordingStopped, "The recording has stopped.", Conference{}},
		{store.EventCaptionAdded, "A sentence was recognized. Sent only to readers that ask for this type, and are not read-only.", Caption{}},
		{store.EventQueueEntered, "A caller has entered a queue.", Queue{}},
		{store.EventQueueLeft, "A caller has left a queue.", Queue{}},
		{store.EventQueueDropped, "A place that was kept for a callback is gone, and the caller was not called.", Dropped{}},
		{store.EventBalanceChanged, "A call was charged, or money was added or taken.", Balance{}},
		{store.EventPresenceChanged, "A SIP user's status or note has changed.", Presence{}},
	}
}

// Call is a call as it is after an event.
type Call struct {
	CallID        store.CallID        `json:"callId"`
	ParentID      store.CallID        `json:"parentId,omitempty" doc:"The call whose application has dialled this one"`
	CallbackOf    store.CallID        `json:"callbackOf,omitempty" doc:"The callId of the queue entry whose callback has made this call"`
	MadeAs        store.CallID        `json:"madeAs,omitempty" doc:"The id returned when the call was placed, if forking has changed it"`
	CustomerID    store.CustomerID    `json:"customerId,omitempty" doc:"Left out until the caller has named a room"`
	AccountID     store.AccountID     `json:"accountId,omitempty"`
	Direction     string              `json:"direction" enum:"in,out"`
	From          string              `json:"from"`
	To            string              `json:"to"`
	ConferenceID  store.ConferenceID  `json:"conferenceId,omitempty"`
	ParticipantID store.ParticipantID `json:"participantId,omitempty"`
	Cause         store.ReleaseCause  `json:"cause,omitempty" doc:"Why the call has ended" example:"hangup"`
	Q850          int                 `json:"q850,omitempty" doc:"Q.850 cause that ended the call or its other leg" example:"16"`
	Seconds       int                 `json:"seconds,omitempty" doc:"From the answer to the end"`
}

// Emergency is the notice of an emergency call.
type Emergency struct {
	CallID     store.CallID     `json:"callId"`
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	Username   string           `json:"username"`
	From       string           `json:"from,omitempty" doc:"The number at which the user can be called back"`
	To         string           `json:"to"`
	Location   string           `json:"location,omitempty" doc:"Its name and address. Absent if the office has none for the phone"`
	Refused    bool             `json:"refused,omitempty" doc:"There is no route or, in a second event, the call has failed"`
}

// Mistake is an error of a customer application.
type Mistake struct {
	CallID        store.CallID        `json:"callId"`
	ApplicationID store.ApplicationID `json:"applicationId,omitempty"`
	Error         string              `json:"error"`
}

// Conference is the data of a conference event.
type Conference struct {
	ConferenceID  store.ConferenceID  `json:"conferenceId"`
	RoomID        store.RoomID        `json:"roomId"`
	RoomName      string              `json:"roomName"`
	CustomerID    store.CustomerID    `json:"customerId"`
	AccountID     store.AccountID     `json:"accountId"`
	ParticipantID store.ParticipantID `json:"participantId,omitempty"`
	Change        string              `json:"change,omitempty" doc:"As in the history; returned after a move or failover" example:"muted"`
	Caller        string              `json:"caller,omitempty"`
	Role          store.Role          `json:"role,omitempty"`
	InLobby       bool                `json:"inLobby,omitempty" doc:"The participant has joined the lobby; the change admitted follows"`
	BreakoutRoom  int                 `json:"breakoutRoom,omitempty" doc:"With moved-to-room and returned. Absent: the main room"`
	Language      string              `json:"language,omitempty" doc:"With language and returned: the channel. Absent: the floor"`
	Interpreter   bool                `json:"interpreter,omitempty" doc:"The participant speaks into that channel"`
	RecordingID   store.RecordingID   `json:"recordingId,omitempty"`
	Cause         string              `json:"cause,omitempty" doc:"Why a participant has left, or the conference or recording has ended"`
}

// Caption is the final text of something that a participant has said.
type Caption struct {
	ConferenceID  store.ConferenceID  `json:"conferenceId"`
	RoomID        store.RoomID        `json:"roomId"`
	CustomerID    store.CustomerID    `json:"customerId"`
	AccountID     store.AccountID     `json:"accountId"`
	ParticipantID store.ParticipantID `json:"participantId"`
	Caller        string              `json:"caller"`
	Text          string              `json:"text"`
	Language      string              `json:"language"`
	StartedAt     time.Time           `json:"startedAt"`
	EndedAt       time.Time           `json:"endedAt"`
	TranscriptID  store.TranscriptID  `json:"transcriptId,omitempty" doc:"Absent if the room keeps no transcripts"`
}

// Queue is a caller's time in a queue.
type Queue struct {
	Queue      string           `json:"queue"`
	GroupID    store.GroupID    `json:"groupId,omitempty" doc:"Only for an office queue"`
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	CallID     store.CallID     `json:"callId"`
	From       string           `json:"from"`
	Priority   int              `json:"priority"`
	Result     string           `json:"result,omitempty" enum:"answered,abandoned,left,timeout,callback"`
	Waited     float64          `json:"waitedSeconds,omitempty"`
}

// Dropped is a callback that a queue has promised, and does not make.
type Dropped struct {
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	CallID     store.CallID     `json:"callId" doc:"As in queue.left"`
	From       string           `json:"from"`
	Reason     string           `json:"reason" enum:"refused,expired,disabled,duplicate"`
}

// Balance is a change of an account's balance.
type Balance struct {
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	Amount     money.Amount     `json:"amount" doc:"Below zero for a charge"`
	Currency   string           `json:"currency"`
	CallID     store.CallID     `json:"callId,omitempty" doc:"The call that was charged"`
	EntryID    store.EntryID    `json:"entryId,omitempty" doc:"The ledger entry, unless a call was charged; the same for a repeated request"`
	Balance    *money.Amount    `json:"balance,omitempty" doc:"After that entry. Absent for a charge, which is reported before it is stored"`
}

// Presence is a SIP user's presence after a change.
type Presence struct {
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	Username   string           `json:"username"`
	Extension  string           `json:"extension,omitempty"`
	Status     string           `json:"status" enum:"offline,available,away,busy,on-the-phone,do-not-disturb"`
	Note       string           `json:"note,omitempty" doc:"The text that the user's phone has published"`
}

// Lost reports that events of a site are unavailable.
type Lost struct {
	Site  string    `json:"site"`
	Until time.Time `json:"until" doc:"The site's events from the reader's last one until about this time may be missing"`
	Cause string    `json:"cause,omitempty" enum:"node-failure" doc:"With node-failure, only the last events of a failed node may be missing"`
}
