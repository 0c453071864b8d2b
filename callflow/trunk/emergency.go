package trunk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// stallTime is how long an emergency call waits for more than a 100, if it has another route. Its ring time is too long to end that wait.
const stallTime = 15 * time.Second

var errStalled = fmt.Errorf("no ringing within %v: %w", stallTime, signaling.ErrTimeout)

// HasEmergencyRoute reports whether an enabled carrier has one. Unlike EmergencyRoutes it may query, and so sees this node's changes.
func (b *RouteTable) HasEmergencyRoute(ctx context.Context) bool {
	_, _ = b.read(ctx) // if that fails, the last routes hold
	routes := b.emergency.Load()
	return routes != nil && len(*routes) > 0
}

// EmergencyRoutes returns those to enabled carriers from memory. They are at most a few seconds old. d may be nil.
func (d *CarrierHealth) EmergencyRoutes() []store.Route {
	if d == nil || d.table == nil || d.table.emergency.Load() == nil {
		return nil
	}
	return *d.table.emergency.Load()
}

// NumberOf returns an access number of a customer, or "". It prefers one that is forwarded to a contact.
func (b *RouteTable) NumberOf(ctx context.Context, customer store.CustomerID, contact string) (number string, forwarded bool, _ error) {
	k, err := b.read(ctx)
	if err != nil {
		return "", false, fmt.Errorf("read access numbers: %w", err)
	}
	for _, n := range k.numbers {
		switch {
		case n.CustomerID != customer || len(n.Number) <= store.MaxExtension:
		case n.Forwarding.Contact == contact:
			return n.Number, true, nil
		default:
			number = cmp.Or(number, n.Number)
		}
	}
	return number, false, nil
}

// withPlainRetries appends the routes that send a location once more, without it. A carrier or a firewall may choke on a multipart body.
// It may also not know an id.
func (c Call) withPlainRetries(routes []routing.Route) []routing.Route {
	if !c.Caller.Emergency.IsCall() {
		return routes
	}
	for _, r := range slices.Clone(routes) {
		if at, _ := locationFor(c.Caller.Emergency, r.Route); at != (signaling.Location{}) {
			r.Route.PIDFLO, r.Route.LocationIDs = false, false
			routes = append(routes, r)
		}
	}
	return routes
}

// locationFor returns the best location that a route sends, and the carrier's id of the caller if that belongs to it. The carrier has
// validated the address behind an id, so only the phone's own position is better.
func locationFor(e *store.Emergency, route store.Route) (_ signaling.Location, endpoint string) {
	ids := e.CarrierIDs
	byID := route.LocationIDs && ids.Location != "" && !(route.PIDFLO && e.LocatedByPhone)
	switch {
	case byID && strings.Contains(ids.Location, ":"):
		return signaling.Location{URI: ids.Location}, ids.Endpoint
	case byID:
		return signaling.Location{ID: ids.Location}, ids.Endpoint
	case route.PIDFLO:
		return signaling.Location{Document: e.Location, URI: e.LocationURI}, ""
	}
	return signaling.Location{}, ""
}

// markEmergency adapts the INVITE of an emergency call. Even one without a number must not ask for privacy.
func (c Call) markEmergency(r *signaling.DialRequest, carrier store.Carrier) {
	at, endpoint := locationFor(c.Caller.Emergency, c.route)
	r.Emergency = &at
	if c.Caller.Number == "" {
		r.From, r.Headers = signaling.Party{User: cmp.Or(carrier.SIP.FromUser, carrier.Username, "unknown"), Host: domain(carrier)}, nil
	}
	if endpoint != "" { // From keeps the callback number
		const asserted = "P-Asserted-Identity"
		r.Headers = slices.DeleteFunc(r.Headers, func(h signaling.Header) bool { return h.Name == asserted })
		r.Headers = append(r.Headers, signaling.Header{Name: asserted, Value: "<sip:" + endpoint + "@" + domain(carrier) + ">"})
	}
	r.Headers = append(r.Headers, signaling.Header{Name: "Priority", Value: "emergency"})
}
