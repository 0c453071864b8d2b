package pbx

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// At returns the PBX from whose address an INVITE has come. For other addresses it only reads memory.
func (s *Service) At(ctx context.Context, in *signaling.Invite) (_ store.SIPUser, found bool) {
	var matches []store.OwnedUser
	for _, name := range s.Directory.PBXsAt(in.Source().Addr()) {
		u, customer := s.Directory.User(ctx, name)
		if customer != "" && slices.ContainsFunc(u.PBX.Addresses(), func(a store.PBXAddress) bool { return isSource(a, in.Flow()) }) {
			matches = append(matches, store.OwnedUser{SIPUser: u, CustomerID: customer})
		}
	}
	// Two users can have one host if changes were replayed into a restored database. Neither must pay for the other.
	if len(matches) != 1 || in.Transport() != "UDP" && s.isNeighbour(ctx, in, matches[0]) {
		return store.SIPUser{}, false
	}
	return matches[0].SIPUser, true
}

// isSource reports whether a flow comes from an address. A connection may come from any port. A WebSocket never matches, because any web
// page can open one from its visitor's address.
func isSource(a store.PBXAddress, f signaling.Flow) bool {
	at := a.AddrPort()
	return strings.EqualFold(a.Transport, f.Network) && at.Addr() == f.Remote.Addr().Unmap() &&
		(f.Network != "UDP" || at.Port() == f.Remote.Port())
}

// isNeighbour reports whether an INVITE from a PBX's host may be that of another user behind the same NAT, who then needs its password.
// An extension of the PBX may well have some user's name, such as 101, and its emergency call must not be challenged for that.
func (s *Service) isNeighbour(ctx context.Context, in *signaling.Invite, u store.OwnedUser) bool {
	name := s.Claimed(in.Origin)
	sameFlow := func(b registrar.Binding) bool { return b.Flow == in.Flow() }
	switch {
	case name == u.Username:
		return false
	case len(in.Authorization()) > 0, slices.ContainsFunc(s.Registrar.Bindings.Of(name, s.Node.Clock.Now()), sameFlow):
		return true
	case cmp.Or(s.Registered(ctx, in), u.Username) != u.Username:
		return true
	case store.IsUrgent(ctx), s.screen(ctx, in, u, func() string { return "" }).own != "":
		return false
	case s.Registrar.IsPhoneOf(name, in.Flow()), strings.EqualFold(in.From().User, call.Anonymous):
		return true
	}
	_, customer := s.Directory.Logins.User(s.Directory.Realm, name)
	return customer != "" && !s.Node.Country.Read(name).Known()
}

// Registered returns the name of the PBX that has the number in an INVITE's From, if it has registered from the same source, or "".
// That is a reason to ask for a password, and proves nothing.
func (s *Service) Registered(ctx context.Context, in *signaling.Invite) string {
	n, _ := s.accessNumber(ctx, in.From().User) // without it the caller is a stranger
	name := s.Directory.UserAt(ctx, n.CustomerID, n.Forwarding.Contact).Name
	if name == "" {
		return ""
	}
	if u, _ := s.Directory.UserOf(ctx, n.CustomerID, name); u.PBX.Enabled && s.Registrar.IsPhoneOf(u.Username, in.Flow()) {
		return u.Username
	}
	return ""
}

// TrustingRule returns the rule that takes a caller for a carrier, or nil. A rule that trusts all addresses names no carrier.
func TrustingRule(rules []store.CallRule, c screening.Caller) *store.CallRule {
	if action, rule := screening.Decide(rules, c); action == store.RuleTrust && screening.FromTrusted(rules, c) {
		return rule
	}
	return nil
}

// CheckSource returns an error with the fix if a rule would take any call of a PBX at a source for a carrier's. Such a call needs no
// password, so it would escape the PBX's caller IDs and channels. A challenge is no remedy, because an SBC at that source may also
// bring carriers' calls. Trust of the node's own machine does not count, so that a PBX can be tried beside conclave dev.
func CheckSource(rules []store.CallRule, c screening.Caller) error {
	var forAnyNumber []store.CallRule
	for _, r := range rules {
		if r.Called == "" || screening.FromTrusted([]store.CallRule{r}, c) {
			r.Called = ""
			forAnyNumber = append(forAnyNumber, r)
		}
	}
	rule, host := TrustingRule(forAnyNumber, c), c.Source.Addr().Unmap()
	if rule == nil || rule.Source.Contains(localhost) && (host.IsLoopback() || c.Own) {
		return nil
	}
	return trustedError(rule, host)
}

var localhost = netip.MustParseAddr("127.0.0.1")

func trustedError(rule *store.CallRule, host netip.Addr) error {
	return fmt.Errorf("call rule %d trusts %s as a carrier; narrow that rule, or put one before it: "+
		"conclave rules add digest --source %s --position N", rule.Position, host, netip.PrefixFrom(host, host.BitLen()))
}

// Network has the addresses of carriers.
type Network interface {
	ListCallRules(context.Context) ([]store.CallRule, error)
	ListCarriers(context.Context, store.Page) ([]store.Carrier, error)
}

// CheckAddresses returns store.ErrInvalid if calls from an address of a PBX could be a carrier's. It resolves no host names, and rules
// change, so each call is checked too.
func CheckAddresses(ctx context.Context, n Network, p store.PBX) error {
	rules, err := n.ListCallRules(ctx)
	if err != nil {
		return err
	}
	carriers, err := n.ListCarriers(ctx, store.Page{Limit: 1000})
	if err != nil {
		return err
	}
	for _, a := range p.Addresses() {
		at := a.AddrPort()
		if i := slices.IndexFunc(carriers, func(c store.Carrier) bool { return trunk.HasAddress(c, at) }); i >= 0 {
			return fmt.Errorf("%w PBX address %s: the carrier %s has it; let the PBX register instead", store.ErrInvalid, a.Host, carriers[i].Name)
		}
		if rule := TrustingRule(rules, screening.Caller{Source: at, Transport: a.Transport}); rule != nil {
			return fmt.Errorf("%w PBX address: %w", store.ErrInvalid, trustedError(rule, at.Addr()))
		}
	}
	return nil
}
