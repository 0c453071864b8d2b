package registrar

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Request is a request to a phone outside a dialog, such as a MESSAGE or an unsolicited NOTIFY. Its JSON is the format between
// nodes.
type Request struct {
	Method string `json:"Method"`
	// From.Host defaults to the domain that the phone has registered with, so that a reply comes back to us.
	From    signaling.Party    `json:"From"`
	CallID  string             `json:"CallID,omitempty"` // empty: a new one
	Headers []signaling.Header `json:"Headers,omitempty"`
	Body    signaling.Body     `json:"Body"`
}

// Send sends a request over a phone's flow, and waits for the final response. Call it at the node that NodeOf names. The errors are
// those of signaling.Endpoint.Send.
func (s *Service) Send(ctx context.Context, phone Binding, r Request) error {
	if s.IsStale(phone) {
		return signaling.ErrTransport
	}
	domain := cmp.Or(phone.Domain, phone.Flow.Local.String())
	r.From.User, r.From.Host = store.LocalName(r.From.User), cmp.Or(r.From.Host, domain)
	d := signaling.DialRequest{
		Target: phone.URI, Flow: &phone.Flow, Path: phone.Path, From: r.From, To: phone.Party(domain),
		CallID: r.CallID, Headers: r.Headers,
	}
	err := s.Endpoint.Send(ctx, r.Method, d, r.Body)
	if errors.Is(err, signaling.ErrTransport) && MayReconnect(ctx, d) {
		d.Flow = nil
		err = s.Endpoint.Send(ctx, r.Method, d, r.Body)
	}
	return err
}

// Local returns those of a user's phones for which NodeOf names this node. It reads only memory.
func (s *Service) Local(u store.SIPUser) []Binding {
	phones := Phones(u, s.Bindings.Of(u.Username, s.node.Clock.Now()))
	return slices.DeleteFunc(phones, func(b Binding) bool { return s.NodeOf(b) != s.node.Place })
}

// MayReconnect reports whether we may open a TCP connection to a phone whose own is gone. That is allowed only to the host from
// which it has registered. Otherwise a user could make us call any host.
func MayReconnect(ctx context.Context, r signaling.DialRequest) bool {
	if r.Flow.Network != "TCP" || len(r.Path) > 0 {
		return false
	}
	addrs, err := signaling.DialRequest{Target: r.Target}.Lookup(ctx)
	return err == nil && !slices.ContainsFunc(addrs, func(a netip.AddrPort) bool { return a.Addr() != r.Flow.Remote.Addr() })
}

// Unreachable is the Status of a request that got no response.
const Unreachable = 408

// Status returns the SIP status for the result of Send. Any success is 200.
func Status(err error) int {
	if refused, is := errors.AsType[*signaling.StatusError](err); is {
		return refused.Status
	}
	if err != nil {
		return Unreachable
	}
	return 200
}
