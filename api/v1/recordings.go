package v1

import "time"

// Recording is a recording of a conference or a phone call.
type Recording struct {
	ID            string    `json:"id"`
	CustomerID    string    `json:"customerId"`
	RoomID        string    `json:"roomId"`
	RoomName      string    `json:"roomName" doc:"The room's name at that time"`
	ConferenceID  string    `json:"conferenceId" doc:"The conference in which it began; it may continue in others"`
	CallID        string    `json:"callId,omitempty" doc:"The first leg of the recorded phone call. Absent for a room"`
	Format        string    `json:"format" enum:"wav,ogg"`
	Tracks        bool      `json:"tracks" doc:"Each participant also has a separate track"`
	Announced     bool      `json:"announced" doc:"Participants heard an announcement"`
	RetentionDays int       `json:"retentionDays" doc:"Days that it is kept after its end; 0 is the node's default"`
	StartedAt     time.Time `json:"startedAt"`
	StartedBy     string    `json:"startedBy,omitempty" doc:"A participant's id or api:TOKEN-NAME. Absent if the room always records"`
	StoppedAt     time.Time `json:"stoppedAt,omitzero" doc:"Absent while it is running"`
	StoppedBy     string    `json:"stoppedBy,omitempty"`
	Reason        string    `json:"reason,omitempty" doc:"Why it ended: stopped, ended (with the conference), disk-full, too-slow, error, node-failure"`
}

// RecordingDetail is a recording with its segments.
type RecordingDetail struct {
	Recording
	Segments []RecordingSegment `json:"segments" doc:"In order. A new segment begins when the conference moves to another node"`
}

// RecordingSegment is one part of a recording, without a break.
type RecordingSegment struct {
	ID            string    `json:"id"`
	Number        int       `json:"number" doc:"From 1, in time order. During a network partition two sites may both have continued"`
	ConferenceID  string    `json:"conferenceId"`
	Node          Place     `json:"node" doc:"The node that wrote the files; any node serves the download"`
	StartedAt     time.Time `json:"startedAt"`
	EndedAt       time.Time `json:"endedAt,omitzero" doc:"Absent while it is being written"`
	LengthSeconds float64   `json:"lengthSeconds" doc:"Length of the audio; 0 while it is being written"`
	Octets        int64     `json:"octets" doc:"Size of all its files in bytes"`
	Gaps          int       `json:"gaps" doc:"Number of gaps filled with silence because the disk was slow"`
	GapSeconds    float64   `json:"gapSeconds"`
	Tracks        []string  `json:"tracks,omitempty" doc:"Ids of the participants who have a track; language-TAG for a channel"`
	Reason        string    `json:"reason,omitempty" doc:"Why it ended: a recording's reasons, moved, or full (the next segment continues)"`
	Detail        string    `json:"detail,omitempty" doc:"The error, if there was one"`

	Copies   []Place `json:"copies,omitempty" doc:"Reachable nodes that have the finished segment, its writer included"`
	InBucket bool    `json:"inBucket,omitempty" doc:"The segment is in the S3 bucket, and the bucket is reachable"`
}

// RecordedVideos are the video files of a segment.
type RecordedVideos struct {
	Items []RecordedVideo `json:"items" doc:"At most 256"`
}

// RecordedVideo is a participant's camera or screen in one segment.
type RecordedVideo struct {
	File          string        `json:"file" doc:"The name by which to download it"`
	ParticipantID string        `json:"participantId"`
	Name          string        `json:"name,omitempty" doc:"The participant's name or number"`
	Kind          string        `json:"kind" enum:"camera,screen"`
	Codec         string        `json:"codec" enum:"VP8,H264" doc:"VP8 is in WebM, and H264 in Matroska"`
	OffsetSeconds float64       `json:"offsetSeconds" doc:"The position in the segment's audio at which the file begins"`
	Periods       []VideoPeriod `json:"periods" doc:"When the source was on. In between, the file's time runs on without frames"`
}

// VideoPeriod is a span of a segment's audio.
type VideoPeriod struct {
	StartSeconds float64 `json:"startSeconds"`
	EndSeconds   float64 `json:"endSeconds,omitempty" doc:"If absent, the end of the segment"`
}

// NewRecording asks for a recording of a conference.
type NewRecording struct {
	Format string `json:"format,omitempty" enum:"wav,ogg" doc:"Default: the room's setting"`
	Tracks *bool  `json:"tracks,omitempty" doc:"Also record a track for each participant. Default: the room's setting"`
}

// RecordingStorage describes the finished segments on a node's disk.
type RecordingStorage struct {
	Segments             int     `json:"segments" doc:"Its own segments and copies of other nodes' segments"`
	SingleCopy           int     `json:"singleCopy" doc:"Those with no copy on a reachable node or in the bucket"`
	SingleCopySeconds    float64 `json:"singleCopySeconds,omitempty" doc:"Longest wait among those. Absent if no second copy is expected"`
	AwaitingUpload       int     `json:"awaitingUpload,omitempty" doc:"Segments that are not in the bucket yet"`
	BucketFailingSeconds float64 `json:"bucketFailingSeconds,omitempty" doc:"How long uploads have been failing"`
	LastError            string  `json:"lastError,omitempty" doc:"Error of the last failed copy or upload, while segments are waiting"`
	Undeleted            int     `json:"undeleted,omitempty" doc:"Removed recordings that the bucket refuses to delete"`
	DeletionError        string  `json:"deletionError,omitempty" doc:"Error of the last such refusal"`
}

// CallRecording is a customer's settings for the recording of phone calls.
type CallRecording struct {
	Allowed       bool `json:"allowed" doc:"The operator lets the customer's users and queues record calls"`
	Announce      bool `json:"announce" doc:"Both parties hear an announcement"`
	RetentionDays int  `json:"retentionDays" doc:"Days that a recording is kept after its end; 0 is the node's default"`
}

// CallRecordingEdit changes what is given and leaves the rest.
type CallRecordingEdit struct {
	Allowed       *bool `json:"allowed,omitempty" doc:"Only an operator may change it. Default: false"`
	Announce      *bool `json:"announce,omitempty" doc:"Both parties hear an announcement. Default: true"`
	RetentionDays *int  `json:"retentionDays,omitempty" minimum:"0" maximum:"36525" doc:"For later recordings. 0: the node's default"`
}
