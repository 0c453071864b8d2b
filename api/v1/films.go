package v1

import "time"

// Film is a recording as one MP4 file.
type Film struct {
	State           string `json:"state" enum:"absent,waiting,making,ready,failed,unavailable" doc:"absent until it is requested"`
	Percent         int    `json:"percent,omitempty" doc:"The progress while it is being made"`
	Octets          int64  `json:"octets,omitempty" doc:"Its size in bytes, once it is ready"`
	Detail          string `json:"detail,omitempty" doc:"Why it has failed or is unavailable"`
	Captions        bool   `json:"captions" doc:"It has captions"`
	MissingSegments int    `json:"missingSegments,omitempty" doc:"Segments that it lacks until their failed nodes return"`
}

// NewRecordingLink asks for a link to a recording.
type NewRecordingLink struct {
	Until time.Time `json:"until,omitzero" doc:"When it expires, within a year. Default: in 7 days"`
}

// RecordingLink lets anybody watch a recording.
type RecordingLink struct {
	ID          string    `json:"id"`
	RecordingID string    `json:"recordingId"`
	CreatedAt   time.Time `json:"createdAt"`
	Until       time.Time `json:"until"`
	Path        string    `json:"path,omitempty" doc:"The link without the node's address. Only the response to its creation has it"`
	URL         string    `json:"url,omitempty" doc:"The whole link, likewise, if portal-url is set"`
}
