package v1

// Office is a customer's settings of the phone system.
type Office struct {
	CustomerID   string            `json:"customerId"`
	CustomerName string            `json:"customerName"`
	Emergency    Emergency         `json:"emergency,omitzero" required:"false"`
	VoiceMail    bool              `json:"voiceMail" doc:"Unanswered calls go to the mailbox, for users without a setting of their own"`
	RingSeconds  int               `json:"ringSeconds" doc:"How long a user's phones ring before a call is forwarded or goes to the mailbox"`
	ParkSeconds  int               `json:"parkSeconds" doc:"How long a call stays parked before it rings back"`
	Codes        []FeatureCode     `json:"codes" doc:"All features, including those that are turned off"`
	SpeedDials   map[string]string `json:"speedDials" doc:"The destinations that all users share, by their digits"`
	Intercom     bool              `json:"intercom" doc:"Users may ask a colleague's phone to answer by itself"`
	Recording    CallRecording     `json:"recording" required:"false"`

	Warnings []string `json:"warnings,omitempty" doc:"References to things that do not exist. Returned only when it is saved"`
}

// FeatureCode is the code that a phone dials for a feature.
type FeatureCode struct {
	Feature  string `json:"feature" example:"park"`
	Label    string `json:"label" example:"Park a call, or retrieve it"`
	Code     string `json:"code" doc:"Empty: it is turned off, or its default overlaps a code of the customer" example:"*70"`
	Default  string `json:"default" example:"*70"`
	Custom   bool   `json:"custom" doc:"The customer has chosen the code. Only such a code takes precedence over an application for phones"`
	Argument string `json:"argument" enum:"none,slot,required,optional" doc:"What is dialled after the code"`
}

// The values of OfficeEdit.Codes that are no code.
const (
	CodeOff     = "off"
	CodeDefault = "default"
)

// OfficeEdit changes what is given and leaves the rest, also within its maps.
type OfficeEdit struct {
	Emergency   *EmergencyEdit    `json:"emergency,omitempty"`
	VoiceMail   *bool             `json:"voiceMail,omitempty" doc:"Unanswered calls go to the mailbox, for users without a setting of their own"`
	RingSeconds *int              `json:"ringSeconds,omitempty" minimum:"0" maximum:"45" doc:"0: the default, 20"`
	ParkSeconds *int              `json:"parkSeconds,omitempty" minimum:"0" maximum:"3600" doc:"0: the default, 120"`
	Codes       map[string]string `json:"codes,omitempty" maxProperties:"100" doc:"By feature: a code, off, or default"`
	SpeedDials  map[string]string `json:"speedDials,omitempty" maxProperties:"2000" doc:"Destinations by their digits; empty removes one"`
	Intercom    *bool             `json:"intercom,omitempty" doc:"Users may ask a colleague's phone to answer by itself"`

	Recording *CallRecordingEdit `json:"recording,omitempty"`
}

// SIPUserOffice changes a user's settings of the phone system. Fields that are absent keep their values.
type SIPUserOffice struct {
	Extension   *string `json:"extension,omitempty" maxLength:"64" doc:"Up to six digits, unique within the customer; empty removes it" example:"101"`
	PickupGroup *string `json:"pickupGroup,omitempty" maxLength:"64" doc:"Users with the same value pick up one another's calls by the group code"`
	RecordCalls *string `json:"recordCalls,omitempty" enum:",on-demand,always,off" doc:"on-demand or empty: by the user's Record button"`
	VoiceMail   *string `json:"voiceMail,omitempty" enum:",default,on,off" doc:"Unanswered calls go to the mailbox. default or empty: as the customer's"`
	Email       *string `json:"email,omitempty" maxLength:"320" doc:"Address of the person who uses the phone; empty removes it"`
	PBXEdit
}

// CallForwarding is a SIP user's forwarding and do not disturb. An empty destination means that its forwarding is off.
type CallForwarding struct {
	Always       string `json:"always" doc:"Destination of all calls"`
	Busy         string `json:"busy" doc:"Destination when the user is busy, declines the call, or has do not disturb on"`
	NoAnswer     string `json:"noAnswer" doc:"Destination after the office's ring time"`
	Unregistered string `json:"unregistered" doc:"Destination when no phone is registered or can be reached"`
	Mobile       string `json:"mobile" doc:"Outside number that rings with the phones, and accepts a call with the key 1"`
	DoNotDisturb bool   `json:"doNotDisturb"`
}

// CallForwardingEdit changes what is given and leaves the rest. A destination is a number, an extension, a user or a group.
type CallForwardingEdit struct {
	Always       *string `json:"always,omitempty" maxLength:"128" doc:"Empty: off" example:"+49 171 1234567"`
	Busy         *string `json:"busy,omitempty" maxLength:"128" doc:"Empty: off" example:"102"`
	NoAnswer     *string `json:"noAnswer,omitempty" maxLength:"128" doc:"Empty: off"`
	Unregistered *string `json:"unregistered,omitempty" maxLength:"128" doc:"Empty: off"`
	Mobile       *string `json:"mobile,omitempty" maxLength:"128" doc:"An outside number. Empty: off" example:"+49 171 1234567"`
	DoNotDisturb *bool   `json:"doNotDisturb,omitempty"`
}

// SpeedDials are a SIP user's own speed dials.
type SpeedDials struct {
	SpeedDials map[string]string `json:"speedDials" maxProperties:"200" doc:"Destinations by their digits. In a request, empty removes one"`
}
