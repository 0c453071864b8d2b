package v1

import "time"

// NewCaptions starts the captions of a conference.
type NewCaptions struct {
	Language string `json:"language,omitempty" pattern:"^[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8}){0,3}$" patternDescription:"a tag such as en or de-CH" doc:"The spoken language. Default: that of the room's prompts"`
}

// Transcript is the stored text of a conference's captions.
type Transcript struct {
	ID            string    `json:"id"`
	CustomerID    string    `json:"customerId"`
	RoomID        string    `json:"roomId"`
	RoomName      string    `json:"roomName"`
	ConferenceID  string    `json:"conferenceId" doc:"The conference in which it began"`
	Language      string    `json:"language"`
	RetentionDays int       `json:"retentionDays" doc:"Days that it is kept after endedAt; 0 is the node's default for recordings"`
	StartedAt     time.Time `json:"startedAt"`
	StartedBy     string    `json:"startedBy,omitempty" doc:"A participant's id, or api:TOKEN-NAME. Absent: the room's settings"`
	EndedAt       time.Time `json:"endedAt" doc:"The end of its latest line"`
}

// TranscriptLine is one caption in a transcript.
type TranscriptLine struct {
	ID            string    `json:"id"`
	ParticipantID string    `json:"participantId"`
	Speaker       string    `json:"speaker"`
	StartedAt     time.Time `json:"startedAt"`
	EndedAt       time.Time `json:"endedAt"`
	Text          string    `json:"text"`
}
