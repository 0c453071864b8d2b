package store

import (
	"context"
	"time"
)

// CaptionMode says when a room's conferences have captions.
type CaptionMode string

const (
	CaptionsOff      CaptionMode = ""
	CaptionsOnDemand CaptionMode = "on-demand" // moderators and the API start them
	CaptionsAlways   CaptionMode = "always"    // from the first participant on; only the API stops them
)

func (m CaptionMode) validate() error {
	if m != CaptionsOff && m != CaptionsOnDemand && m != CaptionsAlways {
		return invalid("captions", m, "write off, on-demand or always")
	}
	return nil
}

// Transcript is the stored text of a conference's captions, from their start to their stop. Like a recording, it continues
// through moves and failovers.
type Transcript struct {
	ID           TranscriptID
	CustomerID   CustomerID
	AccountID    AccountID
	RoomID       RoomID
	ConferenceID ConferenceID // in which it began
	RoomName     string
	Language     string
	Retention    int // days after EndedAt; see RecordingSettings
	StartedAt    time.Time
	StartedBy    string    // as in Recording
	EndedAt      time.Time // the end of its latest line; the store maintains it
}

// TranscriptLine is one final caption.
type TranscriptLine struct {
	ID            string // unique in its transcript, and ordered like StartedAt
	ConferenceID  ConferenceID
	ParticipantID ParticipantID
	Speaker       string
	StartedAt     time.Time
	EndedAt       time.Time
	Text          string
}

// SpokenLine is a line together with its transcript. Each speaker's node writes its own lines, so any of them may arrive first.
type SpokenLine struct {
	Transcript Transcript
	Line       TranscriptLine
}

// Validate returns ErrInvalid for a line that cannot be stored.
func (l SpokenLine) Validate() error {
	if l.Transcript.StartedAt.IsZero() || l.Line.StartedAt.IsZero() || l.Line.EndedAt.Before(l.Line.StartedAt) {
		return invalid("times of the line", l.Line.ID, "they must be set, and in order")
	}
	return first(
		identified("transcript id", l.Transcript.ID),
		identified("customer of the transcript", l.Transcript.CustomerID),
		needed("line id", l.Line.ID))
}

// TranscriptFilter selects transcripts; zero fields select all.
type TranscriptFilter struct {
	RoomID       RoomID
	ConferenceID ConferenceID // in which a line was spoken
	// SearchLines extends Page.Search from the room's name to the text and its speakers. Set it only for those who may read the text.
	SearchLines bool
}

// Transcripts reads and removes transcripts. Batch.Spoken writes them.
type Transcripts interface {
	Transcript(ctx context.Context, s Scope, id TranscriptID) (Transcript, error)
	ListTranscripts(ctx context.Context, s Scope, f TranscriptFilter, p Page) ([]Transcript, error)
	// TranscriptLines lists lines in the order in which they began. Page.Search selects by their text and speaker.
	TranscriptLines(ctx context.Context, s Scope, id TranscriptID, p Page) ([]TranscriptLine, error)
	// RemoveTranscript deletes the text. A tombstone keeps out the lines that arrive later.
	RemoveTranscript(ctx context.Context, s Scope, id TranscriptID, at time.Time) error
	// ExpireTranscripts removes some of those whose retention is over, and returns how many. standard applies to those without a
	// retention of their own; 0 keeps them for ever.
	ExpireTranscripts(ctx context.Context, now time.Time, standard time.Duration) (int, error)
}
