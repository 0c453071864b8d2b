package browser

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/netip"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const callLinkHeader = "Conclave-Call-Link"

// IsVisitor reports whether an INVITE comes from the page of a call link.
func IsVisitor(in *signaling.Invite) bool {
	return in.Flow().WebSocket() && header(in, callLinkHeader) != ""
}

// AdmitVisitor checks a call link, and sets the call's number to its target, whatever the Request-URI is. The visitor is an outside
// caller whom nobody vouches for, so it can neither transfer the call nor be called back.
func (s *Service) AdmitVisitor(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	link, err := weblink.VerifyCall(s.config.LinkKeys, header(in, callLinkHeader), c.Now())
	var record store.CallLink
	if err == nil {
		store.Confirm(ctx, func(ctx context.Context) (refused bool) {
			if record, err = s.recordOf(ctx, link); err == nil {
				link.To = cmp.Or(record.To, link.To)
				c.Target, err = s.targetOf(ctx, link)
			}
			return errors.Is(err, weblink.ErrInvalid)
		})
	}
	switch {
	case errors.Is(err, weblink.ErrExpired):
		return refusal(403, refusedLinkExpired, "link", err.Error(), "This link has expired.")
	case errors.Is(err, weblink.ErrInvalid):
		return refusal(403, refusedLinkInvalid, "link", err.Error(), "This link is incomplete, or has been revoked.")
	case err != nil:
		return c.StoreFailed("link", err)
	}
	c.Party.Name = displayName(in.From().Display)
	c.Row.CustomerID, c.Row.From, c.Row.To, c.Row.Withheld = link.Customer, c.Party.Name, store.ShownName(link.To), false
	if err := s.config.Limits.Admit(ctx, c, limitsOf(record, in.Source().Addr())...); err != nil {
		return refusedUnavailable.addTo(&call.Rejection{Status: 486, Cause: store.CauseLimit, Step: "link", Detail: err.Error()})
	}
	attachVisitor(c)
	c.Step("link", call.OK, "to "+link.To)
	return nil
}

// VisitorTURN returns no credentials for an invalid link, and never those of the operator's servers: call links are public, and
// those servers may relay to anywhere. Each request names a new caller, so the relay limits visitors by the calls that they reach.
func (s *Service) VisitorTURN(ctx context.Context, token string) turn.Grant {
	ctx, cancel := s.node.StoreContext(ctx)
	defer cancel()
	now := s.node.Clock.Now()
	link, err := weblink.VerifyCall(s.config.LinkKeys, token, now)
	var record store.CallLink
	if err == nil {
		record, err = s.recordOf(ctx, link)
	}
	if err == nil {
		link.To = cmp.Or(record.To, link.To)
		_, err = s.targetOf(ctx, link)
	}
	if err != nil {
		return turn.Grant{}
	}
	return turn.Grant{Relay: s.config.TURN.For(turn.User{Customer: link.Customer, Caller: rand.Text()}, now).Relay}
}

// recordOf returns the zero value for a link that has none, and weblink.ErrInvalid if it has been revoked.
func (s *Service) recordOf(ctx context.Context, link weblink.Call) (store.CallLink, error) {
	if link.ID == "" {
		return store.CallLink{}, nil
	}
	record, err := s.config.Directory.CallLink(ctx, link.ID)
	if errors.Is(err, store.ErrNotFound) {
		err = weblink.ErrInvalid
	}
	return record, err
}

func limitsOf(l store.CallLink, from netip.Addr) []concurrency.Limit {
	network := quota.Network(from)
	return []concurrency.Limit{
		{Key: string(l.ID), Name: "the link's limit of calls", Most: l.MaxCalls},
		{Key: string(l.ID) + " " + network.String(), Name: "the link's limit of calls from one address", Most: l.MaxPerAddress},
	}
}

// targetOf returns weblink.ErrInvalid if the link is revoked, or its target is no longer the customer's.
func (s *Service) targetOf(ctx context.Context, link weblink.Call) (n dialplan.Handler, err error) {
	version, err := weblink.CallVersion(ctx, s.config.Directory, link.Customer)
	if err != nil {
		return n, err
	}
	if version != link.Version {
		return n, weblink.ErrInvalid
	}
	find := s.numberOf
	if link.User {
		find = s.userOf
	} else if link.Group {
		find = s.groupOf
	}
	n, id, err := find(ctx, link)
	var owner store.CustomerID
	if err == nil {
		owner, err = weblink.NumberOwner(ctx, s.config.Directory, n)
	}
	gone := errors.Is(err, store.ErrNotFound) || errors.Is(err, billing.ErrUnknownNumber)
	if gone || err == nil && (id != link.Target || owner != link.Customer) {
		return dialplan.Handler{}, weblink.ErrInvalid
	}
	return n, err
}

func (s *Service) numberOf(ctx context.Context, link weblink.Call) (_ dialplan.Handler, id string, _ error) {
	n, err := s.node.Billing.AuthorizeNumber(ctx, s.node.Country.Read(link.To))
	return dialplan.HandlerOf(n), string(n.ID), err
}

func (s *Service) userOf(ctx context.Context, link weblink.Call) (n dialplan.Handler, id string, _ error) {
	names := s.config.Directory
	user, err := names.SIPUser(ctx, names.Realm, link.To)
	if err != nil {
		return n, "", err
	}
	account, err := names.Account(ctx, store.Scope{}, user.AccountID)
	return forwarded(user.LocalName(), account.CustomerID, account.ID, names.AddressOf(link.To)), user.Key(), err
}

// groupOf forwards to the group's id, for its name may have spaces.
func (s *Service) groupOf(ctx context.Context, link weblink.Call) (_ dialplan.Handler, id string, _ error) {
	names := s.config.Directory
	g, err := names.Group(ctx, link.Customer, link.Target)
	return forwarded(link.To, g.CustomerID, g.AccountID, names.AddressOf(link.Target)), string(g.ID), err
}

// forwarded returns the handler that forwards a call to a contact, at the cost of an account.
func forwarded(name string, customer store.CustomerID, account store.AccountID, contact string) dialplan.Handler {
	return dialplan.Handler{
		Number: name, Application: store.ApplicationForward, CustomerID: customer,
		Forwarding: store.Forwarding{AccountID: account, Contact: contact},
	}
}
