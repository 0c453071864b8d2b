package trunk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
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
func (c Call) withPlainRetries(routes []routing.Route) []routing.Route {
	if e := c.Caller.Emergency; e == nil || e.Location == "" && e.LocationURI == "" {
		return routes
	}
	for _, r := range slices.Clone(routes) {
		if r.Route.PIDFLO {
			r.Route.PIDFLO = false
			routes = append(routes, r)
		}
	}
	return routes
}

// markEmergency adapts the INVITE of an emergency call. Even one without a number must not ask for privacy.
func (c Call) markEmergency(r *signaling.DialRequest, carrier store.Carrier) {
	r.Emergency = &signaling.Location{}
	if e := c.Caller.Emergency; c.route.PIDFLO {
		r.Emergency = &signaling.Location{Document: e.Location, URI: e.LocationURI}
	}
	if c.Caller.Number == "" {
		r.From, r.Headers = signaling.Party{User: cmp.Or(carrier.SIP.FromUser, carrier.Username, "unknown"), Host: domain(carrier)}, nil
	}
	r.Headers = append(r.Headers, signaling.Header{Name: "Priority", Value: "emergency"})
}
