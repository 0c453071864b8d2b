package events

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Kind is a type of events, as the AsyncAPI document tells of it.
type Kind struct {
	Type    store.EventType
	Meaning string
	Data    any // the zero value of its data
}

// Kinds are all types of events.
func Kinds() []Kind {
	return []Kind{
		{store.EventCallStarted, "A call was let in, or is being made.", Call{}},
		{store.EventCallAnswered, "It was answered.", Call{}},
		{store.EventCallJoined, "It is in a conference, or with another telephone.", Call{}},
		{store.EventCallEnded, "It has ended, answered or not.", Call{}},
		{store.EventApplicationError, "A program did not answer, or something that it wanted was not done.", Mistake{}},
		{store.EventConferenceStarted, "A conference has begun, or goes on at another node under a new id.", Conference{}},
		{store.EventConferenceChanged, "It was locked, or all were muted, or the like.", Conference{}},
		{store.EventConferenceEnded, "It has ended at its node.", Conference{}},
		{store.EventParticipantJoined, "Somebody is in.", Conference{}},
		{store.EventParticipantChanged, "Somebody was muted, is on hold, has another role, or the like.", Conference{}},
		{store.EventParticipantLeft, "Somebody is out.", Conference{}},
		{store.EventSpeakerStarted, "Somebody speaks. Only readers who name speakers are told.", Conference{}},
		{store.EventSpeakerStopped, "Somebody speaks no more.", Conference{}},
		{store.EventRecordingStarted, "A conference is recorded.", Conference{}},
		{store.EventRecordingStopped, "It is no more.", Conference{}},
		{store.EventQueueEntered, "A caller waits in a queue.", Queue{}},
		{store.EventQueueLeft, "It waits no more.", Queue{}},
		{store.EventBalanceChanged, "A call was charged, or money was added or taken.", Balance{}},
	}
}

// Call is a call as it is after an event.
type Call struct {
	CallID        store.CallID        `json:"callId"`
	ParentID      store.CallID        `json:"parentId,omitempty" doc:"The call whose program has made this one"`
	MadeAs        store.CallID        `json:"madeAs,omitempty" doc:"The id that was told when the call was made, if it is another one: that of the first of a user's telephones"`
	CustomerID    store.CustomerID    `json:"customerId,omitempty" doc:"Left out until the caller has named a room"`
	AccountID     store.AccountID     `json:"accountId,omitempty"`
	Direction     string              `json:"direction" enum:"in,out"`
	From          string              `json:"from"`
	To            string              `json:"to"`
	ConferenceID  store.ConferenceID  `json:"conferenceId,omitempty"`
	ParticipantID store.ParticipantID `json:"participantId,omitempty"`
	Cause         store.ReleaseCause  `json:"cause,omitempty" doc:"Of the end" example:"hangup"`
	Seconds       int                 `json:"seconds,omitempty" doc:"From the answer to the end"`
}

// Mistake is one of a program.
type Mistake struct {
	CallID        store.CallID        `json:"callId"`
	ApplicationID store.ApplicationID `json:"applicationId,omitempty"`
	Error         string              `json:"error"`
}

// Conference is something that has happened in a conference.
type Conference struct {
	ConferenceID  store.ConferenceID  `json:"conferenceId"`
	RoomID        store.RoomID        `json:"roomId"`
	RoomName      string              `json:"roomName"`
	CustomerID    store.CustomerID    `json:"customerId"`
	AccountID     store.AccountID     `json:"accountId"`
	ParticipantID store.ParticipantID `json:"participantId,omitempty"`
	Change        string              `json:"change,omitempty" doc:"What has happened, as the conference's history calls it. Who comes from a conference that was moved or lost has returned" example:"muted"`
	Caller        string              `json:"caller,omitempty"`
	Role          store.Role          `json:"role,omitempty"`
	RecordingID   store.RecordingID   `json:"recordingId,omitempty"`
	Cause         string              `json:"cause,omitempty" doc:"Why somebody has left, or something has ended"`
}

// Queue is a caller's time in a queue.
type Queue struct {
	Queue      string           `json:"queue"`
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	CallID     store.CallID     `json:"callId"`
	From       string           `json:"from"`
	Priority   int              `json:"priority"`
	Result     string           `json:"result,omitempty" enum:"answered,abandoned,left,timeout,callback"`
	Waited     float64          `json:"waitedSeconds,omitempty"`
}

// Balance is a change of an account's balance.
type Balance struct {
	CustomerID store.CustomerID `json:"customerId"`
	AccountID  store.AccountID  `json:"accountId"`
	Amount     money.Amount     `json:"amount" doc:"Below zero for a charge"`
	Currency   string           `json:"currency"`
	CallID     store.CallID     `json:"callId,omitempty" doc:"That was charged"`
	EntryID    store.EntryID    `json:"entryId,omitempty" doc:"In the ledger, if no call was charged. A request that is repeated tells the same one again"`
	Balance    *money.Amount    `json:"balance,omitempty" doc:"After that entry. A node tells of a charge before the database has it, and so without the balance"`
}

// Lost tells that events of a site cannot be had.
type Lost struct {
	Site  string    `json:"site"`
	Until time.Time `json:"until" doc:"Those from the reader's last one of that site until about this time are missing"`
}
