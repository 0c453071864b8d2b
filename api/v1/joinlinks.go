package v1

import "time"

// MakeJoinLink asks for a link by which somebody joins a room in a browser.
type MakeJoinLink struct {
	Role  string    `json:"role,omitempty" enum:"guest,host" default:"guest"`
	Name  string    `json:"name,omitempty" maxLength:"50" doc:"Display name. If omitted, the page asks for one"`
	Until time.Time `json:"until,omitzero" required:"false" doc:"Within a year. Default: the next conference's end, or in 24 hours"`
}

// JoinLink is such a link.
type JoinLink struct {
	URL   string    `json:"url,omitempty" doc:"Absent unless portal-url is configured"`
	Path  string    `json:"path" doc:"Path to append to the address of any node"`
	Until time.Time `json:"until"`
}
