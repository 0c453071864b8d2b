package store

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store/money"
)

// Carriers stores carriers and outbound routes.
type Carriers interface {
	// PutCarrier adds a carrier, or changes it. ErrConflict: another one has the name.
	PutCarrier(ctx context.Context, c Carrier) error
	ListCarriers(ctx context.Context, p Page) ([]Carrier, error)
	// CarrierNamed finds a carrier as TariffNamed finds a tariff.
	CarrierNamed(ctx context.Context, idOrName string) (Carrier, error)
	// DeleteCarrier removes a carrier, and the routes to it.
	DeleteCarrier(ctx context.Context, id CarrierID) error

	CreateRoute(ctx context.Context, r Route) error
	// ListRoutes returns all routes by prefix and priority.
	ListRoutes(ctx context.Context) ([]Route, error)
	DeleteRoute(ctx context.Context, id RouteID) error
}

// Carrier is a SIP trunk for outbound calls.
type Carrier struct {
	ID   CarrierID
	Name string // unique; normalized by CleanName
	// Address is its SIP HOST or HOST:PORT. A missing port is resolved by DNS.
	Address   string
	Transport string // TransportUDP, TransportTCP, TransportTLS or TransportDNS
	// Username and Password answer its challenges; empty: it authenticates by IP address.
	Username, Password string
	// Before is the prefix that it requires before the country code: "+", "00", or nothing.
	Before string
	// Codecs names the codecs offered to it; empty: those that all carriers accept.
	Codecs []string
	// TariffID is the tariff whose outgoing rates it charges us; empty: unknown.
	TariffID TariffID
	// Off disables calls to it.
	Off bool
	// Registers makes the nodes register there as Username.
	Registers bool
	// AtOnce and PerSecond limit its concurrent calls and call rate across all nodes; 0: no limit.
	AtOnce, PerSecond int
	SIP               CarrierSIP
}

// CarrierUsage totals the calls through a carrier.
type CarrierUsage struct {
	Carrier      string // its name at the time
	Calls        int64
	Duration     time.Duration
	Charged      money.Amount // to accounts
	Currency     string
	Cost         money.Amount // the carrier's charges
	CostCurrency string       // empty: unknown
}

// Route maps a number prefix to a carrier. Package callflow/dialplan/routing chooses among routes.
type Route struct {
	ID        RouteID
	CarrierID CarrierID
	Prefix    string // with country code; empty: all numbers
	Priority  int    // lower is tried first
	Weight    int    // its share of the calls among equal routes
	// When is the part of the week in which it may be used, by the clock of Zone; zero: always.
	When week.Span
	Zone string // an IANA name; empty: UTC

	Kind RouteKind
	// Region limits an emergency route to the phones in that country, and PIDFLO has it send their locations.
	Region telephone.Region
	PIDFLO bool
	// LocationIDs has an emergency route send a location's CarrierIDs.
	LocationIDs bool `json:",omitzero"`
}

// RouteKind is the kind of numbers that a route is for. No route takes those of another kind.
type RouteKind string

const (
	RouteOrdinary RouteKind = ""
	// RouteShort takes the short number that is its Prefix.
	RouteShort RouteKind = "short"
	// RouteEmergency does so too. Without a Prefix it takes the emergency numbers of its Region, or else of the nodes' country.
	RouteEmergency RouteKind = "emergency"
)

const (
	maxCodecs   = 32
	maxWeight   = 1000
	maxPriority = 1000
)

var (
	hostName    = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9-]{0,62})(\.[A-Za-z0-9]([A-Za-z0-9-]{0,62}))*\.?$`)
	numberStart = regexp.MustCompile(`^\+?[0-9*#]{0,16}$`)
)

// Validate returns ErrInvalid if the carrier is invalid.
func (c Carrier) Validate() error {
	if err := first(identified("carrier id", c.ID), clean("carrier name", c.Name), sipHost("address of the carrier", c.Address)); err != nil {
		return err
	}
	switch {
	case !slices.Contains([]string{TransportUDP, TransportTCP, TransportTLS, TransportDNS}, c.Transport):
		return invalid("transport", c.Transport, "write udp, tcp, tls or dns")
	case len(c.Username) > maxName || len(c.Password) > maxName || strings.ContainsAny(c.Username+c.Password, "\r\n\x00"):
		return invalid("user name or password of the carrier", c.Username, fmt.Sprintf("each must be one line of at most %d bytes", maxName))
	case c.Registers && c.Username == "":
		return invalid("user name of the carrier", "", "it needs one to register")
	case c.AtOnce < 0 || c.PerSecond < 0:
		return invalid("call limit of the carrier", min(c.AtOnce, c.PerSecond), "it must be 0 (no limit) or more")
	case c.Username == "" && c.Password != "":
		return invalid("password of the carrier", "…", "it needs a user name")
	case !numberStart.MatchString(c.Before):
		return invalid("dial prefix", c.Before, "write +, 00, other digits, or nothing")
	case len(c.Codecs) > maxCodecs || slices.ContainsFunc(c.Codecs, func(name string) bool { return needed("codec", name) != nil }):
		return invalid("codecs", c.Codecs, fmt.Sprintf("name at most %d, such as PCMA", maxCodecs))
	}
	return c.validateSIP()
}

// sipHost checks a host with or without a port.
func sipHost(field, address string) error {
	fix := "write HOST or HOST:PORT, such as sip.example.net or 192.0.2.1:5060"
	host := address
	if at, err := netip.ParseAddrPort(address); err == nil && at.Port() != 0 {
		return nil
	}
	if _, err := netip.ParseAddr(strings.Trim(address, "[]")); err == nil {
		return nil
	}
	if name, port, found := strings.Cut(address, ":"); found {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return invalid(field, address, fix)
		}
		host = name
	}
	if len(host) > 253 || !hostName.MatchString(host) {
		return invalid(field, address, fix)
	}
	return nil
}

// Validate returns ErrInvalid if the route is invalid.
func (r Route) Validate() error {
	if err := first(identified("route id", r.ID), identified("carrier of the route", r.CarrierID), digits("prefix", r.Prefix)); err != nil {
		return err
	}
	if r.Priority < 0 || r.Priority > maxPriority {
		return invalid("priority", r.Priority, fmt.Sprintf("it must be 0 to %d", maxPriority))
	}
	if r.Weight < 1 || r.Weight > maxWeight {
		return invalid("weight", r.Weight, fmt.Sprintf("it must be 1 to %d", maxWeight))
	}
	if _, err := week.Zone(r.Zone); err != nil {
		return invalid("time zone", r.Zone, `write an IANA name, such as "Europe/Berlin", or nothing for UTC`)
	}
	if r.When != (week.Span{}) && r.When.Validate() != nil {
		return invalid("time of the route", r.When, "write it like mon-fri 08:00-18:00")
	}
	return r.validateKind()
}

func (r Route) validateKind() error {
	switch {
	case r.Kind != RouteEmergency && (r.Region != "" || r.PIDFLO || r.LocationIDs):
		return invalid("kind of the route", r.Kind, "only an emergency route has a country or sends locations")
	case r.Kind != RouteOrdinary && (len(r.Prefix) == 1 || len(r.Prefix) > MaxExtension) || r.Kind == RouteShort && r.Prefix == "":
		return invalid("short number", r.Prefix, fmt.Sprintf("write 2 to %d digits, as they are dialled", MaxExtension))
	case r.Kind == RouteEmergency && r.When != (week.Span{}):
		return invalid("time of the route", r.When, "an emergency route applies at all times")
	case r.Region != "":
		return knownRegion(r.Region)
	}
	return optionalChoice("kind of the route", r.Kind, RouteShort, RouteEmergency)
}
