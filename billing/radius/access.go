package radius

import (
	"cmp"
	"crypto/md5"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	wire "layeh.com/radius"
	"layeh.com/radius/rfc2865"
	"layeh.com/radius/rfc2866"
	"layeh.com/radius/rfc2869"

	"github.com/conclave-voice/conclave/store"
)

var (
	// ErrRefused means that the server refused the request. The error is a *Refusal, which has the reason.
	ErrRefused = errors.New("refused by the RADIUS server")
	// ErrNoAnswer is a timeout: no server has sent an authentic response.
	ErrNoAnswer = errors.New("timeout: no RADIUS server answers")
	// ErrAnswer means that the server accepted the request, but its allowed duration cannot be parsed.
	ErrAnswer = errors.New("invalid response from the RADIUS server")
)

// Request is an Access-Request for a caller (Stay is empty) or for a stay in a conference.
type Request struct {
	User       string // User-Name: the payer, such as the account's name; the caller's number if empty
	Password   Secret // at most 128 bytes; empty: none is sent
	Caller     string // Calling-Station-Id
	Called     string // Called-Station-Id
	Call       store.CallID
	Stay       store.ParticipantID
	Conference store.ConferenceID
	Room       store.RoomID
	Service    store.Service
	Outgoing   bool // the call is outbound
}

// Unlimited is the MaxDuration of a grant for which the server has set no limit.
const Unlimited time.Duration = math.MaxInt64

// Grant is the content of an Access-Accept.
type Grant struct {
	MaxDuration time.Duration // longest allowed time, above 0, in whole seconds; or Unlimited
	Balance     string        // the account's balance (h323-credit-amount) as the server writes it; empty: not sent
	Currency    string        // of the balance
	Message     string        // for the caller or the log; may be empty
	Interim     time.Duration // interval of the interim updates that the server wants; 0: not sent
	Class       [][]byte      // to be echoed in the stay's accounting records
}

// Refusal is a server's rejection. It matches ErrRefused, and store.ErrInsufficientFunds if the reason is lack of funds.
type Refusal struct {
	Code    int    // h323-return-code; 0: not sent
	Message string // Reply-Message; may be empty
}

func (r *Refusal) Error() string {
	text := ErrRefused.Error()
	if reason := reasons[r.Code]; reason != "" {
		text += ": " + reason
	} else if r.Code != 0 {
		text += fmt.Sprintf(": return code %d", r.Code)
	}
	if r.Message != "" {
		text += fmt.Sprintf(": %q", r.Message)
	}
	return text
}

// Is supports errors.Is for ErrRefused and store.ErrInsufficientFunds.
func (r *Refusal) Is(kind error) bool {
	return kind == ErrRefused || kind == store.ErrInsufficientFunds && slices.Contains([]int{4, 6, 12, 114}, r.Code)
}

// reasons are the return codes of Cisco's prepaid applications that say no. Others say that
// the call may be made, in a special way.
var reasons = map[int]string{
	1: "invalid account number", 2: "invalid password", 3: "account in use", 4: "zero balance", 5: "card expired",
	6: "credit limit reached", 7: "user denied", 8: "service not available", 9: "called number blocked",
	10: "too many retries", 11: "invalid argument", 12: "insufficient balance", 14: "invalid card number", 114: "funds are locked",
}

// accessRequest is the Access-Request for r.
func (c *Config) accessRequest(r Request, at time.Time, secret Secret) (*wire.Packet, error) {
	p := wire.New(wire.CodeAccessRequest, []byte(secret))
	a := attributes{p}
	a.text(rfc2865.UserName_Type, cmp.Or(r.User, r.Caller)) // the caller, as RFC 2865 section 5.6 has it for Call-Check
	if err := c.password(p, r.Password); err != nil {
		return nil, err
	}
	c.nas(a)
	service := rfc2865.ServiceType_Value_CallCheck
	if r.Stay != "" {
		service = rfc2865.ServiceType_Value_LoginUser
	}
	a.number(rfc2865.ServiceType_Type, uint32(service))
	a.text(rfc2865.CallingStationID_Type, r.Caller)
	a.text(rfc2865.CalledStationID_Type, r.Called)
	a.text(rfc2866.AcctSessionID_Type, string(r.Stay))
	a.number(rfc2869.EventTimestamp_Type, uint32(at.Unix()))
	c.leg(a, r.Call, r.Stay, r.Outgoing)
	a.pair("conference-id", string(r.Conference))
	a.pair("room-id", string(r.Room))
	a.service(r.Service)
	return p, nil
}

// password adds one, hidden as the RFC has it.
func (c *Config) password(p *wire.Packet, password Secret) error {
	if password == "" {
		return nil
	}
	if !c.CHAP {
		if err := rfc2865.UserPassword_SetString(p, string(password)); err != nil {
			return fmt.Errorf("a password of %d bytes; at most 128 can be sent: %w", len(password), err)
		}
		return nil
	}
	// RFC 2865 section 5.3. The challenge is an attribute of its own, since some servers do
	// not take the packet's authenticator for it.
	id := p.Identifier // a random one
	sum := md5.Sum(slices.Concat([]byte{id}, []byte(password), p.Authenticator[:]))
	p.Add(rfc2865.CHAPPassword_Type, append([]byte{id}, sum[:]...))
	p.Add(rfc2865.CHAPChallenge_Type, slices.Clone(p.Authenticator[:]))
	return nil
}

// nas says who asks.
func (c *Config) nas(a attributes) {
	a.text(rfc2865.NASIdentifier_Type, c.Identifier)
	switch address := c.NASAddress.Unmap(); {
	case address.Is4():
		a.Add(rfc2865.NASIPAddress_Type, address.AsSlice())
	case address.IsValid():
		a.Add(nasIPv6Address, address.AsSlice())
	}
	a.number(rfc2865.NASPortType_Type, uint32(rfc2865.NASPortType_Value_Virtual))
}

// nasIPv6Address is the attribute NAS-IPv6-Address (RFC 3162 section 2.1).
const nasIPv6Address wire.Type = 95

// leg adds the attributes that identify the call and the stay. Servers group by h323-conf-id, so that is the stay's id: a call may have
// several stays.
func (c *Config) leg(a attributes, call store.CallID, stay store.ParticipantID, outgoing bool) {
	id, origin := cmp.Or(string(stay), string(call)), "answer"
	if outgoing {
		origin = "originate"
	}
	a.vendor(confID, conference(id))
	a.vendor(incomingConfID, conference(string(call)))
	a.vendor(callOrigin, origin)
	a.vendor(callType, "VoIP")
	a.vendor(gatewayID, c.Gateway)
}

// grantOf reads an answer to an Access-Request. The error is a *Refusal, or ErrAnswer.
func grantOf(p *wire.Packet) (Grant, error) {
	messages, _ := rfc2865.ReplyMessage_GetStrings(p)
	message := strings.ToValidUTF8(strings.Join(messages, " "), "?")
	text, _ := vendorText(p, returnCode)
	code, _ := strconv.Atoi(strings.TrimSpace(text))
	if p.Code != wire.CodeAccessAccept || reasons[code] != "" {
		return Grant{}, &Refusal{Code: code, Message: message}
	}
	g := Grant{MaxDuration: Unlimited, Message: message}
	if text, found := vendorText(p, creditTime); found {
		seconds, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32)
		if err != nil {
			return Grant{}, fmt.Errorf("%w: %s is %q, and should be seconds", ErrAnswer, creditTime.name, text)
		}
		g.MaxDuration = time.Duration(seconds) * time.Second
	}
	if timeout, err := rfc2865.SessionTimeout_Lookup(p); err == nil {
		g.MaxDuration = min(g.MaxDuration, time.Duration(timeout)*time.Second)
	}
	if g.MaxDuration == 0 {
		return Grant{}, &Refusal{Code: 12, Message: message}
	}
	g.Balance, _ = vendorText(p, creditAmount)
	g.Currency, _ = vendorText(p, creditCurrency)
	g.Interim = time.Duration(rfc2869.AcctInterimInterval_Get(p)) * time.Second
	g.Class, _ = rfc2865.Class_Gets(p)
	return g, nil
}
