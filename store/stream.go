package store

import "slices"

// The events of the stream. api/callcontrol/asyncapi.go describes their meaning and data.
const (
	EventCallStarted        EventType = "call.started"
	EventCallAnswered       EventType = "call.answered"
	EventCallJoined         EventType = "call.joined"
	EventCallEnded          EventType = "call.ended"
	EventCallEmergency      EventType = "call.emergency"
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
	EventQueueDropped       EventType = "queue.dropped"
	EventBalanceChanged     EventType = "balance.changed"
	EventPresenceChanged    EventType = "presence.changed"
	// Webhooks get no speaker events, which are too frequent.
	EventSpeakerStarted EventType = "speaker.started"
	EventSpeakerStopped EventType = "speaker.stopped"
	// Nor do they get captions, because deliveries are stored outside the rules for transcripts.
	EventCaptionAdded EventType = "caption.added"
)

// StreamTypes returns the stream events that a webhook can subscribe to.
func StreamTypes() []EventType {
	return []EventType{
		EventCallStarted, EventCallAnswered, EventCallJoined, EventCallEnded, EventCallEmergency, EventApplicationError,
		EventConferenceStarted, EventConferenceChanged, EventConferenceEnded,
		EventParticipantJoined, EventParticipantChanged, EventParticipantLeft, EventRecordingStarted, EventRecordingStopped,
		EventQueueEntered, EventQueueLeft, EventQueueDropped, EventBalanceChanged, EventPresenceChanged,
	}
}

// Urgent reports whether events of the type pass a full queue, and overtake others on their way to a webhook.
func (t EventType) Urgent() bool { return t == EventCallEmergency }

// Streamed reports whether t is one of StreamTypes.
func (t EventType) Streamed() bool { return slices.Contains(StreamTypes(), t) }
