package emergency

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// choiceHeader has the percent-encoded name of the location that a softphone's user has chosen. Any other value means none of them.
const choiceHeader = "Conclave-Location"

// Phone is the dialplan.Phone of one INVITE. It reads nothing until it is asked.
type Phone struct {
	ctx      context.Context
	service  *Service
	invite   *signaling.Invite
	user     store.SIPUser
	customer store.CustomerID

	located  bool
	name     string // of its location, or empty
	location store.Location
	region   telephone.Region
}

// PhoneOf returns the phone from which a user's INVITE comes.
func (s *Service) PhoneOf(ctx context.Context, in *signaling.Invite, user store.SIPUser, customer store.CustomerID) *Phone {
	return &Phone{ctx: ctx, service: s, invite: in, user: user, customer: customer}
}

func (p *Phone) MayBeRouted(digits string) bool { return p.service.isRouted(digits) }

func (p *Phone) Region() telephone.Region {
	p.locate()
	return p.region
}

func (p *Phone) locate() {
	if p.located {
		return
	}
	s, in := p.service, p.invite
	office := s.config.Directory.Settings(p.ctx, p.customer).Emergency
	name := office.Locate(p.user.Username, in.Source().Addr(), in.Flow().WebSocket())
	if chosen := in.Header(choiceHeader); len(chosen) > 0 {
		name, _ = url.PathUnescape(chosen[0]) // a malformed name is empty
	}
	p.located = true
	if l, known := office.Locations[name]; known {
		p.name, p.location, p.region = name, l, l.Address.Country
	} else {
		p.region = cmp.Or(office.HomeRegion(p.user.Username), s.node.Country.Region())
	}
}

// locateByNumber prefers the location that has a callback number, because one PBX may serve several buildings. The route has been chosen
// by then, so the country stays.
func (p *Phone) locateByNumber(number string) {
	all := p.service.config.Directory.Settings(p.ctx, p.customer).Emergency.Locations
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if l := all[name]; p.location.Number != number && l.Number == number && l.Address.Country == p.region {
			p.name, p.location = name, l
		}
	}
}

// describe returns the phone's location for people, or "".
func (p *Phone) describe() string {
	if p.name == "" {
		return ""
	}
	return p.name + ": " + p.location.String()
}

// emergency returns what the emergency service is told. The phone's own location replaces the office's, if it is precise.
// number is the one that a PBX presents, or empty.
func (p *Phone) emergency(number string) *store.Emergency {
	p.locate()
	if number == "" {
		number = p.service.config.Dialer.CallbackNumber(p.ctx, p.customer, p.user, p.location)
	} else {
		p.locateByNumber(number)
	}
	e, own := &store.Emergency{Region: p.region, Number: number, CarrierIDs: p.location.CarrierIDs}, p.invite.Location()
	if isLocationURI(own.URI) {
		e.LocationURI = own.URI
	}
	if isPrecise(own.Document) {
		e.Location, e.LocatedByPhone = own.Document, true
	} else if p.name != "" {
		e.Location = pidfLO(p.user, p.location, p.service.node.Clock.Now())
	}
	return e
}
