package pbx

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Step marks the legs of a PBX in traces.
const Step = "pbx"

// Numbers finds a customer's access numbers; a trunk.RouteTable.
type Numbers interface {
	// NumberOf returns an access number of a customer, or "", and whether that is forwarded to a contact.
	NumberOf(_ context.Context, _ store.CustomerID, contact string) (number string, forwarded bool, _ error)
}

// Service applies the rules at one node. Any goroutine may use it.
type Service struct {
	Node      *call.Node
	Directory directory.Directory
	Registrar *registrar.Service
	Numbers   Numbers
	Limits    *concurrency.Counter
	// Claimed returns the Username that a request's From stands for.
	Claimed func(signaling.Origin) string
}

// TakeChannel counts a call until its end, or returns store.ErrAccountFull. An emergency call and its callback need no channel.
func (s *Service) TakeChannel(ctx context.Context, c *call.Call, u store.SIPUser) error {
	if c.Party.Emergency != nil {
		return nil
	}
	return s.Limits.Admit(ctx, c, concurrency.Limit{Key: "pbx:" + u.Key(), Name: "the number of channels", Most: u.PBX.Channels})
}

// OwnNumber returns the digits of a number in any notation if it is the PBX's, and "" otherwise. A PBX has those of its customer's
// numbers that are forwarded to it, and its caller ID.
func (s *Service) OwnNumber(ctx context.Context, u store.OwnedUser, text string) (string, error) {
	n, err := s.accessNumber(ctx, text)
	if err != nil || n.ID == "" || n.CustomerID != u.CustomerID {
		return "", err
	}
	if n.Number == u.Number || s.Directory.UserAt(ctx, u.CustomerID, n.Forwarding.Contact).Key == u.Key() {
		return n.Number, nil
	}
	return "", nil
}

// accessNumber returns the zero value for a number that is not ours. Some PBXs write a national number without its trunk prefix.
func (s *Service) accessNumber(ctx context.Context, text string) (store.AccessNumber, error) {
	country := s.Node.Country
	read := country.Read(text)
	if !read.Known() {
		return store.AccessNumber{}, nil
	}
	n, err := s.Node.Billing.AuthorizeNumber(ctx, read)
	if errors.Is(err, billing.ErrUnknownNumber) && text == read.Dialled() && country.Code() != "" {
		n, err = s.Node.Billing.AuthorizeNumber(ctx, country.Read("+"+country.Code()+text))
	}
	if errors.Is(err, billing.ErrUnknownNumber) {
		return store.AccessNumber{}, nil
	}
	return n, err
}

// MainNumber returns the PBX's caller ID, or else the first number that was forwarded to it, or "".
func (s *Service) MainNumber(ctx context.Context, u store.OwnedUser) string {
	if own, _ := s.OwnNumber(ctx, u, "+"+u.Number); own != "" { // a query that fails only leaves a candidate out
		return own
	}
	if number, forwarded, _ := s.Numbers.NumberOf(ctx, u.CustomerID, s.Directory.AddressOf(u.Username)); forwarded {
		return number
	}
	return ""
}
