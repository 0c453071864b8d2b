package v1

import "time"

// AccessNumber is a number that callers dial.
type AccessNumber struct {
	ID            string      `json:"id"`
	Number        string      `json:"number" example:"18665552637"`
	Application   string      `json:"application" enum:"conference,forward,callback,program"`
	CodeSpace     string      `json:"codeSpace" doc:"The set of access codes that the number accepts; numbers of one service share it"`
	RoomID        string      `json:"roomId,omitempty" doc:"The number's own room, which callers join as guests without a code"`
	RoomName      string      `json:"roomName,omitempty"`
	CustomerID    string      `json:"customerId,omitempty" doc:"Only rooms of this customer can be reached"`
	CustomerName  string      `json:"customerName,omitempty"`
	Language      string      `json:"language,omitempty" example:"en"`
	Languages     []string    `json:"languages,omitempty" doc:"Languages that callers choose from with DTMF 1, 2 and so on"`
	EarlyMedia    bool        `json:"earlyMedia,omitempty" doc:"Prompts and code entry use early media, before the call is answered"`
	ShowsWithheld bool        `json:"showsWithheld,omitempty" doc:"The customer can read withheld numbers of its callers in the records"`
	Callback      bool        `json:"callback,omitempty" doc:"With application callback: callers are called back"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"With application forward: the destination"`
	ApplicationID string      `json:"applicationId,omitempty" doc:"With application program: the customer application"`

	AccountName     string `json:"accountName,omitempty" doc:"Name of forwarding.account"`
	ApplicationName string `json:"applicationName,omitempty"`
	GroupID         string `json:"groupId,omitempty" doc:"The ring group or queue that forwarding.contact addresses. Only with GET"`
	GroupName       string `json:"groupName,omitempty"`

	Destination *NumberDestination `json:"destination,omitempty" doc:"If it leads to a user, a group or one room. Only with GET and PUT"`

	LastNumber string   `json:"lastNumber,omitempty" doc:"Only when a block is saved: its last number. The other fields describe the first"`
	Warnings   []string `json:"warnings,omitempty" doc:"References to things that do not exist. Returned only when it is saved"`
}

// Forwarding is where the calls to an account's number go.
type Forwarding struct {
	Account   string   `json:"account" minLength:"1" maxLength:"255" doc:"The account that pays: id or name"`
	Contact   string   `json:"contact" required:"false" maxLength:"1024" doc:"SIP URI or telephone number. Empty: the customer chooses" example:"sip:100@pbx.example.com"`
	Trusted   []string `json:"trusted,omitempty" maxItems:"100" doc:"Networks, addresses and host names that it may redirect calls to; *.example.com matches subdomains" example:"[\"192.0.2.0/24\"]"`
	Elsewhere bool     `json:"elsewhere,omitempty" doc:"Follows redirects to telephone numbers, at the account's cost. Otherwise such calls are rejected"`
}

// NewAccessNumber is the request to create an access number.
type NewAccessNumber struct {
	Number        string      `json:"number" minLength:"1" maxLength:"64" doc:"In any common notation with the country code, or the digits that the carrier sends" example:"+1 866 555 2637"`
	CodeSpace     string      `json:"codeSpace,omitempty" maxLength:"255" doc:"Empty: the number itself"`
	RoomID        string      `json:"roomId,omitempty" maxLength:"255" doc:"The number's own room, by id or name, which callers join as guests without a code"`
	CustomerID    string      `json:"customerId,omitempty" maxLength:"255" doc:"Restricts it to this customer's rooms: id or name"`
	Language      string      `json:"language,omitempty" maxLength:"35" doc:"BCP 47; selects the prompts" default:"en"`
	Languages     []string    `json:"languages,omitempty" maxItems:"9" doc:"Languages that callers first choose from with DTMF 1, 2 and so on. Without a choice, language applies" example:"en,de"`
	EarlyMedia    bool        `json:"earlyMedia,omitempty" doc:"The call is answered and charged only on entering the room. The carrier must pass early media and DTMF"`
	ShowsWithheld bool        `json:"showsWithheld,omitempty" doc:"Lets the customer read withheld numbers of its callers in the records, as for a toll-free number"`
	Callback      bool        `json:"callback,omitempty" doc:"Calls are not answered, and the caller is called back"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"Makes it an account's number whose calls are forwarded to a SIP URI"`
	ApplicationID string      `json:"applicationId,omitempty" maxLength:"255" doc:"Routes its calls to this customer application: id or name"`
}

// AccessNumberEdit changes only the fields that are set.
type AccessNumberEdit struct {
	Number        *string     `json:"number,omitempty" minLength:"1" maxLength:"64" doc:"In any common notation with the country code, or the digits that the carrier sends" example:"+1 866 555 2637"`
	CodeSpace     *string     `json:"codeSpace,omitempty" minLength:"1" maxLength:"255"`
	RoomID        *string     `json:"roomId,omitempty" maxLength:"255" doc:"Id or name; empty: callers are asked for a code"`
	CustomerID    *string     `json:"customerId,omitempty" maxLength:"255" doc:"Id or name. Empty: it reaches the rooms of all customers"`
	Language      *string     `json:"language,omitempty" maxLength:"35" doc:"BCP 47; selects the prompts"`
	Languages     *[]string   `json:"languages,omitempty" maxItems:"9" doc:"Languages that callers choose from with DTMF 1, 2 and so on. An empty list removes the menu"`
	EarlyMedia    *bool       `json:"earlyMedia,omitempty"`
	ShowsWithheld *bool       `json:"showsWithheld,omitempty" doc:"For calls that begin afterwards"`
	Forwarding    *Forwarding `json:"forwarding,omitempty" doc:"For a forwarded number; replaces all forwarding settings"`
	ApplicationID *string     `json:"applicationId,omitempty" minLength:"1" maxLength:"255" doc:"Routes its calls to this customer application: id or name"`

	Application *string `json:"application,omitempty" enum:"conference,forward,callback,program" doc:"A change clears the old destination"`
}

// CallRule decides how an incoming call is authorized.
type CallRule struct {
	ID        string `json:"id"`
	Position  int    `json:"position" doc:"Rules are tried by ascending position"`
	Source    string `json:"source,omitempty" doc:"Network; empty: any" example:"192.0.2.0/24"`
	Transport string `json:"transport,omitempty" doc:"Empty: any"`
	Called    string `json:"called,omitempty" doc:"Pattern for the called number: * matches any sequence, ? one character. Empty: any"`
	Action    string `json:"action" enum:"trust,digest,refuse"`
}

// NewCallRule is the request to create a rule.
type NewCallRule struct {
	Position  int    `json:"position" minimum:"-1000000000" maximum:"1000000000" doc:"Unique. The first rule whose fields all match decides"`
	Source    string `json:"source,omitempty" maxLength:"64" doc:"Network in CIDR form; empty: any" example:"192.0.2.0/24"`
	Transport string `json:"transport,omitempty" enum:"udp,tcp,tls,mtls,ws,wss" doc:"mtls is TLS with a carrier's client certificate. Default: any"`
	Called    string `json:"called,omitempty" maxLength:"255"`
	Action    string `json:"action" enum:"trust,digest,refuse" doc:"trust: by source address; digest: by username and password"`
}

// CallRuleEdit changes only the fields that are set.
type CallRuleEdit struct {
	Position  *int    `json:"position,omitempty" minimum:"-1000000000" maximum:"1000000000"`
	Source    *string `json:"source,omitempty" maxLength:"64" doc:"Network in CIDR form; empty: any" example:"192.0.2.0/24"`
	Transport *string `json:"transport,omitempty" enum:",udp,tcp,tls,mtls,ws,wss" doc:"Empty: any"`
	Called    *string `json:"called,omitempty" maxLength:"255" doc:"Empty: any"`
	Action    *string `json:"action,omitempty" enum:"trust,digest,refuse"`
}

// SIPUser may call with a password.
type SIPUser struct {
	Username    string          `json:"username" doc:"In a SIP domain: NAME@DOMAIN"`
	Realm       string          `json:"realm"`
	AccountID   string          `json:"accountId"`
	AccountName string          `json:"accountName,omitempty"`
	CallsOut    bool            `json:"callsOut" doc:"It may dial outside numbers, within its account's limits"`
	Name        string          `json:"name,omitempty" doc:"Display name that called phones show" example:"Alice Smith"`
	Number      string          `json:"number,omitempty" doc:"Caller ID of its outside calls. Absent: the account's" example:"4989123452"`
	Extension   string          `json:"extension,omitempty" doc:"The digits that its colleagues dial" example:"101"`
	PickupGroup string          `json:"pickupGroup,omitempty" doc:"Users with the same value pick up one another's calls by the group code"`
	RecordCalls string          `json:"recordCalls,omitempty" enum:"always,off" doc:"Absent: on demand, if the customer may record calls"`
	VoiceMail   string          `json:"voiceMail,omitempty" enum:"on,off" doc:"Unanswered calls go to its mailbox. Absent: as the customer's"`
	Email       string          `json:"email,omitempty" doc:"Address of the person who uses the phone"`
	Forwarding  *CallForwarding `json:"forwarding,omitempty" doc:"In lists and in GET. Absent if nothing is set"`
	Phones      []Phone         `json:"phones,omitempty" doc:"Registered phones at all reachable sites"`
	PBX
}

// Phone is a registered phone.
type Phone struct {
	Contact   string    `json:"contact"`
	Agent     string    `json:"agent,omitempty" doc:"Its User-Agent"`
	Source    string    `json:"source" doc:"Its source address"`
	Transport string    `json:"transport"`
	Node      Place     `json:"node" doc:"The node that it registered with"`
	Until     time.Time `json:"until" doc:"When the registration expires"`
	Push      string    `json:"push,omitempty" doc:"The provider by which a push gateway wakes it. Its token is never shown" example:"apns"`
	Device    string    `json:"device,omitempty" doc:"The name of its device. Absent if it uses the user's password"`
}

// SIPUserEdit changes only the fields that are set.
type SIPUserEdit struct {
	Username *string `json:"username,omitempty" minLength:"1" maxLength:"128" pattern:"^[A-Za-z0-9._~!$&'()*+,;=-]+(@[A-Za-z0-9.-]+)?$" patternDescription:"characters that need no escaping in a SIP URI" doc:"New username. Requires the password, because both are stored in one digest hash"`
	Account  *string `json:"account,omitempty" minLength:"1" maxLength:"255" doc:"Id or name"`
	Password *string `json:"password,omitempty" minLength:"8" maxLength:"128" writeOnly:"true" doc:"Only its hashes are stored"`
	CallsOut *bool   `json:"callsOut,omitempty" doc:"It may dial outside numbers, within its account's limits"`
	Name     *string `json:"name,omitempty" maxLength:"64" doc:"Display name that called phones show; empty removes it" example:"Alice Smith"`
	Number   *string `json:"number,omitempty" maxLength:"64" doc:"Caller ID of its outside calls: an access number of its customer. Empty: the account's" example:"+49 89 123452"`
	SIPUserOffice

	PasswordHash *string `json:"passwordHash,omitempty" maxLength:"300" writeOnly:"true" doc:"In place of password: the MD5 of USER:REALM:PASSWORD in hex. As USER:REALM:HASH, it is refused unless these are the user's"`
}

// PutSIPUser sets a user's account and password. Optional fields that are absent keep their values.
type PutSIPUser struct {
	Account  string  `json:"account" minLength:"1" maxLength:"255" doc:"Id or name"`
	Password string  `json:"password,omitempty" minLength:"8" maxLength:"128" writeOnly:"true" doc:"Only its hashes are stored"`
	Realm    string  `json:"realm,omitempty" maxLength:"128" doc:"If given, the node's realm or the customer's SIP domain"`
	CallsOut *bool   `json:"callsOut,omitempty" doc:"It may dial outside numbers, within its account's limits. Default for a new user: true"`
	Name     *string `json:"name,omitempty" maxLength:"64" doc:"Display name that called phones show; empty removes it" example:"Alice Smith"`
	Number   *string `json:"number,omitempty" maxLength:"64" doc:"Caller ID of its outside calls: an access number of its customer. Empty: the account's" example:"+49 89 123452"`
	SIPUserOffice

	PasswordHash string `json:"passwordHash,omitempty" maxLength:"300" writeOnly:"true" doc:"In place of password: the MD5 of USER:REALM:PASSWORD in hex. As USER:REALM:HASH, it is refused unless these are the user's"`
}

// Token authenticates an API client.
type Token struct {
	ID            string    `json:"id"`
	Name          string    `json:"name"`
	Role          string    `json:"role" enum:"operator,reseller,customer,readonly,account"`
	CustomerID    string    `json:"customerId,omitempty"`
	CustomerName  string    `json:"customerName,omitempty"`
	AccountID     string    `json:"accountId,omitempty"`
	AccountName   string    `json:"accountName,omitempty"`
	CustomerIDs   *[]string `json:"customerIds,omitempty" doc:"A reseller's customers"`
	CustomerNames *[]string `json:"customerNames,omitempty" doc:"In the order of customerIds"`
	Ceiling       *Ceiling  `json:"ceiling,omitempty" doc:"Of a reseller"`
	CreatedAt     time.Time `json:"createdAt"`
	ExpiresAt     time.Time `json:"expiresAt,omitzero"`
}

// NewToken is the request to create a token.
type NewToken struct {
	Name       string    `json:"name" minLength:"1" maxLength:"100" pattern:"^[\\p{L}\\p{N}][\\p{L}\\p{N} ._@-]*$" patternDescription:"letters, digits, spaces and . _ @ -" doc:"Identifies its user in histories, ledgers and logs" example:"billing-export"`
	Role       string    `json:"role" enum:"operator,reseller,customer,readonly,account" doc:"operator: full access; reseller: manages a set of customers; customer: full access to one customer; readonly: read access to one customer; account: the calls, conferences and usage of one account"`
	CustomerID string    `json:"customerId,omitempty" maxLength:"64" doc:"Required for customer and readonly; not allowed for operator and reseller"`
	Account    string    `json:"account,omitempty" maxLength:"255" doc:"Required for the role account: id or name"`
	Customers  *[]string `json:"customers,omitempty" maxItems:"500" doc:"Required for the role reseller: ids or names"`
	Ceiling    *Ceiling  `json:"ceiling,omitempty" doc:"The highest limits that a reseller may give its accounts"`
	ExpiresAt  time.Time `json:"expiresAt,omitzero" doc:"Absent: never"`
}

// TokenEdit changes only the fields that are set.
type TokenEdit struct {
	Name      *string    `json:"name,omitempty" minLength:"1" maxLength:"100" pattern:"^[\\p{L}\\p{N}][\\p{L}\\p{N} ._@-]*$" patternDescription:"letters, digits, spaces and . _ @ -" doc:"New name"`
	ExpiresAt *time.Time `json:"expiresAt,omitempty" doc:"Expiry time, in the future"`
	Customers *[]string  `json:"customers,omitempty" minItems:"1" maxItems:"500" doc:"Replaces a reseller's customers: ids or names"`
	Ceiling   *Ceiling   `json:"ceiling,omitempty" doc:"Replaces a reseller's ceiling; {} removes it"`
}

// TokenSecret is a new token with its secret, which is returned only once.
type TokenSecret struct {
	Token
	Secret string `json:"secret" doc:"Send it as Authorization: Bearer SECRET. It cannot be read again"`
}

// Page is one page of a list.
type Page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Cursor: pass it as ?after= for the next page. Absent on the last page"`
	Source
}
