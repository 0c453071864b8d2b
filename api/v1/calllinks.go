package v1

import "time"

// MakeCallLink asks for a link by which a visitor's browser calls one number, user or group.
type MakeCallLink struct {
	To            string    `json:"to" minLength:"1" maxLength:"128" doc:"One of the customer's access numbers, or the name or extension of a user or a group"`
	Name          string    `json:"name,omitempty" maxLength:"50" doc:"The callee's name on the page. Default: the number or name"`
	Until         time.Time `json:"until,omitzero" required:"false" doc:"Expiry, within a year. Default: in a year"`
	MaxCalls      int       `json:"maxCalls,omitempty" minimum:"0" maximum:"1000000" doc:"Concurrent calls by this link; 0 is no limit"`
	MaxPerAddress *int      `json:"maxCallsPerAddress,omitempty" minimum:"0" maximum:"1000000" doc:"Concurrent calls from one IP address; 0 is no limit. Default: 3"`
}

// CallLink is such a link.
type CallLink struct {
	ID    string    `json:"id,omitempty" doc:"Absent while a node of an earlier release runs. The link is then not listed, and has no limits"`
	URL   string    `json:"url,omitempty" doc:"Absent unless portal-url is configured"`
	Path  string    `json:"path" doc:"Path to append to the address of any node"`
	To    string    `json:"to" doc:"The access number, or the name of the user or group, that it calls"`
	Until time.Time `json:"until"`
}

// ListedCallLink describes a valid link. Its address is not stored.
type ListedCallLink struct {
	ID            string    `json:"id"`
	To            string    `json:"to"`
	Name          string    `json:"name,omitempty"`
	MaxCalls      int       `json:"maxCalls" doc:"0 is no limit"`
	MaxPerAddress int       `json:"maxCallsPerAddress" doc:"0 is no limit"`
	CreatedAt     time.Time `json:"createdAt"`
	Until         time.Time `json:"until"`
}
