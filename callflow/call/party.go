package call

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Anonymous is the name of a party that withholds its identity (RFC 3323 section 4.1.1.3).
const Anonymous = store.Anonymous

// ErrNotAsserted refuses to call a caller back.
var ErrNotAsserted = errors.New("the caller's number is only claimed: no trust rule that names a network has admitted the call")

// Party describes the remote party, beyond the numbers in the call's record.
type Party struct {
	// Name is the display name that its endpoint has sent.
	Name string
	// Trusted is set for a call from a trusted network, such as a carrier.
	Trusted bool
	// Asserted is set if that network vouches for the caller's number, so that an account may pay for calling it back.
	Asserted bool
	// User is the SIP user that the caller has authenticated as, or whose phone was called, if any.
	User string
	// MobileOf is the SIP user whose mobile was called, if any. The party appears under that name, but has none of the user's rights.
	MobileOf string
	// Login is the zero value unless the call is with that user's phone.
	Login Login
	// Contact is that header of the INVITE of a user's phone, until a failover.
	Contact string
	// Emergency is set for both legs of an emergency call or its callback.
	Emergency *store.Emergency
	// Local is set for a call that the called number's own customer has passed on inside the cluster.
	Local bool
	// FromConference is set if such a call invites to a conference.
	FromConference bool
	// Role is the role that the caller's credentials grant, if any.
	Role store.Role
	// Guesser is the identity for which wrong access codes count.
	Guesser screening.Guesser
	// Hops is the Max-Forwards of calls on the party's behalf.
	Hops int
	// ByAddress is set if the party was called as a SIP user or URI, and not by a number, or has picked such a call up.
	ByAddress bool
	// Ordered is set if a receptionist has had the party called, and not on behalf of a caller.
	Ordered bool
	// Shown is the number of the other party, once the endpoint has been told of one; see Connected.
	Shown string
	// Invite is set for an inbound call to a customer application, until a failover.
	Invite *callinfo.Invite

	// The following fields are as in store.CallerIdentity. A failover keeps only Customer and Outside.

	Customer   store.CustomerID
	Outside    string
	Verstat    string
	Diversions []store.Diversion
	Headers    []store.Header
	IMS        *store.IMSSession
}

// CheckHops returns a rejection if the call may not be forwarded any further.
func (p *Party) CheckHops() *Rejection {
	if p.Hops > 0 {
		return nil
	}
	return &Rejection{Status: 483, Step: "forward", Detail: "the call was passed on too often"}
}

// LocalName returns User as records and colleagues write it.
func (p Party) LocalName() string { return store.LocalName(p.User) }

// Outgoing reports whether this side has made the call.
func (c *Call) Outgoing() bool { return c.Row.Direction == Outbound }

// Numbers returns the number of the remote party and that of this side, whichever has called.
func (c *Call) Numbers() (remote, local string) {
	if c.Outgoing() {
		return cmp.Or(store.LocalName(c.Party.MobileOf), c.Row.To), c.Row.From
	}
	return c.Row.From, c.Row.To
}

// PublicName returns the name by which other callers know the remote party.
func (c *Call) PublicName() string {
	remote, _ := c.Numbers()
	switch {
	case c.Row.Withheld:
		return Anonymous
	case len(remote) <= store.MaxExtension && c.Charge.Stay != nil && c.Charge.Stay.Participant.ByCarrier(): // no country code
	case c.Outgoing() && !c.Party.ByAddress && c.Party.MobileOf == "":
		return c.Node.Country.Read("+" + remote).String()
	}
	return remote
}

// Identity returns the remote party's identity, for the calls that Call.Payer makes on its behalf.
func (c *Call) Identity() store.CallerIdentity {
	p := &c.Party
	id := store.CallerIdentity{
		Name: p.Name, Asserted: p.Asserted, Withheld: c.Row.Withheld, Verstat: p.Verstat, User: p.User, Customer: p.Customer,
		Outside: p.Outside, Diversions: p.Diversions, Headers: p.Headers,
	}
	id.Number, _ = c.Numbers()
	if !id.Withheld {
		id.Number = c.CallerID(c.PublicName(), c.Payer.Customer)
	}
	if p.MobileOf != "" {
		id.User, id.Customer = p.MobileOf, c.Row.CustomerID
	}
	if c.Outgoing() {
		return id
	}
	if p.Customer != "" && p.Customer != c.Payer.Customer { // another customer's user arrives as it would from a carrier
		id.User, id.Customer, id.Outside = "", "", ""
		if p.Outside != "" {
			id.Number, id.Asserted = "+"+p.Outside, true
		}
	}
	if c.Target.ID != "" {
		id.Outside = cmp.Or(id.Outside, c.Target.Number)
	}
	return id
}

// Forwarded is Identity for a call that the called access number passes on.
func (c *Call) Forwarded() store.CallerIdentity {
	id := c.Identity()
	if s := c.Party.IMS; s != nil && s.Customer == c.Payer.Customer { // another customer must not call in the served user's name
		id.IMS = s
	}
	if c.Target.ID == "" { // a SIP user has dialled the target itself
		return id
	}
	return identity.Diverted(id, c.Node.Country.Read("+"+c.Target.Number).String(), identity.Unconditional)
}

// CallerID returns the caller ID that a customer's SIP phones get for this call, whose party is known as name. An inbound
// caller may claim any number. If that is an access number of another customer, the authenticated user or else the called
// number replaces it.
func (c *Call) CallerID(name string, customer store.CustomerID) string {
	if c.Outgoing() || c.Party.Asserted || name == c.Party.LocalName() || !strings.ContainsAny(name, "0123456789") {
		return name
	}
	if claimed, err := c.lookUpClaimed(name); err == nil && (!claimed.ours || claimed.owner == customer) {
		return name
	}
	return cmp.Or(c.Party.LocalName(), c.Target.Number)
}

// claimedNumber is a caller's number that has been looked up. A caller who joins or moves has no audio while it waits for the database.
type claimedNumber struct {
	NopPart
	name  string
	ours  bool
	owner store.CustomerID
}

func (c *Call) lookUpClaimed(name string) (*claimedNumber, error) {
	if claimed, found := Find[*claimedNumber](c); found && claimed.name == name {
		return claimed, nil
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	number, err := c.Node.Billing.AuthorizeNumber(ctx, c.Node.Country.Read(name))
	if err != nil && !errors.Is(err, billing.ErrUnknownNumber) {
		return nil, err
	}
	claimed := &claimedNumber{name: name, ours: err == nil, owner: number.CustomerID}
	c.Attach(claimed)
	return claimed, nil
}
