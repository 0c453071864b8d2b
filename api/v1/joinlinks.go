package v1

import "time"

// MakeJoinLink asks for a link by which somebody joins a room in a browser.
type MakeJoinLink struct {
	Role  string    `json:"role,omitempty" enum:"guest,host" default:"guest"`
	Name  string    `json:"name,omitempty" maxLength:"50" doc:"That others see. Left out: the page asks for one"`
	Until time.Time `json:"until,omitzero" required:"false" doc:"Nobody joins by it later, within a year. Left out: in 24 hours"`
}

// JoinLink is such a link.
type JoinLink struct {
	URL   string    `json:"url,omitempty" doc:"Left out if the node does not know where people reach it (portal-url)"`
	Path  string    `json:"path" doc:"What follows the address of any node"`
	Until time.Time `json:"until"`
}
