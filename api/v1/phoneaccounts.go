package v1

// NewSIPUser asks for a SIP user with a generated password.
type NewSIPUser struct {
	Username string  `json:"username" minLength:"1" maxLength:"128" pattern:"^[A-Za-z0-9._~!$&'()*+,;=-]+(@[A-Za-z0-9.-]+)?$" patternDescription:"characters that need no escaping in a SIP URI" doc:"For a customer without a SIP domain, its suffix is appended" example:"alice"`
	Account  string  `json:"account" minLength:"1" maxLength:"255" doc:"The account that pays: id or name"`
	CallsOut *bool   `json:"callsOut,omitempty" doc:"It may dial outside numbers, within its account's limits. Default: true"`
	Name     *string `json:"name,omitempty" maxLength:"64" doc:"Display name that called phones show" example:"Alice Smith"`
	Number   *string `json:"number,omitempty" maxLength:"64" doc:"Caller ID: an access number of its customer. Default: the account's"`
	SIPUserOffice
}

// PhoneSettings are what a phone needs to register as a SIP user.
type PhoneSettings struct {
	Server   string `json:"server" doc:"The registrar and proxy: HOST or HOST:PORT" example:"sip.example.com"`
	Username string `json:"username" example:"alice.k7m2qx"`
	Domain   string `json:"domain,omitempty" doc:"Its SIP domain, if any. The server is then the outbound proxy"`
	Realm    string `json:"realm"`
	Password string `json:"password" doc:"Only this response contains it"`
}
