package ims

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Peers are the networks, addresses and host names of the S-CSCFs.
type Peers []string

// ParsePeers reads a list that is separated by commas.
func ParsePeers(text string) (peers Peers, err error) {
	for peer := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		if !routing.IsHost(peer) {
			return nil, fmt.Errorf("%q is not a network, address or host name; write 192.0.2.0/24 or *.ims.example.net", peer)
		}
		peers = append(peers, peer)
	}
	return peers, nil
}

// returned are the headers that go back to the S-CSCF as they came.
var returned = []string{
	"P-Asserted-Identity", "Privacy", "P-Served-User", "P-Charging-Vector", "P-Charging-Function-Addresses", "P-Access-Network-Info",
	"P-Visited-Network-ID",
}

// maxSession bounds the bytes that a session keeps of its INVITE, because they are part of each RPC about the call.
const maxSession = 4096

// Server admits the calls of S-CSCFs.
type Server struct {
	Peers     Peers
	Directory directory.Directory
}

// Admit makes a call its served user's, if it comes from a peer with a P-Served-User and a further Route. It leaves other calls as
// they are. The caller must have checked that a call rule trusts the source. A terminating call gets its Number here; an originating one
// is resolved like a call from the user's phone.
func (s Server) Admit(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	route := in.FurtherRoute()
	if len(route) == 0 || len(in.Header("P-Served-User")) == 0 || !routing.Trusts(s.Peers, in.Source().Addr().WithZone("").String()) {
		return nil
	}
	served, err := in.ServedUser()
	if err != nil {
		return reject(400, err.Error())
	}
	if served.SessionCase != "orig" && served.SessionCase != "term" {
		return reject(403, "P-Served-User needs sescase=orig or sescase=term")
	}
	host, err := signaling.RouteHost(route[0])
	if err != nil {
		return reject(400, err.Error())
	}
	if !routing.Trusts(s.Peers, host) {
		return reject(403, "the Route leads to "+host+", which is not in the setting ims-peers")
	}
	session, size := sessionOf(in, route)
	if size > maxSession {
		return reject(513, fmt.Sprintf("the Route and the headers that return with it have more than %d bytes", maxSession))
	}
	session.Domain, session.Terminating = strings.Clone(served.Host), served.SessionCase == "term"
	if called := c.Node.Called(in); called.Known() {
		session.Called = called.Key()
		if _, local := called.Domain(); local { // the S-CSCF needs the whole number back
			session.Called = called.Dialled()
		}
	}
	name, _, _ := strings.Cut(served.User, ";")
	name, _ = url.PathUnescape(name) // a malformed name is empty, and so not found
	return s.serve(ctx, c, session, name)
}

const step = "ims"

func reject(status int, why string) *call.Rejection {
	return &call.Rejection{Status: status, Step: step, Detail: call.Readable(why)}
}

func sessionOf(in *signaling.Invite, route []string) (s *store.IMSSession, size int) {
	s = &store.IMSSession{Route: route, RequestURI: strings.Clone(in.URI()), From: in.FromAddress()}
	size = len(s.RequestURI) + len(s.From) + len(strings.Join(route, ","))
	for _, name := range returned {
		for _, value := range in.Header(name) {
			s.Headers, size = append(s.Headers, store.Header{Name: name, Value: strings.Clone(value)}), size+len(name)+len(value)
		}
	}
	return s, size
}

// serve gives the call to the SIP user or the access number with a name.
func (s Server) serve(ctx context.Context, c *call.Call, session *store.IMSSession, name string) *call.Rejection {
	var found subscriber
	var err error
	store.Confirm(ctx, func(ctx context.Context) (refused bool) { // a replica may be behind
		found, err = s.find(ctx, c.Node, name, session.Domain)
		return err == nil && found.customer == ""
	})
	user := found.user
	switch {
	case err != nil:
		return c.StoreFailed(step, err)
	case found.customer == "":
		return reject(404, fmt.Sprintf("the served user %q is neither a SIP user nor a customer's access number", name))
	case user.Username == "" && !session.Terminating:
		return reject(403, fmt.Sprintf("the served number %s is not forwarded to a SIP user, so it cannot make calls", name))
	}
	session.Customer, session.User, session.Number = found.customer, user.Username, found.number.Number
	c.Party.IMS = session
	if !session.Terminating {
		c.Step(step, call.OK, "originating for "+user.Username)
		c.SetLogin(user)
		c.Party.User, c.Party.Name, c.Party.Outside = user.Username, cmp.Or(user.Name, c.Party.Name), cmp.Or(session.Number, user.Number)
		return nil
	}
	c.Step(step, call.OK, "terminating for "+cmp.Or(user.Username, session.Number))
	c.Target = dialplan.HandlerOf(found.number)
	if user.Username != "" {
		// Without the number's id, the call that continues to the user does not count as diverted.
		c.Target = dialplan.Handler{
			Number: cmp.Or(session.Number, user.LocalName()), Application: store.ApplicationForward, Language: found.number.Language,
			Forwarding: store.Forwarding{
				AccountID: cmp.Or(found.number.Forwarding.AccountID, user.AccountID), Contact: s.Directory.AddressOf(user.Username),
			},
		}
		c.Party.Outside = session.Number
	}
	return nil
}

// subscriber is a served user: a SIP user, an access number, or both. It is the zero value if there is none.
type subscriber struct {
	customer store.CustomerID
	user     store.SIPUser
	number   store.AccessNumber
}

// find prefers an access number to a SIP user of the same name, as the dial plan does.
func (s Server) find(ctx context.Context, node *call.Node, name, host string) (found subscriber, err error) {
	found.number, err = node.Billing.AuthorizeNumber(ctx, node.Country.Read(name))
	switch {
	case errors.Is(err, billing.ErrUnknownNumber):
		user, customer := s.Directory.UserAtHost(ctx, name, host)
		return subscriber{customer: customer, user: user}, nil
	case err != nil:
		return found, err
	}
	found.customer = found.number.CustomerID
	if to, err := signaling.ReadContact(found.number.Forwarding.Contact); err == nil && strings.EqualFold(to.Host, s.Directory.Realm) {
		name, _ = url.PathUnescape(to.User)
		if user, exists := s.Directory.UserOf(ctx, found.customer, name); exists {
			found.user = user
		}
	}
	return found, nil
}
