package v1

import "time"

// AccessNumber is a number that callers dial.
type AccessNumber struct {
	ID            string      `json:"id"`
	Number        string      `json:"number" example:"18665552637"`
	Application   string      `json:"application" enum:"conference,forward,callback,program"`
	CodeSpace     string      `json:"codeSpace" doc:"The set of access codes that the number accepts; numbers of one service share it"`
	RoomID        string      `json:"roomId,omitempty" doc:"The number's own room: callers need no code and are guests"`
	RoomName      string      `json:"roomName,omitempty"`
	CustomerID    string      `json:"customerId,omitempty" doc:"Only rooms of this customer can be reached"`
	CustomerName  string      `json:"customerName,omitempty"`
	Language      string      `json:"language,omitempty" example:"en"`
	Languages     []string    `json:"languages,omitempty" doc:"Callers choose one of these by the keys 1, 2 and so on"`
	EarlyMedia    bool        `json:"earlyMedia,omitempty" doc:"Callers hear the prompts, and key in the code, before the call is answered"`
	Callback      bool        `json:"callback,omitempty" doc:"Of the application callback: callers are rung back"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"Of the application forward"`
	ApplicationID string      `json:"applicationId,omitempty" doc:"Of the application program: which one"`
}

// Forwarding is where the calls to an account's number go.
type Forwarding struct {
	Account   string   `json:"account" minLength:"1" maxLength:"255" doc:"Who pays: id or name"`
	Contact   string   `json:"contact" minLength:"1" maxLength:"1024" doc:"SIP URI of the telephone" example:"sip:100@pbx.example.com"`
	Trusted   []string `json:"trusted,omitempty" maxItems:"100" doc:"Networks, addresses and names that it may redirect calls to; *.example.com is all names below one" example:"[\"192.0.2.0/24\"]"`
	Elsewhere bool     `json:"elsewhere,omitempty" doc:"If it redirects a call to a number, the account calls that, and pays for it. Else such a call is refused"`
}

// NewAccessNumber asks for an access number.
type NewAccessNumber struct {
	Number        string      `json:"number" minLength:"1" maxLength:"64" doc:"As people write it, with its country code, or the digits that the carrier sends" example:"+1 866 555 2637"`
	CodeSpace     string      `json:"codeSpace,omitempty" maxLength:"255" doc:"Empty: the number itself"`
	RoomID        string      `json:"roomId,omitempty" maxLength:"255" doc:"Its own room, by id or name: callers need no code and are guests"`
	CustomerID    string      `json:"customerId,omitempty" maxLength:"255" doc:"It leads to rooms of this customer alone: id or name"`
	Language      string      `json:"language,omitempty" maxLength:"35" doc:"BCP 47; selects the prompts" default:"en"`
	Languages     []string    `json:"languages,omitempty" maxItems:"9" doc:"Callers choose one of these by the keys 1, 2 and so on, before anything else; who does not choose hears language" example:"en,de"`
	EarlyMedia    bool        `json:"earlyMedia,omitempty" doc:"The call is answered, and paid for, from the room on; the carrier has to pass on what is heard and keyed before"`
	Callback      bool        `json:"callback,omitempty" doc:"Calls to it are not answered, and the caller is rung back"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"Makes it the number of an account, whose calls go to a telephone"`
	ApplicationID string      `json:"applicationId,omitempty" maxLength:"255" doc:"Its calls go to this application of a customer: id or name"`
}

// AccessNumberEdit changes what is given and leaves the rest.
type AccessNumberEdit struct {
	Number        *string     `json:"number,omitempty" minLength:"1" maxLength:"64" doc:"As people write it, with its country code, or the digits that the carrier sends" example:"+1 866 555 2637"`
	CodeSpace     *string     `json:"codeSpace,omitempty" minLength:"1" maxLength:"255"`
	RoomID        *string     `json:"roomId,omitempty" maxLength:"255" doc:"Id or name; empty: callers are asked for a code"`
	CustomerID    *string     `json:"customerId,omitempty" maxLength:"255" doc:"Id or name; empty: it leads to rooms of all customers"`
	Language      *string     `json:"language,omitempty" maxLength:"35" doc:"BCP 47; selects the prompts"`
	Languages     *[]string   `json:"languages,omitempty" maxItems:"9" doc:"Callers choose one of these by the keys 1, 2 and so on; an empty list: they do not choose"`
	EarlyMedia    *bool       `json:"earlyMedia,omitempty"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"Of a number whose calls are forwarded: all of it"`
	ApplicationID *string     `json:"applicationId,omitempty" minLength:"1" maxLength:"255" doc:"Its calls go to this application of a customer: id or name"`
}

// CallRule decides how an incoming call is authorized.
type CallRule struct {
	ID        string `json:"id"`
	Position  int    `json:"position" doc:"Rules are tried by ascending position"`
	Source    string `json:"source,omitempty" doc:"Network; empty: any" example:"192.0.2.0/24"`
	Transport string `json:"transport,omitempty" doc:"Empty: any"`
	Called    string `json:"called,omitempty" doc:"Pattern over the called number: * any run, ? any one character; empty: any"`
	Action    string `json:"action" enum:"trust,digest,refuse"`
}

// NewCallRule asks for a rule.
type NewCallRule struct {
	Position  int    `json:"position" minimum:"-1000000000" maximum:"1000000000" doc:"Unique; the first rule that matches in all its fields decides"`
	Source    string `json:"source,omitempty" maxLength:"64" doc:"Network in CIDR form; empty: any" example:"192.0.2.0/24"`
	Transport string `json:"transport,omitempty" enum:"udp,tcp,tls,mtls,ws,wss" doc:"mtls is TLS with the certificate of a carrier. Left out: any"`
	Called    string `json:"called,omitempty" maxLength:"255"`
	Action    string `json:"action" enum:"trust,digest,refuse" doc:"trust: by remote address; digest: by user name and password"`
}

// CallRuleEdit changes what is given and leaves the rest.
type CallRuleEdit struct {
	Position  *int    `json:"position,omitempty" minimum:"-1000000000" maximum:"1000000000"`
	Source    *string `json:"source,omitempty" maxLength:"64" doc:"Network in CIDR form; empty: any" example:"192.0.2.0/24"`
	Transport *string `json:"transport,omitempty" enum:",udp,tcp,tls,mtls,ws,wss" doc:"Empty: any"`
	Called    *string `json:"called,omitempty" maxLength:"255" doc:"Empty: any"`
	Action    *string `json:"action,omitempty" enum:"trust,digest,refuse"`
}

// SIPUser may call with a password.
type SIPUser struct {
	Username    string  `json:"username"`
	Realm       string  `json:"realm"`
	AccountID   string  `json:"accountId"`
	AccountName string  `json:"accountName,omitempty"`
	Phones      []Phone `json:"phones,omitempty" doc:"Those that are registered, at all sites that answer"`
}

// Phone is a registered telephone.
type Phone struct {
	Contact   string    `json:"contact"`
	Agent     string    `json:"agent,omitempty" doc:"What it calls itself"`
	Source    string    `json:"source" doc:"Where it is seen"`
	Transport string    `json:"transport"`
	Node      Place     `json:"node" doc:"That it has registered at"`
	Until     time.Time `json:"until" doc:"When it has to have registered again"`
}

// SIPUserEdit changes what is given and leaves the rest.
type SIPUserEdit struct {
	Username *string `json:"username,omitempty" minLength:"1" maxLength:"128" pattern:"^[A-Za-z0-9._~!$&'()*+,;=-]+$" patternDescription:"characters that need no escape in a SIP address" doc:"New name. It needs the password, which is kept in one hash with the name"`
	Account  *string `json:"account,omitempty" minLength:"1" maxLength:"255" doc:"Id or name"`
	Password *string `json:"password,omitempty" minLength:"8" maxLength:"128" writeOnly:"true" doc:"Only hashes of it are kept"`
}

// PutSIPUser sets a user's account and password.
type PutSIPUser struct {
	Account  string `json:"account" minLength:"1" maxLength:"255" doc:"Id or name"`
	Password string `json:"password" minLength:"8" maxLength:"128" writeOnly:"true" doc:"Only hashes of it are kept"`
	Realm    string `json:"realm,omitempty" maxLength:"128" doc:"Empty: the server's"`
}

// Token lets a program use the API.
type Token struct {
	ID           string    `json:"id"`
	Name         string    `json:"name"`
	Role         string    `json:"role" enum:"operator,customer,readonly"`
	CustomerID   string    `json:"customerId,omitempty"`
	CustomerName string    `json:"customerName,omitempty"`
	CreatedAt    time.Time `json:"createdAt"`
	ExpiresAt    time.Time `json:"expiresAt,omitzero"`
}

// NewToken asks for a token.
type NewToken struct {
	Name       string    `json:"name" minLength:"1" maxLength:"100" pattern:"^[\\p{L}\\p{N}][\\p{L}\\p{N} ._@-]*$" patternDescription:"letters, digits, spaces and . _ @ -" doc:"Who or what uses it; written into histories, ledgers and logs" example:"billing-export"`
	Role       string    `json:"role" enum:"operator,customer,readonly" doc:"operator: everything; customer: everything of one customer; readonly: sees one customer's things"`
	CustomerID string    `json:"customerId,omitempty" maxLength:"64" doc:"Needed for customer and readonly; not for operator"`
	ExpiresAt  time.Time `json:"expiresAt,omitzero" doc:"Left out: never"`
}

// TokenEdit changes what is given and leaves the rest.
type TokenEdit struct {
	Name      *string    `json:"name,omitempty" minLength:"1" maxLength:"100" pattern:"^[\\p{L}\\p{N}][\\p{L}\\p{N} ._@-]*$" patternDescription:"letters, digits, spaces and . _ @ -" doc:"New name"`
	ExpiresAt *time.Time `json:"expiresAt,omitempty" doc:"When it ends, in the future"`
}

// TokenSecret is a token when it is made: the only time that its secret is told.
type TokenSecret struct {
	Token
	Secret string `json:"secret" doc:"Send it as Authorization: Bearer SECRET. It cannot be read again"`
}

// Page is one page of a list.
type Page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Cursor: pass it as ?after= for the next page. Left out on the last page"`
	Source
}
