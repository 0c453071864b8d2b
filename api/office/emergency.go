package office

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// emergencySettings checks and applies the changes to an office's locations and front desk.
type emergencySettings struct {
	store interface {
		SIPUsersOf(context.Context, store.Scope, store.Page) ([]store.SIPUser, error)
		store.NameLister
		ListAccessNumbers(context.Context, store.Scope, store.Page) ([]store.AccessNumber, error)
		AccessNumberByNumber(context.Context, string) (store.AccessNumber, error)
		SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
		PersonByEmail(context.Context, store.Scope, string) (store.Person, error)
	}
	realm   string
	mailer  *mail.Mailer
	cluster backend.Cluster
	routes  *trunk.RouteTable
	country telephone.Country
}

func emergencyView(s store.EmergencySettings) v1.Emergency {
	v := v1.Emergency{FrontDesk: s.FrontDesk}
	if len(s.Locations) > 0 {
		v.Locations = map[string]v1.Location{}
	}
	for name, l := range s.Locations {
		a := l.Address
		shown := v1.Location{
			Country: string(a.Country), State: a.State, City: a.City, Postcode: a.Postcode, Street: a.Street, HouseNumber: a.HouseNumber,
			Floor: a.Floor, Room: a.Room, Number: l.Number, Users: l.Users, Default: l.Default,
			LocationID: l.CarrierIDs.Location, EndpointID: l.CarrierIDs.Endpoint,
		}
		if !l.Coordinates.IsZero() {
			shown.Coordinates = new(v1.Coordinates(l.Coordinates))
		}
		for _, network := range l.Networks {
			shown.Networks = append(shown.Networks, network.String())
		}
		v.Locations[name] = shown
	}
	return v
}

// prepare checks an edit, which may be nil, and returns the function that applies it.
func (h emergencySettings) prepare(
	ctx context.Context, customer store.CustomerID, b *v1.EmergencyEdit,
) (apply func(*store.EmergencySettings) error, err error) {
	if b == nil {
		return func(*store.EmergencySettings) error { return nil }, nil
	}
	var users [][]string
	if b.FrontDesk != nil {
		users = append(users, *b.FrontDesk)
	}
	changed := map[string]store.Location{}
	for name, v := range b.Locations {
		l, err := h.locationOf(ctx, customer, v)
		if err != nil {
			return nil, err
		}
		changed[strings.TrimSpace(name)], users = l, append(users, l.Users)
	}
	return func(s *store.EmergencySettings) error {
		fields.Apply(&s.FrontDesk, b.FrontDesk)
		for _, name := range b.RemoveLocations {
			if _, found := s.Locations[name]; !found {
				return problem.New(http.StatusNotFound, "location %.64q not found; show the office to check its name", name)
			}
			delete(s.Locations, name)
		}
		if s.Locations == nil {
			s.Locations = map[string]store.Location{}
		}
		maps.Copy(s.Locations, changed)
		return nil
	}, h.resolveUsers(ctx, customer, users)
}

// resolveUsers replaces the names in some lists by the Usernames of the customer's users.
func (h emergencySettings) resolveUsers(ctx context.Context, customer store.CustomerID, lists [][]string) error {
	known, names := map[string]string{}, slices.Concat(lists...)
	for page := (store.Page{Limit: rest.MaxPage}); len(names) > 0; {
		users, err := h.store.SIPUsersOf(ctx, store.Scope{CustomerID: customer}, page)
		if err != nil {
			return err
		}
		for _, u := range users {
			known[u.Username], known[u.LocalName()], page.After = u.Username, u.Username, u.Address()
		}
		names = slices.DeleteFunc(names, func(name string) bool { return known[name] != "" })
		if len(names) > 0 && len(users) < rest.MaxPage {
			return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "user %.64q: write the name of one of the customer's SIP users%s",
				names[0], lookup.MemberHint(ctx, h.store, customer, names[0])), "", "unknown-user", "name", names[0])
		}
	}
	for _, list := range lists {
		for i, name := range list {
			list[i] = known[name]
		}
	}
	return nil
}

func (h emergencySettings) locationOf(ctx context.Context, customer store.CustomerID, v v1.Location) (l store.Location, err error) {
	l = store.Location{Users: v.Users, Default: v.Default, Address: store.CivicAddress{
		Country: telephone.Region(strings.ToUpper(v.Country)), State: v.State, City: v.City, Postcode: v.Postcode, Street: v.Street,
		HouseNumber: v.HouseNumber, Floor: v.Floor, Room: v.Room,
	}}
	if l.Coordinates, l.CarrierIDs, err = h.geolocationOf(v); err != nil {
		return l, err
	}
	for _, text := range v.Networks {
		address, _ := netip.ParseAddr(text)
		network, _ := netip.ParsePrefix(text)
		network = cmp.Or(network, netip.PrefixFrom(address, address.BitLen()))
		if !network.IsValid() {
			return l, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
				"network %.64q: write it like 192.0.2.0/24 or 192.0.2.7", text), "networks", "network", "text", text)
		}
		l.Networks = append(l.Networks, network.Masked())
	}
	if v.Number != "" {
		l.Number, err = h.ownNumber(ctx, customer, v.Number)
	}
	return l, err
}

// geolocationOf returns a location's coordinates and ids, once all nodes can keep them.
func (h emergencySettings) geolocationOf(v v1.Location) (at store.Coordinates, ids store.CarrierIDs, _ error) {
	// Carriers' examples show a URI in the angle brackets of its header.
	ids = store.CarrierIDs{Location: strings.Trim(v.LocationID, "<> \t"), Endpoint: strings.TrimSpace(v.EndpointID)}
	if v.Coordinates != nil {
		if at = store.Coordinates(*v.Coordinates); at.IsZero() {
			return at, ids, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
				"coordinates 0, 0: write those of the location, or leave them out"), "coordinates", "coordinates")
		}
	}
	used := !at.IsZero() || ids != store.CarrierIDs{}
	if used && h.cluster.Supports(membership.LocationIDs) != nil { // its error names a node, which is not for customers
		return at, ids, problem.New(http.StatusConflict, "coordinates and ids of locations need all nodes upgraded; try again after the upgrade")
	}
	return at, ids, nil
}

func (h emergencySettings) ownNumber(ctx context.Context, customer store.CustomerID, typed string) (string, error) {
	for form := range h.country.Read(typed).Forms() {
		n, err := h.store.AccessNumberByNumber(ctx, form)
		if err != nil && !errors.Is(err, store.ErrNotFound) || n.CustomerID == customer {
			return n.Number, err
		}
	}
	return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
		"number %q: write one of the customer's own access numbers", typed), "number", "own-number")
}
