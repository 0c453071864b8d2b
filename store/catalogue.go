package store

import (
	"cmp"
	"net/netip"
	"strings"
	"time"
)

// Customer is a tenant. No customer sees or reaches what belongs to another.
type Customer struct {
	ID        CustomerID
	Name      string // unique; normalized by CleanName
	CreatedAt time.Time
	// BlockedBy is empty unless the customer is blocked. Its accounts are then blocked too.
	BlockedBy Blocker `json:",omitzero"`
	// RemovedAt is the time of removal, or zero. Removal frees the name.
	RemovedAt time.Time `json:",omitzero"`
	// Domain is the customer's own SIP domain, or empty. It is unique, and removal frees it.
	Domain string `json:",omitzero"`
}

// Application is the call handler of an access number.
type Application string

// ApplicationConference asks for an access code and joins the caller to its room.
const ApplicationConference Application = "conference"

// ApplicationForward connects the caller to an account's phone.
const ApplicationForward Application = "forward"

// ApplicationCallback does not answer, and rings the caller back.
const ApplicationCallback Application = "callback"

// ApplicationProgram lets a customer's application control the call.
const ApplicationProgram Application = "program"

// Forwarding is where the calls to an account's number go.
type Forwarding struct {
	AccountID AccountID `json:"AccountID"` // the payer, as for inbound calls
	Contact   string    `json:"Contact"`   // a SIP URI, or the tel URI of ForwardingTo
	// Trusted are the networks, addresses and names that the contact may redirect calls to; "*.example.com"
	// is all names below one.
	Trusted []string `json:"Trusted"`
	// Elsewhere allows redirects to a phone number, at the account's expense. Otherwise they are refused.
	Elsewhere bool `json:"Elsewhere"`
	// Hops is the remaining Max-Forwards of the call being forwarded; not stored.
	Hops int `json:"Hops,omitzero"`
	// Caller is the identity of the call being forwarded, or nil; not stored.
	Caller *CallerIdentity `json:"Caller,omitzero"`
	// Intercom is set if that caller has asked the phones of Contact to answer by themselves; not stored.
	Intercom bool `json:"Intercom,omitzero"`
	// AudioCodec lists that caller's codecs, as offeranswer.Codecs; not stored.
	AudioCodec string `json:"AudioCodec,omitempty"`
	// VideoCodecs are the formats that the caller offered, as package phonevideo writes them; not stored.
	VideoCodecs []string `json:"VideoCodecs,omitempty"`
}

// NoDestination is the user part of the contact of a number whose customer has not chosen a destination. Nodes of any release refuse
// its calls, like those to a removed user.
const NoDestination = "no-destination"

// ForwardingTo returns a forwarding to the digits of a phone number.
func ForwardingTo(payer AccountID, number string) Forwarding {
	return Forwarding{AccountID: payer, Contact: "tel:+" + number}
}

// Number returns the digits of the target phone number, or "" if the target is a SIP URI.
func (f Forwarding) Number() string {
	if number, is := strings.CutPrefix(f.Contact, "tel:+"); is {
		return number
	}
	return ""
}

// AccessNumber is a number that callers dial.
type AccessNumber struct {
	ID          AccessNumberID `json:"ID"`
	Number      string         `json:"Number"` // digits as the carrier sends them, no plus sign; unique
	Application Application    `json:"Application"`
	// CodeSpace is the set of access codes that this number accepts. Numbers of
	// one service (a toll-free and fifty local ones) share a code space; a code
	// is unique within it, hence on each of its numbers.
	CodeSpace string `json:"CodeSpace"`
	// RoomID, when set, is the number's own room: callers need no code and are guests.
	RoomID RoomID `json:"RoomID"`
	// CustomerID, when set, keeps the number for the rooms of one customer.
	CustomerID CustomerID `json:"CustomerID"`
	Language   string     `json:"Language"` // BCP 47, selects the prompts: "en"
	// Languages are offered by DTMF digits 1, 2 and so on, if there are at least two.
	Languages []string `json:"Languages,omitempty"`
	// EarlyMedia runs the IVR before the answer. The call is answered when the caller joins the room.
	EarlyMedia    bool          `json:"EarlyMedia,omitzero"`
	Forwarding    Forwarding    `json:"Forwarding,omitzero"`    // of ApplicationForward
	ApplicationID ApplicationID `json:"ApplicationID,omitzero"` // of ApplicationProgram
	// ShowsWithheld lets the customer read its callers' withheld numbers in the records, as the payer of a toll-free number may.
	ShowsWithheld bool `json:"ShowsWithheld,omitzero"`
}

// RuleAction is how a call-handling rule authorizes the calls it matches.
type RuleAction string

const (
	RuleTrust  RuleAction = "trust"  // by its remote address
	RuleDigest RuleAction = "digest" // by user name and password
	RuleRefuse RuleAction = "refuse"
)

// MutualTLS is the transport of a rule for peers that show the certificate of a carrier.
const MutualTLS = "mtls"

// CallRule decides how an incoming call is authorized. Rules are tried by
// ascending Position; the first that matches in all its fields decides. No
// match is a refusal.
type CallRule struct {
	ID        RuleID
	Position  int
	Source    netip.Prefix // zero: any source
	Transport string       // "udp", "tcp", "tls", MutualTLS, "ws", "wss"; empty: any
	Called    string       // a pattern over the called number, in whatever form it comes, or user name: "*" any run, "?" any one character; empty: any
	Action    RuleAction
}

// MatchSource reports whether the rule's source network contains addr.
func (r CallRule) MatchSource(addr netip.Addr) bool {
	return !r.Source.IsValid() || r.Source.Contains(addr.Unmap())
}

// SIPUser may call by digest authentication (RFC 3261 section 22, RFC 8760).
// Passwords are not kept, only their hashes with name and realm (HA1).
type SIPUser struct {
	Username  string // unique within Realm; see QualifiedName
	Realm     string
	AccountID AccountID
	HA1MD5    string // hex
	HA1SHA256 string // hex
	// CallsOut is the right to dial outside numbers, within the account's limits.
	CallsOut bool `json:",omitzero"`
	// Name is the display name that called phones show, normalized by CleanName. It may be empty.
	Name string `json:",omitzero"`
	// Number is the caller ID of the user's outside calls, written like AccessNumber.Number; empty selects the account's. It
	// belongs to the user's customer when it is set. Numbers and users can change hands, so check that again before presenting it.
	Number string `json:",omitzero"`

	// ID outlasts a change of name, and is not reused. It is empty for users of earlier releases; see Key.
	ID UserID `json:",omitzero"`
	// Extension is the user's short number within the customer, or empty. The store sets ExtensionOwner to that customer.
	Extension      string     `json:",omitzero"`
	ExtensionOwner CustomerID `json:",omitzero"`
	// PickupGroup names the colleagues whose calls the user can pick up by the group code, in any letter case. Empty is no group.
	PickupGroup string `json:",omitzero"`
	// VoiceMail sends unanswered calls to the user's mailbox. Its default is Office.VoiceMail.
	VoiceMail Switch `json:",omitzero"`
	// RecordCalls takes effect while Office.Recording allows it.
	RecordCalls RecordCalls `json:",omitzero"`
	// Email is the address of the person whose phone this is, or empty.
	Email string `json:",omitzero"`
	// PBX makes the user the trunk of a PBX.
	PBX PBX `json:",omitzero"`
	// Devices are the phones that set themselves up.
	Devices Devices `json:",omitzero"`
	// ByDevice is set, and not stored, if a request has logged in with a device's credential in place of the user's password.
	ByDevice DeviceTag `json:"-"`
}

// Key names the user's mailbox and other state within its customer.
func (u SIPUser) Key() string { return cmp.Or(string(u.ID), u.Username) }

// OwnedUser is a SIP user with its customer, as an Auditor gets it.
type OwnedUser struct {
	SIPUser
	CustomerID CustomerID
}

// MaxDisplayName is the limit of SIPUser.Name in characters. It keeps an INVITE within a UDP datagram.
const MaxDisplayName = 64

// Address is the name with the realm, which no other user has.
func (u SIPUser) Address() string { return u.Username + "@" + u.Realm }

// TokenRole defines an API token's permissions.
type TokenRole string

const (
	TokenOperator TokenRole = "operator" // everything
	TokenCustomer TokenRole = "customer" // everything of one customer
	TokenReadOnly TokenRole = "readonly" // sees one customer's things; changes nothing
	TokenAccount  TokenRole = "account"  // the calls, conferences and usage of one account; not for people
	TokenReseller TokenRole = "reseller" // manages a set of customers, with their accounts and SIP users; not for people
)

// APIToken authenticates an API client or a signed-in person. Only a SHA-256 of the secret is stored.
type APIToken struct {
	ID         TokenID
	Name       string
	Hash       string // hex SHA-256 of the secret
	Role       TokenRole
	CustomerID CustomerID  // empty for TokenOperator and TokenReseller
	AccountID  AccountID   // of a TokenAccount
	Customers  CustomerSet // of a TokenReseller
	Ceiling    Ceiling     // likewise
	CreatedAt  time.Time
	ExpiresAt  time.Time // zero: never
	// PersonID is the signed-in person, if the token is a session.
	PersonID PersonID
	Device   string // the session's user agent and address
	UserKey  string // of an employee's session; see Employment
}

// Page bounds a listing. Listings are ordered by id, hence by creation time.
type Page struct {
	After string `json:"After"` // the last id of the page before; empty: from the start
	Limit int    `json:"Limit"` // 1 to 1000; 0 means 100
	// Newest lists from the end: After is then the first id of the page before. Conferences,
	// calls and ledger entries can be listed so.
	Newest bool `json:"Newest,omitzero"`
	// Removed lists only removed objects. It applies to customers, accounts and tariffs.
	Removed bool `json:"Removed,omitzero"`
	// Search narrows the lists of named objects, conferences, recordings and transcripts. It is not sent to other nodes.
	Search Search `json:"-"`
	// WithDevices lists only the SIP users that have devices. It is not sent to other nodes.
	WithDevices bool `json:"-"`
	// WithoutCalls leaves two-party calls out of a list of conferences. It is not sent to other nodes.
	WithoutCalls bool `json:"-"`
}
