package trunk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxRedirects is how many contacts of a carrier's redirects are considered for one call.
const maxRedirects = 5

// Reasons not to follow a redirect.
var (
	errRedirectsOff = errors.New("the carrier's redirect policy is off")
	errForeignHost  = errors.New("its host is neither the carrier's nor one of its redirect hosts")
	errUnencrypted  = errors.New("it would leave TLS")
	errOtherNumber  = errors.New("it is another number")
	errCostsMore    = errors.New("its price is higher, unknown, or on other terms")
)

// redirect is a contact that a call may follow.
type redirect struct {
	uri, tlsName string
	foreign      bool // the host gets neither credentials nor extra headers
}

// call tries a carrier, and then the contacts to which it redirects, until one does not fail. The result's reason covers each contact.
func (d *CarrierHealth) call(ctx context.Context, phone Leg, carrier store.Carrier, c Call) Try {
	t := try(ctx, phone, carrier, c, d.clock)
	began, contacts, visited := t.Began, t.contacts, []string{request(carrier, c).Target}
	var notes []string
	for n := 0; len(contacts) > 0 && t.Outcome == Failed && ctx.Err() == nil; n++ {
		if n == maxRedirects {
			notes = append(notes, fmt.Sprintf("%s: the limit is %d", routing.ErrTooMany, maxRedirects))
			break
		}
		contact := contacts[0]
		contacts = contacts[1:]
		to, err := d.follow(ctx, carrier, c, contact)
		if err == nil && slices.Contains(visited, to.uri) {
			err = routing.ErrLoop
		}
		if err != nil {
			notes = append(notes, fmt.Sprintf("redirect to %.100q refused: %s", contact.URI, err))
			continue
		}
		notes, visited, c.redirect = append(notes, "redirected to "+to.uri), append(visited, to.uri), to
		t = try(ctx, phone, carrier, c, d.clock)
		contacts = slices.Concat(t.contacts, contacts)
	}
	t.Began = began
	if len(notes) > 0 {
		t.Reason = strings.TrimSpace(t.Reason + " (" + strings.Join(notes, "; ") + ")")
	}
	return t
}

// follow applies a carrier's policy to a contact. The URI is rebuilt from the parts that were checked, so that no parameter can
// lead elsewhere.
func (d *CarrierHealth) follow(ctx context.Context, carrier store.Carrier, c Call, to signaling.Contact) (*redirect, error) {
	if cmp.Or(carrier.SIP.Redirects, store.RedirectsOff) == store.RedirectsOff {
		return nil, errRedirectsOff
	}
	r, address := &redirect{}, to.Host
	if to.Port != 0 {
		address = net.JoinHostPort(hostOf(to.Host), strconv.Itoa(to.Port))
	}
	switch {
	case to.Host == "": // a tel URI
		address, r.tlsName = carrier.Address, tlsName(carrier)
	case isOwnHost(ctx, carrier, to):
		r.tlsName = tlsName(carrier)
	case routing.IsHost(to.Host) && routing.Trusts(carrier.SIP.RedirectHosts, to.Host):
		r.foreign = true
		if carrier.SIP.Proxy != "" {
			r.tlsName = tlsName(carrier)
		}
	default:
		return nil, errForeignHost
	}
	transport := cmp.Or(to.Transport, carrier.Transport)
	if carrier.Transport == store.TransportTLS && transport != store.TransportTLS {
		return nil, errUnencrypted
	}
	user, err := d.redirectedUser(ctx, carrier, c, to.User)
	r.uri = sipURI(user, address, transport)
	if strings.HasPrefix(user, "+") && strings.Contains(user, ";") { // or rn and npdi would be read as part of a user name
		r.uri += ";user=phone"
	}
	return r, err
}

// isOwnHost reports whether a contact has the name of a carrier or of its proxy, or one of its addresses. Other names are not
// resolved, because their addresses could change between the check and the call.
func isOwnHost(ctx context.Context, c store.Carrier, to signaling.Contact) bool {
	ip, err := netip.ParseAddr(strings.Trim(to.Host, "[]"))
	if err != nil {
		return sameName(hostOf(c.Address), to.Host) || sameName(hostOf(c.SIP.Proxy), to.Host)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	return slices.ContainsFunc(addressesOf(ctx, c), func(a netip.AddrPort) bool { return samePeer(a, netip.AddrPortFrom(ip, uint16(to.Port))) })
}

// redirectedUser returns the user part for a redirected INVITE. It has the number in the carrier's format, because a gateway could
// read another format as another number. The parameters of number portability (RFC 4694) are kept for the dialled number.
func (d *CarrierHealth) redirectedUser(ctx context.Context, carrier store.Carrier, c Call, user string) (string, error) {
	parts := strings.Split(user, ";")
	digits, _ := url.PathUnescape(parts[0])
	if digits == "" || slices.Contains([]string{carrier.Before + c.To, "+" + c.To, c.To}, digits) {
		kept := slices.DeleteFunc(parts[1:], func(p string) bool { return !portability.MatchString(p) })
		return strings.Join(append([]string{c.numberAt(carrier)}, kept...), ";"), nil
	}
	if carrier.SIP.Redirects != store.RedirectsAnyNumber || c.MayCall == nil || c.route.Kind != store.RouteOrdinary {
		return "", errOtherNumber
	}
	number, international := strings.CutPrefix(digits, "+")
	// With a phone-context, only a prefix shows that the digits begin with a country code.
	if _, local := telephone.ContextOf(user); !international && (carrier.Before != "" || !local) {
		number, international = strings.CutPrefix(digits, carrier.Before)
	}
	if !international || number == "" || strings.Trim(number, "0123456789") != "" {
		return "", errors.New("it is not an international number")
	}
	payer, err := c.MayCall(ctx, number)
	if err == nil {
		err = d.table.checkPrices(ctx, payer, carrier, c.To, number)
	}
	return carrier.Before + number, err
}

var portability = regexp.MustCompile(`^(npdi(=yes)?|rn=\+?[0-9]+)$`)

// checkPrices returns an error unless the carrier has a route to other, and a call to it costs neither the payer nor us more than
// one to the dialled number.
func (b *RouteTable) checkPrices(ctx context.Context, payer store.Account, carrier store.Carrier, dialled, other string) error {
	routes, err := b.ways(ctx, other)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(routes, func(w routing.Route) bool { return w.Carrier.ID == carrier.ID }) {
		return errors.New("no route leads to it through this carrier")
	}
	accounts := []store.Account{payer}
	if carrier.TariffID != "" {
		accounts = append(accounts, store.Account{Name: carrier.Name, TariffID: carrier.TariffID})
	}
	for _, a := range accounts {
		limit, err1 := b.store.RateFor(ctx, a, store.ServiceOutgoing, dialled, b.clock.Now())
		rate, err2 := b.store.RateFor(ctx, a, store.ServiceOutgoing, other, b.clock.Now())
		if err1 != nil || err2 != nil || !atMost(rate.Price, limit.Price) {
			return errCostsMore
		}
	}
	return nil
}

// atMost reports whether a price is certainly no higher than a limit, for a call of any length.
func atMost(p, limit store.Price) bool {
	lower := p.PerMinute <= limit.PerMinute && p.Connect <= limit.Connect
	p.PerMinute, p.Connect = limit.PerMinute, limit.Connect
	return lower && reflect.DeepEqual(p, limit)
}
