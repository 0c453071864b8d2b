package store

import (
	"fmt"
	"time"
)

// RecordMode defines who may record a room's conferences.
type RecordMode string

const (
	RecordOff      RecordMode = ""          // nobody
	RecordOnDemand RecordMode = "on-demand" // moderators by DTMF, and the API
	RecordAlways   RecordMode = "always"    // each conference, from its first participant on; the API may stop it
)

// RecordingFormat is the file format of a recording.
type RecordingFormat string

const (
	FormatWAV RecordingFormat = "wav" // PCM, 16 bits, mono
	FormatOgg RecordingFormat = "ogg" // Opus in Ogg (RFC 7845)
)

// RecordingSettings configure a room's recordings. The zero value disables them.
type RecordingSettings struct {
	Mode   RecordMode      `json:"Mode"`
	Format RecordingFormat `json:"Format"` // empty: FormatWAV
	Tracks bool            `json:"Tracks"` // each participant in a file of its own too
	// Silent suppresses the recording announcement, which is illegal in many countries.
	Silent    bool `json:"Silent"`
	Retention int  `json:"Retention"` // days after a recording's end; 0: the node's default
}

// Recording is a recording of a room's conference. It follows the conference, in segments that are each written by one node.
type Recording struct {
	ID           RecordingID     `json:"ID"`
	CustomerID   CustomerID      `json:"CustomerID"`
	RoomID       RoomID          `json:"RoomID"`
	ConferenceID ConferenceID    `json:"ConferenceID"` // in which it began
	RoomName     string          `json:"RoomName"`     // as it was then
	Format       RecordingFormat `json:"Format"`
	Tracks       bool            `json:"Tracks"`
	Announced    bool            `json:"Announced"` // to the participants
	Retention    int             `json:"Retention"` // days; see RecordingSettings
	StartedAt    time.Time       `json:"StartedAt"`
	StartedBy    string          `json:"StartedBy"` // a participant's id, "api:TOKEN-NAME", or empty: the room's settings
	StoppedAt    time.Time       `json:"StoppedAt"` // zero: running
	StoppedBy    string          `json:"StoppedBy"` // likewise
	Reason       RecordingEnd    `json:"Reason"`
	RemovedAt    time.Time       `json:"RemovedAt"` // zero: not removed. Its files, and then its rows, are deleted soon after
	RemovedBy    string          `json:"RemovedBy"` // "api:TOKEN-NAME", or RemovedByRetention

	// Call is the Root of the recorded phone call. It is empty for a stored room.
	Call CallID `json:"Call,omitempty"`
	// Users has the SIPUser.Key of each party who may hear it, or "". Only recordings by CallRecording have any.
	Users [2]string `json:"Users,omitzero"`
}

// RemovedByRetention is the Recording.RemovedBy of an expired recording.
const RemovedByRetention = "retention"

// RecordingEnd is why a recording, or one of its segments, ended.
type RecordingEnd string

const (
	RecordingStopped     RecordingEnd = "stopped"      // by DTMF or API
	RecordingEnded       RecordingEnd = "ended"        // with the conference
	RecordingMoved       RecordingEnd = "moved"        // the next segment is at the conference's new node
	RecordingFull        RecordingEnd = "full"         // maximum file length; another segment follows
	RecordingDiskFull    RecordingEnd = "disk-full"    //
	RecordingTooSlow     RecordingEnd = "too-slow"     // the disk stalled for too long
	RecordingFailed      RecordingEnd = "error"        // the files could not be written
	RecordingNodeFailure RecordingEnd = "node-failure" // the node died; the files are whole until then
)

// RecordingSegment is one part of a recording, written by one node without a break.
type RecordingSegment struct {
	ID           SegmentID       `json:"ID"`
	RecordingID  RecordingID     `json:"RecordingID"`
	Number       int             `json:"Number"` // 1, 2, 3 … by time; may repeat after a partition
	ConferenceID ConferenceID    `json:"ConferenceID"`
	Place        Place           `json:"Place"`       // whose disk has the files
	Incarnation  int64           `json:"Incarnation"` // of the node's run
	Path         string          `json:"Path"`        // of the folder with them, below the node's folder for recordings
	StartedAt    time.Time       `json:"StartedAt"`
	EndedAt      time.Time       `json:"EndedAt"` // zero: it is being written
	Length       time.Duration   `json:"Length"`  // of the audio, gaps included
	Octets       int64           `json:"Octets"`  // of all files
	Gaps         int             `json:"Gaps"`    // audio losses due to a slow disk, which are silence in the files
	GapTime      time.Duration   `json:"GapTime"` // their total duration
	Tracks       []ParticipantID `json:"Tracks"`
	Reason       RecordingEnd    `json:"Reason"` // why it ended
	Detail       string          `json:"Detail"` // the error, where it failed
}

// RecordingFilter selects recordings; zero fields select all.
type RecordingFilter struct {
	RoomID       RoomID
	ConferenceID ConferenceID // in which it began or continued
	Calls        []CallID     // roots
	User         string       // one of Recording.Users
}

// maxRetention bounds a room's retention, in days: a hundred years.
const maxRetention = 36525

func (s RecordingSettings) validate() error {
	switch {
	case s.Mode != RecordOff && s.Mode != RecordOnDemand && s.Mode != RecordAlways:
		return invalid("recording", s.Mode, "write off, on-demand or always")
	case s.Format != "" && s.Format != FormatWAV && s.Format != FormatOgg:
		return invalid("format of recordings", s.Format, "write wav or ogg")
	case s.Retention < 0 || s.Retention > maxRetention:
		return invalid("retention of recordings", s.Retention, fmt.Sprintf("it must be 0 (the node's default) to %d days", maxRetention))
	}
	return nil
}

func (r Recording) Validate() error {
	if r.Format != FormatWAV && r.Format != FormatOgg {
		return invalid("format of the recording", r.Format, "write wav or ogg")
	}
	if r.StartedAt.IsZero() {
		return invalid("start of the recording", r.StartedAt, "it must be set")
	}
	return first(
		identified("recording id", r.ID),
		identified("customer of the recording", r.CustomerID),
		identified("room of the recording", r.RoomID),
		identified("conference of the recording", r.ConferenceID))
}

func (s RecordingSegment) Validate() error {
	switch {
	case s.Number < 1:
		return invalid("number of the segment", s.Number, "it counts from 1")
	case s.StartedAt.IsZero():
		return invalid("start of the segment", s.StartedAt, "it must be set")
	case s.Length < 0 || s.Octets < 0 || s.Gaps < 0 || s.GapTime < 0:
		return invalid("statistics of the segment", s.ID, "they must be 0 or more")
	}
	return first(
		identified("segment id", s.ID),
		identified("recording of the segment", s.RecordingID),
		needed("node of the segment", s.Place.Node),
		needed("path of the segment", s.Path))
}
