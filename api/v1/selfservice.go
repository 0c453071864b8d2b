package v1

import "time"

// SIPUserSignIn has the credentials of a SIP user.
type SIPUserSignIn struct {
	Username string `json:"username" minLength:"1" maxLength:"128" pattern:"^[A-Za-z0-9._~!$&'()*+,;=-]+(@[A-Za-z0-9.-]+)?$" patternDescription:"a SIP user name"`
	Password string `json:"password,omitempty" minLength:"1" maxLength:"128" writeOnly:"true"`
	PIN      string `json:"pin,omitempty" maxLength:"10" writeOnly:"true" doc:"The PIN of the user's mailbox, if it has one"`

	PasswordHash string `json:"passwordHash,omitempty" maxLength:"32" writeOnly:"true" doc:"Instead of password: hex MD5 of USER:REALM:PASSWORD"`
	Temporary    bool   `json:"temporary,omitempty" doc:"The browser deletes the cookie when it is closed"`
}

// PhoneCredentials are temporary digest credentials of a SIP user.
type PhoneCredentials struct {
	Username     string    `json:"username" doc:"For SIP addresses"`
	Login        string    `json:"login" doc:"The user name for digest authentication"`
	Realm        string    `json:"realm"`
	PasswordHash string    `json:"passwordHash" doc:"The digest's H(A1), for MD5"`
	EndsAt       time.Time `json:"endsAt"`
}

// UserCall is an entry of a SIP user's call history.
type UserCall struct {
	Direction       string    `json:"direction" enum:"incoming,outgoing" doc:"As the user sees it"`
	Party           string    `json:"party,omitempty" doc:"The other party: a number, a user name or a feature code. Absent if it is withheld"`
	PartyName       string    `json:"partyName,omitempty" doc:"Of a colleague or a group"`
	StartedAt       time.Time `json:"startedAt"`
	Outcome         string    `json:"outcome" enum:"answered,unanswered,in-progress"`
	DurationSeconds int64     `json:"durationSeconds" doc:"From the answer to the end"`
}

// PhoneSetup is what a user needs to set up a phone, except the password.
type PhoneSetup struct {
	Server           string   `json:"server" doc:"The registrar and proxy: HOST or HOST:PORT" example:"sip.example.com"`
	Username         string   `json:"username"`
	Domain           string   `json:"domain,omitempty" doc:"Its SIP domain, if any. The server is then the outbound proxy"`
	Name             string   `json:"name,omitempty" doc:"Display name"`
	Extension        string   `json:"extension,omitempty"`
	Number           string   `json:"number,omitempty" doc:"Caller ID of its outside calls. Absent: the account's"`
	CallsOut         bool     `json:"callsOut" doc:"It may dial outside numbers, and forward to them"`
	NoDestinations   bool     `json:"noDestinations,omitempty" doc:"Its account may call no outside number, whatever callsOut says"`
	MayResetPassword bool     `json:"mayResetPassword" doc:"False if the operator has reserved new passwords to itself"`
	Phones           []string `json:"phones" nullable:"false" doc:"The User-Agent of each registered phone"`
}
