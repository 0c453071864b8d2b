package store

// CallerIdentity describes a caller. It is passed to the calls made on the caller's behalf, and is not stored. Its JSON is the format
// between nodes.
type CallerIdentity struct {
	Name string `json:"Name,omitempty"` // display name
	// Number is the caller ID: a telephone number, with a plus sign if it is international, or a name.
	Number string `json:"Number,omitempty"`
	// Asserted is set if a trusted network vouches for Number.
	Asserted bool `json:"Asserted,omitempty"`
	// Withheld is set if the caller asks for privacy.
	Withheld bool `json:"Withheld,omitempty"`
	// Verstat is that network's STIR/SHAKEN verdict, such as TN-Validation-Passed.
	Verstat string `json:"Verstat,omitempty"`

	// User is the authenticated SIP user, if any, and Customer is that user's customer.
	User     string     `json:"User,omitempty"`
	Customer CustomerID `json:"Customer,omitempty"`
	// Outside is the number to present outside the customer when Number cannot be. It counts only if it is the paying customer's.
	Outside string `json:"Outside,omitempty"`

	// Diversions are the times that the call was forwarded, the latest first.
	Diversions []Diversion `json:"Diversions,omitempty"`
	// Headers are the SIP headers that may be passed on.
	Headers []Header `json:"Headers,omitempty"`
	// IMS is set if an S-CSCF expects the call back.
	IMS *IMSSession `json:"IMS,omitempty"`
	// Emergency is set only for the second leg of an emergency call or its callback.
	Emergency *Emergency `json:"Emergency,omitempty"`
}

// Diversion is one forwarding of a call (RFC 5806).
type Diversion struct {
	// Number is the number or user that was called, or "" if that is private.
	Number string `json:"Number,omitempty"`
	Reason string `json:"Reason,omitempty"` // such as "unconditional" or "user-busy"
}

// Header is a SIP header field.
type Header struct {
	Name  string `json:"Name"`
	Value string `json:"Value"`
}
