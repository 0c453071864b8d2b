package v1

import "time"

// CaptureTarget says whose SIP is captured. One field is set, but a carrier may have an address beside it.
type CaptureTarget struct {
	User    string `json:"user,omitempty" maxLength:"128" doc:"The name of a SIP user" example:"bob"`
	Number  string `json:"number,omitempty" maxLength:"64" doc:"A calling or called number, in any notation"`
	Carrier string `json:"carrier,omitempty" maxLength:"255" doc:"The id or name of a carrier"`
	Address string `json:"address,omitempty" maxLength:"64" doc:"An IP address or network, alone or in addition to a carrier's own"`
}

// NewCapture starts a capture.
type NewCapture struct {
	CaptureTarget
	Seconds int `json:"seconds,omitempty" minimum:"1" maximum:"3600" doc:"How long it runs. Default: 300"`
}

// Capture is the SIP of one target at all nodes.
type Capture struct {
	ID string `json:"id"`
	CaptureTarget
	State     string       `json:"state" enum:"running,finished"`
	StartedAt time.Time    `json:"startedAt"`
	EndsAt    time.Time    `json:"endsAt"`
	ExpiresAt time.Time    `json:"expiresAt" doc:"When it is deleted"`
	Messages  int          `json:"messages" doc:"A message between two nodes may count twice. The file has it once"`
	Truncated bool         `json:"truncated" doc:"A node has reached the size limit, and lacks later messages"`
	Silent    []SilentNode `json:"silent,omitempty" nullable:"false" doc:"Nodes whose messages are missing"`
	Warnings  []string     `json:"warnings,omitempty" nullable:"false" doc:"All that the capture lacks, in sentences"`
}
