package store

import "slices"

// The events of the stream. api/asyncapi.go tells what each means, and its data.
const (
	EventCallStarted        EventType = "call.started"
	EventCallAnswered       EventType = "call.answered"
	EventCallJoined         EventType = "call.joined"
	EventCallEnded          EventType = "call.ended"
	EventApplicationError   EventType = "application.error"
	EventConferenceStarted  EventType = "conference.started"
	EventConferenceChanged  EventType = "conference.changed"
	EventConferenceEnded    EventType = "conference.ended"
	EventParticipantJoined  EventType = "participant.joined"
	EventParticipantChanged EventType = "participant.changed"
	EventParticipantLeft    EventType = "participant.left"
	EventRecordingStarted   EventType = "recording.started"
	EventRecordingStopped   EventType = "recording.stopped"
	EventQueueEntered       EventType = "queue.entered"
	EventQueueLeft          EventType = "queue.left"
	EventBalanceChanged     EventType = "balance.changed"
	EventPresenceChanged    EventType = "presence.changed"
	// Webhooks are not told of speakers: there are too many.
	EventSpeakerStarted EventType = "speaker.started"
	EventSpeakerStopped EventType = "speaker.stopped"
	// Nor of captions, because their deliveries are stored, beyond the rules for transcripts.
	EventCaptionAdded EventType = "caption.added"
)

// StreamTypes are the events of the stream that a webhook can ask for.
func StreamTypes() []EventType {
	return []EventType{EventCallStarted, EventCallAnswered, EventCallJoined, EventCallEnded, EventApplicationError, EventConferenceStarted, EventConferenceChanged,
		EventConferenceEnded, EventParticipantJoined, EventParticipantChanged, EventParticipantLeft, EventRecordingStarted, EventRecordingStopped, EventQueueEntered,
		EventQueueLeft, EventBalanceChanged, EventPresenceChanged}
}

// Streamed says whether it is one of them.
func (t EventType) Streamed() bool { return slices.Contains(StreamTypes(), t) }
