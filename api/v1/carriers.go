package v1

import (
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Carrier takes calls to the outside.
type Carrier struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	Address    string   `json:"address"`
	Transport  string   `json:"transport"`
	Username   string   `json:"username,omitempty"`
	Before     string   `json:"before"`
	Codecs     []string `json:"codecs" nullable:"false"`
	TariffID   string   `json:"tariffId,omitempty"`
	TariffName string   `json:"tariffName,omitempty"`
	Off        bool     `json:"off"`
	Register   bool     `json:"register" doc:"The nodes send REGISTER to it"`
	AtOnce     int      `json:"atOnce" doc:"Maximum concurrent calls from all nodes; 0 is no limit"`
	PerSecond  int      `json:"perSecond" doc:"Maximum calls per second; 0 is no limit"`

	SIP   CarrierSIP   `json:"sip,omitzero" required:"false" doc:"Absent if all these settings have their defaults"`
	State CarrierState `json:"state"`

	Warnings []string `json:"warnings,omitempty" doc:"References to things that do not exist. Returned only when it is saved"`
}

// CarrierSIP adapts requests to what a carrier expects.
type CarrierSIP struct {
	FromDomain     string   `json:"fromDomain,omitempty" maxLength:"253" doc:"Host in From. Default: the host of address if the nodes register, or else the node's address" example:"example.net"`
	FromUser       string   `json:"fromUser,omitempty" maxLength:"255" doc:"Fixed user in From. The caller ID is then only in the identity header"`
	IdentityHeader string   `json:"identityHeader,omitempty" enum:"asserted,preferred,none" doc:"Sends P-Asserted-Identity, P-Preferred-Identity or neither. Default: asserted"`
	Privacy        string   `json:"privacy,omitempty" enum:"anonymous,header" doc:"A withheld number is sent with Privacy: id and an anonymous From, or with that header alone. Default: anonymous"`
	Proxy          string   `json:"proxy,omitempty" maxLength:"255" doc:"Outbound proxy: HOST or HOST:PORT" example:"sbc.example.net"`
	Login          string   `json:"login,omitempty" maxLength:"255" doc:"Name in digest credentials. Default: username"`
	Headers        []string `json:"headers,omitempty" maxItems:"16" doc:"Extra headers of each INVITE" example:"[\"X-Account: 1234\"]"`
	Redirects      string   `json:"redirects,omitempty" enum:"off,same-number,any-number" doc:"Which 3xx responses are followed. any-number allows numbers that the account may call and that cost no more. Default: off"`
	RedirectHosts  []string `json:"redirectHosts,omitempty" maxItems:"64" doc:"Networks, addresses and host names to which it may redirect, besides its own. They get neither credentials nor extra headers" example:"[\"192.0.2.0/24\"]"`
	SRTP           string   `json:"srtp,omitempty" enum:"sdes,dtls,off" doc:"Keying of SRTP. Default: sdes with the transport tls, or else off"`
	TLSName        string   `json:"tlsName,omitempty" maxLength:"253" doc:"Name that its certificate must have. Default: the host of proxy, or else of address"`
	TLSWildcard    bool     `json:"tlsWildcard,omitempty" doc:"Accepts a wildcard certificate, which RFC 5922 forbids"`
	TLSCA          string   `json:"tlsCa,omitempty" maxLength:"65536" doc:"PEM certificates of the only CAs that may sign its certificate. Default: the node's CAs"`

	ForwardedCallerID string `json:"forwardedCallerId,omitempty" enum:"original,own,own-identity" doc:"Caller ID of forwarded and transferred calls: the caller's, the customer's own, or the caller's in From and the customer's in the identity header. Default: original"`
}

// CarrierState is a carrier's health, as the queried node sees it.
type CarrierState struct {
	Calls      int       `json:"calls" doc:"Active calls from this node"`
	RestsSince time.Time `json:"restsSince,omitzero" doc:"When it was marked down. It is tried last until it responds again. Absent while it is up"`
	Reached    bool      `json:"reached,omitempty" doc:"It has taken a call or answered a probe from this node since the node started"`
	Registered bool      `json:"registered" doc:"This node is registered with it"`
	Problem    string    `json:"problem,omitempty"`
}

// LowAnswerRatio says that far fewer calls through a carrier are answered than usual.
type LowAnswerRatio struct {
	Carrier string    `json:"carrier" doc:"Its name"`
	Since   time.Time `json:"since"`
	Ratio   float64   `json:"ratio" doc:"The answered part of the latest attempts, from 0 to 1"`
	Usual   float64   `json:"usual" doc:"The ratio before it fell"`
}

// CarrierHealth lists the carriers that fail at a node.
type CarrierHealth struct {
	Problems        []CarrierProblem `json:"problems"`
	PushGateways    []PushProblem    `json:"pushGateways,omitempty"`
	LowAnswerRatios []LowAnswerRatio `json:"lowAnswerRatios,omitempty"`
}

// CarrierProblem is a reason why calls to or from a carrier fail.
type CarrierProblem struct {
	Carrier string    `json:"carrier" doc:"Its name"`
	Cause   string    `json:"cause" enum:"down,rejecting,unregistered" doc:"rejecting: it answers probes, but has rejected the last calls"`
	Since   time.Time `json:"since"`
	Detail  string    `json:"detail" doc:"The last error"`
}

// PutCarrier is the request to set a carrier.
type PutCarrier struct {
	Address   string   `json:"address" minLength:"1" maxLength:"255" doc:"SIP address: HOST or HOST:PORT" example:"sip.example.net"`
	Transport string   `json:"transport,omitempty" enum:"udp,tcp,tls,dns" default:"udp" doc:"dns leaves the choice to the NAPTR and SRV records of the address"`
	Username  string   `json:"username,omitempty" maxLength:"255" doc:"Username for digest authentication. Omit it if the carrier authenticates by IP address"`
	Password  *string  `json:"password,omitempty" maxLength:"255" doc:"If omitted, the password is unchanged"`
	Before    *string  `json:"before,omitempty" maxLength:"17" doc:"Dial prefix before the country code. Default: +" example:"00"`
	Codecs    []string `json:"codecs,omitempty" maxItems:"32" doc:"Codecs to offer, by name. Default: PCMA, PCMU, G722 and G729" example:"[\"PCMA\",\"G729\"]"`
	Tariff    string   `json:"tariff,omitempty" maxLength:"255" doc:"Id or name of the tariff that gives its cost for outbound calls"`
	Off       bool     `json:"off,omitempty" doc:"Disabled: it gets no calls"`
	Register  bool     `json:"register,omitempty" doc:"Makes the nodes register with it, using the username"`
	AtOnce    int      `json:"atOnce,omitempty" minimum:"0" maximum:"1000000000" doc:"Maximum concurrent calls from all nodes; each node enforces its share. 0 is no limit"`
	PerSecond int      `json:"perSecond,omitempty" minimum:"0" maximum:"1000000000" doc:"Maximum calls per second, shared in the same way. 0 is no limit"`

	SIP *CarrierSIP `json:"sip,omitempty" doc:"Replaces all these settings. If omitted, they are unchanged"`
}

// CarrierEdit changes only the fields that are set.
type CarrierEdit struct {
	Name *string `json:"name,omitempty" minLength:"1" maxLength:"255"`
	Off  *bool   `json:"off,omitempty" doc:"Disabled: it gets no calls"`
}

// Route says that calls to some numbers may go by a carrier.
type Route struct {
	ID       string `json:"id"`
	Carrier  string `json:"carrier"`
	Prefix   string `json:"prefix"`
	Priority int    `json:"priority"`
	Weight   int    `json:"weight"`
	When     string `json:"when,omitempty"`
	Zone     string `json:"zone,omitempty"`
	Kind     string `json:"kind,omitempty" enum:"short,emergency" doc:"Absent for ordinary numbers"`
	Country  string `json:"country,omitempty"`
	PIDFLO   bool   `json:"pidfLo,omitempty"`

	LocationIDs bool `json:"locationIds,omitempty"`
}

// NewRoute is the request to create a route.
type NewRoute struct {
	Carrier  string `json:"carrier" minLength:"1" maxLength:"255" doc:"Id or name"`
	Prefix   string `json:"prefix,omitempty" maxLength:"64" doc:"Number prefix with the country code; the longest match wins. Default: all numbers" example:"+49"`
	Priority int    `json:"priority,omitempty" minimum:"0" maximum:"1000" doc:"Lower values are tried first"`
	Weight   int    `json:"weight,omitempty" minimum:"1" maximum:"1000" default:"1" doc:"Share of the calls among equally ranked routes"`
	When     string `json:"when,omitempty" maxLength:"64" doc:"Days and times when it may be used. Default: always" example:"mon-fri 08:00-18:00"`
	Zone     string `json:"zone,omitempty" maxLength:"64" doc:"Time zone of when. Default: UTC" example:"Europe/Berlin"`

	Kind    string `json:"kind,omitempty" enum:"short,emergency" doc:"prefix is then a whole number. An emergency route needs none"`
	Country string `json:"country,omitempty" maxLength:"2" doc:"Limits an emergency route to the phones in this country" example:"DE"`
	PIDFLO  bool   `json:"pidfLo,omitempty" doc:"An emergency route sends the phone's location (RFC 6442), and not only the caller ID"`

	LocationIDs bool `json:"locationIds,omitempty" doc:"An emergency route sends a location's locationId and endpointId, if it has them"`
}

// Way is a route: a carrier that a call would use.
type Way struct {
	Carrier   string        `json:"carrier"`
	RouteID   string        `json:"routeId"`
	Prefix    string        `json:"prefix"`
	Priority  int           `json:"priority"`
	PerMinute *money.Amount `json:"perMinute,omitempty" doc:"The carrier's cost per minute. Absent if unknown"`
}

// Destination is the dial plan's answer for a call.
type Destination struct {
	Kind        string   `json:"kind,omitempty" enum:"service,user,group,own-number,room,sip-host,carrier" doc:"Absent if the dial plan has no target"`
	Target      string   `json:"target,omitempty" doc:"The number, user or room that is called"`
	Allowed     bool     `json:"allowed"`
	Explanation string   `json:"explanation" doc:"Where the call goes, or why it is refused"`
	CallerID    string   `json:"callerId,omitempty" doc:"The number that a carrier or another customer is shown, or anonymous"`
	Carriers    []string `json:"carriers" doc:"In the order in which they would be tried"`
}

// CarrierUsage has the totals of a carrier's calls.
type CarrierUsage struct {
	Carrier         string        `json:"carrier"`
	Calls           int64         `json:"calls"`
	DurationSeconds int64         `json:"durationSeconds"`
	Charged         money.Amount  `json:"charged" doc:"Amount charged to accounts"`
	Currency        string        `json:"currency"`
	Cost            *money.Amount `json:"cost,omitempty" doc:"The carrier's cost per minute. Absent if unknown"`
	CostCurrency    string        `json:"costCurrency,omitempty"`
	Margin          *money.Amount `json:"margin,omitempty" doc:"Charged minus cost. Absent if the currencies differ"`
}

// NewTestCall is the request to create a test call.
type NewTestCall struct {
	Number  string `json:"number" minLength:"1" maxLength:"64" example:"+49 89 123456"`
	From    string `json:"from,omitempty" maxLength:"64" doc:"Caller ID. Default: none"`
	Carrier string `json:"carrier,omitempty" maxLength:"255" doc:"Id or name of the carrier to use. Default: chosen by the routes"`
}

// TestCall is the result of a test call.
type TestCall struct {
	CallID   string    `json:"callId" doc:"Id of the call, for its trace"`
	Outcome  string    `json:"outcome" enum:"answered,busy,no-answer,declined,no-such-number,failed"`
	Attempts []Attempt `json:"attempts" nullable:"false"`
	Codec    string    `json:"codec,omitempty"`
	Received uint64    `json:"received" doc:"RTP packets received"`
	Sent     uint64    `json:"sent" doc:"RTP packets sent"`
	HungUp   bool      `json:"hungUp" doc:"The callee hung up before the announcement ended"`
}

// CallAnswered is the outcome of a call that was answered.
const CallAnswered = "answered"

// Attempt is a call by one carrier.
type Attempt struct {
	Carrier   string    `json:"carrier"`
	Outcome   string    `json:"outcome"`
	SIPStatus int       `json:"sipStatus,omitempty"`
	Reason    string    `json:"reason,omitempty"`
	BeganAt   time.Time `json:"beganAt"`
	RangAt    time.Time `json:"rangAt,omitzero"`
	EndedAt   time.Time `json:"endedAt" doc:"When the attempt was answered or failed"`
}
