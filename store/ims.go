package store

// IMSSession is a call that an S-CSCF has routed to us as an application server (3GPP TS 24.229 section 5.7.5). It travels with the
// calls that are made on its behalf, and is not stored. Its JSON is the format between nodes.
type IMSSession struct {
	// Customer, User and Number are those of the served user. Number has digits only. Either it or User may be empty.
	Customer CustomerID `json:"Customer"`
	User     string     `json:"User,omitempty"`
	Number   string     `json:"Number,omitempty"`
	// Domain is the host in the served user's SIP URI, and empty for a tel URI.
	Domain string `json:"Domain,omitempty"`
	// Terminating is set if the served user is called, and clear if it calls.
	Terminating bool `json:"Terminating,omitempty"`

	// Route leads back to the S-CSCF. It has the original dialog identifier, so it must not be changed.
	Route []string `json:"Route"`
	// RequestURI is the INVITE's, and Called has the digits of the number in it, if any.
	RequestURI string `json:"RequestURI"`
	Called     string `json:"Called,omitempty"`
	// From is the INVITE's address without its tag, and Headers are those that return with it.
	From    string   `json:"From"`
	Headers []Header `json:"Headers,omitempty"`
}

// Delivers reports whether a call to a SIP user continues the session to the served user. The session may be nil.
func (s *IMSSession) Delivers(user string) bool { return s != nil && s.Terminating && s.User == user }

// URIOf returns the URI of a number's digits in the served user's network.
func (s *IMSSession) URIOf(number string) string {
	if s.Domain == "" {
		return "tel:+" + number
	}
	return "sip:+" + number + "@" + s.Domain + ";user=phone"
}
