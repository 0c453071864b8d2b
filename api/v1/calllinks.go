package v1

import "time"

// MakeCallLink asks for a link by which a visitor's browser calls one number or user.
type MakeCallLink struct {
	To    string    `json:"to" minLength:"1" maxLength:"128" doc:"One of the customer's access numbers, user names or users' extensions"`
	Name  string    `json:"name,omitempty" maxLength:"50" doc:"The callee's name on the page. Default: the number or user name"`
	Until time.Time `json:"until,omitzero" required:"false" doc:"Expiry, within a year. Default: in a year"`
}

// CallLink is such a link.
type CallLink struct {
	URL   string    `json:"url,omitempty" doc:"Absent unless portal-url is configured"`
	Path  string    `json:"path" doc:"Path to append to the address of any node"`
	To    string    `json:"to" doc:"The access number or user name that it calls"`
	Until time.Time `json:"until"`
}
