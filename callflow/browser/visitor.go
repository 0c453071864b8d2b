package browser

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/calllink"
	"github.com/conclave-voice/conclave/callflow/joinlink"
	"github.com/conclave-voice/conclave/callflow/signaling"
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
	link, err := calllink.Verify(s.config.LinkKeys, header(in, callLinkHeader), c.Now())
	if err == nil {
		store.Confirm(ctx, func(ctx context.Context) (refused bool) {
			c.Number, err = s.targetOf(ctx, link)
			return errors.Is(err, joinlink.ErrInvalid)
		})
	}
	switch {
	case errors.Is(err, joinlink.ErrExpired):
		return refusal(403, "link", err.Error(), "This link has expired.")
	case errors.Is(err, joinlink.ErrInvalid):
		return refusal(403, "link", err.Error(), "This link is incomplete, or has been revoked.")
	case err != nil:
		return c.StoreFailed("link", err)
	}
	c.Party.Name = displayName(in.From().Display)
	c.Row.CustomerID, c.Row.From, c.Row.To, c.Row.Withheld = link.Customer, c.Party.Name, link.To, false
	c.Step("link", call.OK, "to "+link.To)
	return nil
}

// targetOf returns joinlink.ErrInvalid if the link is revoked, or its target is no longer the customer's.
func (s *Service) targetOf(ctx context.Context, link calllink.Link) (n store.AccessNumber, err error) {
	version, err := calllink.Version(ctx, s.config.Directory, link.Customer)
	if err != nil {
		return n, err
	}
	if version != link.Version {
		return n, joinlink.ErrInvalid
	}
	find := s.numberOf
	if link.User {
		find = s.userOf
	}
	n, id, err := find(ctx, link.To)
	var owner store.CustomerID
	if err == nil {
		owner, err = calllink.Owner(ctx, s.config.Directory, n)
	}
	gone := errors.Is(err, store.ErrNotFound) || errors.Is(err, billing.ErrUnknownNumber)
	if gone || err == nil && (id != link.Target || owner != link.Customer) {
		return store.AccessNumber{}, joinlink.ErrInvalid
	}
	return n, err
}

func (s *Service) numberOf(ctx context.Context, digits string) (_ store.AccessNumber, id string, _ error) {
	n, err := s.node.Billing.AuthorizeNumber(ctx, s.node.Country.Read(digits))
	return n, string(n.ID), err
}

// userOf returns a number that is forwarded to a user, at the cost of the user's account.
func (s *Service) userOf(ctx context.Context, name string) (n store.AccessNumber, id string, _ error) {
	names := s.config.Directory
	user, err := names.SIPUser(ctx, names.Realm, name)
	if err != nil {
		return n, "", err
	}
	account, err := names.Account(ctx, store.Scope{}, user.AccountID)
	return store.AccessNumber{
		Number: name, Application: store.ApplicationForward, CustomerID: account.CustomerID,
		Forwarding: store.Forwarding{AccountID: account.ID, Contact: names.AddressOf(name)},
	}, user.Key(), err
}
