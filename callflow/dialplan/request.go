package dialplan

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Origin is the way by which a call is asked for. It decides how the destination is read, and gives no right.
type Origin uint8

const (
	FromAPI         Origin = iota
	FromRoom               // a dial-out, a callback, or the second call of a click to call
	FromApplication        // the dial verb, or a queue
	FromReferral           // the sip:refer verb: the peer makes the call
	FromForwarding         // a forwarded number; its SIP URI needs no trust, because the operator has set it
	FromTransfer           // a REFER
	FromRedirect           // a 3xx
	FromPhone              // an INVITE of a SIP user
	FromNetwork            // any other INVITE
)

// Request is a call that somebody asks for.
type Request struct {
	Origin   Origin
	To       Destination
	Customer store.CustomerID
	// Actor, Call and Wants are as in rights.Request.
	Actor rights.Actor
	Call  rights.Call
	Wants rights.Marks
	// Phone is set if the actor's phone has dialled the destination itself. Only such a request reaches an emergency service.
	Phone Phone
	// ShortRoutes is Facts.Routes for short numbers. Without it they have none.
	ShortRoutes func(routing.Short) ([]routing.Route, error)
	// Trusted are the hosts that SIP URIs may lead to, as in store.Forwarding.
	Trusted []string
	// Office is the customer's phone system. Without one there are no extensions, groups or feature codes.
	Office Office
	// IMS is set if an S-CSCF routes the request's outside calls, which then need no carrier.
	IMS *store.IMSSession
}

// Account returns the account in whose name the call is asked for.
func (r Request) Account() store.AccountID { return cmp.Or(r.Actor.OwnAccount(), r.Call.Account) }

// Destination is what was dialled.
type Destination struct {
	form    form
	text    string
	called  *telephone.Number
	room    store.RoomID
	region  telephone.Region
	feature store.Feature
}

type form uint8

const (
	typed form = iota
	user
	uri
	dialled
	admitted
	emergency
	feature
)

// Number is a telephone number as a person or a program writes it. It may also be the name of a SIP user, unless that reads as a
// full number.
func Number(text string) Destination { return Destination{form: typed, text: text} }

// User is the name of a SIP user, with or without a domain.
func User(name string) Destination { return Destination{form: user, text: name} }

// URI is a SIP URI that must be called as it is, or the address of record of a SIP user.
func URI(text string) Destination { return Destination{form: uri, text: text} }

// Any is what a phone names in a REFER or a redirect: a URI, or its user part. Phones write their own server as the host, so the host
// counts only if it is trusted.
func Any(text string) Destination { return Destination{form: dialled, text: text} }

// Called is the Request-URI of an INVITE: its user part, and the number that was read from the request.
func Called(name string, number telephone.Number) Destination {
	return Destination{form: dialled, text: name, called: &number}
}

// Admitted is a room of any account to which the requester has been admitted, so that the call needs no access code. number is the
// access number by which the requester has come, or empty.
func Admitted(room store.RoomID, number string) Destination {
	return Destination{form: admitted, text: number, room: room}
}

func (d Destination) String() string { return d.text }

func (d Destination) hasScheme() bool {
	scheme, _, found := strings.Cut(strings.ToLower(d.text), ":")
	return found && d.called == nil && (scheme == "sip" || scheme == "sips")
}
