package v1

import (
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Customer is a tenant.
type Customer struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Domain    string    `json:"domain,omitempty" doc:"Its own SIP domain" example:"acme.example.com"`
	BlockedBy string    `json:"blockedBy,omitempty" enum:"operator,reseller" doc:"Absent unless the customer is blocked"`
	CreatedAt time.Time `json:"createdAt"`
	RemovedAt time.Time `json:"removedAt,omitzero" doc:"Absent unless it is removed"`
}

// Rename is a request to rename an object.
type Rename struct {
	Name string `json:"name" minLength:"1" maxLength:"255" doc:"New name"`
}

// NewCustomer is the request to create a customer.
type NewCustomer struct {
	Name   string `json:"name" minLength:"1" maxLength:"255" doc:"Unique" example:"Acme"`
	Domain string `json:"domain,omitempty" maxLength:"255" doc:"Its own SIP domain. Operators only" example:"acme.example.com"`
}

// CustomerEdit changes only the fields that are set.
type CustomerEdit struct {
	Name   *string `json:"name,omitempty" minLength:"1" maxLength:"255" doc:"New name"`
	Domain *string `json:"domain,omitempty" maxLength:"255" doc:"Its own SIP domain; empty removes it. Operators only. Fixed while it has users"`
}

// Account owns rooms and pays for them.
type Account struct {
	ID              string        `json:"id"`
	CustomerID      string        `json:"customerId"`
	CustomerName    string        `json:"customerName,omitempty"`
	Name            string        `json:"name"`
	Currency        string        `json:"currency" example:"USD"`
	TariffID        string        `json:"tariffId"`
	TariffName      string        `json:"tariffName,omitempty" doc:"Shown to operators only"`
	ProductID       string        `json:"productId,omitempty" doc:"A product, whose tariffs take precedence over the account's own"`
	ProductName     string        `json:"productName,omitempty" doc:"Shown to operators only"`
	Balance         money.Amount  `json:"balance" doc:"The sum of the account's ledger" example:"100.00"`
	CreditLimit     money.Amount  `json:"creditLimit" doc:"How far below zero the balance may go" example:"0.00"`
	Reserved        money.Amount  `json:"reserved" doc:"Amount reserved for active stays" example:"0.15"`
	Funds           money.Amount  `json:"funds" doc:"Available funds: balance + creditLimit - reserved" example:"99.85"`
	Leased          money.Amount  `json:"leased,omitzero" doc:"Part of the funds that nodes have leased for future calls" example:"8.00"`
	Blocked         bool          `json:"blocked" doc:"It gets no new call, and its live calls get no further funds"`
	BlockedBy       string        `json:"blockedBy,omitempty" enum:"operator,reseller,customer" doc:"Who has blocked it; customer: it is blocked with its customer"`
	MaxCallSeconds  int           `json:"maxCallSeconds" doc:"A call is ended this long after its answer; 0 is no limit"`
	MaxInbound      int           `json:"maxInboundCalls" doc:"Concurrent calls from outside the customer to its phones and applications; 0 is no limit"`
	LowBalance      *money.Amount `json:"lowBalance,omitempty" doc:"Balance below which a webhook event is sent. Absent: no event" example:"10.00"`
	OfflineCredit   *money.Amount `json:"offlineCredit,omitempty" doc:"Amount that it may spend per site while the database is unavailable. Absent: the nodes' default" example:"5.00"`
	MaxParticipants int           `json:"maxParticipants" doc:"Limit across all conferences of the account; 0 is no limit"`
	AdHoc           bool          `json:"adHocConferences" doc:"The account may own ad-hoc conferences"`
	Video           bool          `json:"video" doc:"Its rooms and calls may have video"`
	MaxVideo        int           `json:"maxVideoParticipants" doc:"Participants who send or receive video at once; 0 is no limit"`
	Calls           AccountCalls  `json:"calls"`
	CreatedAt       time.Time     `json:"createdAt"`
	RemovedAt       time.Time     `json:"removedAt,omitzero" doc:"Absent unless it is removed"`
}

// AccountCalls are an account's limits on outbound calls.
type AccountCalls struct {
	To        []string     `json:"to" nullable:"false" doc:"Prefixes that may be called, with the country code. * allows all; an empty list allows domestic numbers, except premium-rate ones"`
	PerMinute money.Amount `json:"perMinute" doc:"Maximum price of a minute, also of the first one with its fees" example:"0.50"`
	AtOnce    int          `json:"atOnce" doc:"Maximum number of concurrent outbound calls"`
	ADay      money.Amount `json:"aDay" doc:"Maximum cost of outbound calls per day (UTC)" example:"20.00"`
	From      string       `json:"from,omitempty" doc:"Caller ID. Absent: an access number of the room"`
	Domestic  string       `json:"domestic,omitempty" doc:"If to is empty: the node's country, or none if it has none and so allows no number" example:"US"`
}

// NoCountry in AccountCalls.Domestic means that the account may call no number through a carrier.
const NoCountry = "none"

// AccountCallsEdit changes only the fields that are set.
type AccountCallsEdit struct {
	To        *[]string     `json:"to,omitempty" maxItems:"300" doc:"Prefixes that may be called, with the country code. * allows all; an empty list allows domestic numbers, except premium-rate ones" example:"[\"+49\",\"+43\"]"`
	PerMinute *money.Amount `json:"perMinute,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.50" doc:"Maximum price of a minute, also of the first one with its fees" example:"0.50"`
	AtOnce    *int          `json:"atOnce,omitempty" minimum:"0" maximum:"1000000000" doc:"Maximum number of concurrent outbound calls"`
	ADay      *money.Amount `json:"aDay,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 20.00" doc:"Maximum cost of outbound calls per day (UTC)" example:"20.00"`
	From      *string       `json:"from,omitempty" maxLength:"64" doc:"Caller ID, which must belong to the account. Empty: an access number of the room" example:"+49 89 123456"`
}

// NewAccount is the request to create an account.
type NewAccount struct {
	CustomerID      string       `json:"customerId" minLength:"1" maxLength:"255" doc:"The account's customer: id or name"`
	Name            string       `json:"name" minLength:"1" maxLength:"255" doc:"Unique display name" example:"conf1234"`
	TariffID        string       `json:"tariffId" minLength:"1" maxLength:"64" doc:"Id or name of the tariff, which sets the account's currency"`
	ProductID       string       `json:"productId,omitempty" maxLength:"255" doc:"Id or name of a product in the same currency"`
	OpeningBalance  money.Amount `json:"openingBalance,omitempty" pattern:"^-?[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 100.00" doc:"Becomes the first ledger entry" example:"100.00"`
	CreditLimit     money.Amount `json:"creditLimit,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 50.00" example:"0.00"`
	MaxParticipants int          `json:"maxParticipants,omitempty" minimum:"0" maximum:"1000000000" doc:"0 is no limit"`
	Blocked         bool         `json:"blocked,omitempty"`
}

// AccountLimits changes only the fields that are set.
type AccountLimits struct {
	Name            *string       `json:"name,omitempty" minLength:"1" maxLength:"255" doc:"New name"`
	TariffID        *string       `json:"tariffId,omitempty" maxLength:"255" doc:"Id or name. Active stays keep their prices"`
	ProductID       *string       `json:"productId,omitempty" maxLength:"255" doc:"Id or name; empty: none"`
	CreditLimit     *money.Amount `json:"creditLimit,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 50.00" example:"50.00"`
	LowBalance      *string       `json:"lowBalance,omitempty" pattern:"^(-?[0-9]{1,12}(\\.[0-9]{1,6})?)?$" patternDescription:"a decimal such as 10.00, or empty" doc:"Balance below which a webhook event is sent. Empty: no event" example:"10.00"`
	OfflineCredit   *string       `json:"offlineCredit,omitempty" pattern:"^([0-9]{1,12}(\\.[0-9]{1,6})?)?$" patternDescription:"a decimal such as 5.00, or empty" doc:"Amount that it may spend per site while the database is unavailable. 0: none. Empty: the nodes' default" example:"5.00"`
	MaxParticipants *int          `json:"maxParticipants,omitempty" minimum:"0" maximum:"1000000000" doc:"0 is no limit"`
	Blocked         *bool         `json:"blocked,omitempty" doc:"Live calls end when their reservation is used up. A reseller cannot lift the operator's block"`
	MaxCallSeconds  *int          `json:"maxCallSeconds,omitempty" minimum:"0" maximum:"604800" doc:"For calls that begin afterwards; 0 is no limit"`
	MaxInbound      *int          `json:"maxInboundCalls,omitempty" minimum:"0" maximum:"1000000000" doc:"0 is no limit"`
	AdHoc           *bool         `json:"adHocConferences,omitempty" doc:"false refuses new ad-hoc conferences and participants"`
	Video           *bool         `json:"video,omitempty" doc:"false turns video off, also in live calls within a minute"`
	MaxVideo        *int          `json:"maxVideoParticipants,omitempty" minimum:"0" maximum:"1000000000" doc:"0 is no limit"`

	Calls *AccountCallsEdit `json:"calls,omitempty" doc:"Outbound call limits; only the given fields change"`
}

// NewEntry adds to an account's ledger.
type NewEntry struct {
	ID       string       `json:"id,omitempty" format:"uuid" doc:"Idempotency key chosen by the client: a repeated request creates one entry. Empty: the node generates one"`
	Amount   money.Amount `json:"amount" pattern:"^-?[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 50.00" doc:"In the account's currency" example:"50.00"`
	Currency string       `json:"currency,omitempty" maxLength:"3" doc:"If given, it must equal the account's currency, which guards against mistakes" example:"USD"`
	Reason   string       `json:"reason,omitempty" maxLength:"255" doc:"Required for adjustments" example:"invoice 2026-0017"`
}

// LedgerEntry is one change of a balance. Entries are never changed or removed.
type LedgerEntry struct {
	ID        string       `json:"id"`
	AccountID string       `json:"accountId"`
	At        time.Time    `json:"at"`
	Kind      string       `json:"kind" enum:"usage,top-up,refund,adjustment,correction"`
	Amount    money.Amount `json:"amount" doc:"Negative for a debit" example:"-0.90"`
	Balance   money.Amount `json:"balance" doc:"Balance after this entry" example:"99.10"`
	Currency  string       `json:"currency"`
	XDRID     string       `json:"xdrId,omitempty" doc:"The usage record that was charged"`
	Reason    string       `json:"reason,omitempty"`
	Parties   string       `json:"parties,omitempty" doc:"Who called whom, read from the usage record for as long as that has it"`
	Author    string       `json:"author"`
}
