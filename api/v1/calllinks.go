package v1

import "time"

// MakeCallLink asks for a link by which a visitor's browser calls one number, user or group.
type MakeCallLink struct {
	To    string    `json:"to" minLength:"1" maxLength:"128" doc:"One of the customer's access numbers, or the name or extension of a user or a group"`
	Name  string    `json:"name,omitempty" maxLength:"50" doc:"The callee's name on the page. Default: the number or name"`
	Until time.Time `json:"until,omitzero" required:"false" doc:"Expiry, within a year. Default: in a year"`
}

// CallLink is such a link.
type CallLink struct {
	URL   string    `json:"url,omitempty" doc:"Absent unless portal-url is configured"`
	Path  string    `json:"path" doc:"Path to append to the address of any node"`
	To    string    `json:"to" doc:"The access number, or the name of the user or group, that it calls"`
	Until time.Time `json:"until"`
}
