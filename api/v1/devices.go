package v1

// Device is a phone that fetches its settings from a URL. It has a SIP credential of its own.
type Device struct {
	ID        string   `json:"id"`
	Name      string   `json:"name"`
	SIPUser   string   `json:"sipUser" doc:"Its user's username"`
	AccountID string   `json:"accountId" doc:"Its user's account"`
	Vendor    string   `json:"vendor" enum:"yealink,snom,grandstream,linphone"`
	TimeZone  string   `json:"timeZone,omitempty"`
	Keys      []string `json:"keys,omitempty" doc:"Its lamp keys"`
	Login     string   `json:"login,omitempty" doc:"Its digest user name. Absent if it needs a new URL, because its user was renamed"`
}

// NewDevice adds a device to a SIP user.
type NewDevice struct {
	Name   string `json:"name" minLength:"1" maxLength:"64" doc:"Unique within the user" example:"Desk"`
	Vendor string `json:"vendor" enum:"yealink,snom,grandstream,linphone"`
	DeviceSettings
}

// DeviceEdit changes the fields that it contains.
type DeviceEdit struct {
	Name *string `json:"name,omitempty" minLength:"1" maxLength:"64"`
	DeviceSettings
}

// DeviceSettings are those of a desk phone.
type DeviceSettings struct {
	TimeZone *string   `json:"timeZone,omitempty" maxLength:"64" doc:"An IANA name. Empty: the phone's own" example:"Europe/Berlin"`
	Keys     *[]string `json:"keys,omitempty" maxItems:"30" doc:"Lamp keys: each an extension or a feature code, and optionally =LABEL"`
}

// DeviceSetup is a device with its URL, which is returned only once.
type DeviceSetup struct {
	Device
	URL string   `json:"url" doc:"A secret: whoever has it can call as the user"`
	QR  []string `json:"qr,omitempty" doc:"For Linphone, the URL as a QR code: a string per row, 1 for black and 0 for white"`
}
