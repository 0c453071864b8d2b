package dialplan

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type phoneIn telephone.Region

func (p phoneIn) Region() telephone.Region { return telephone.Region(p) }
func (phoneIn) MayBeRouted(string) bool    { return true }

func TestShortNumbers(t *testing.T) {
	table := routing.Table{Price: func(store.Carrier) (store.Rate, string) { return store.Rate{}, "" }}
	for id, r := range map[store.CarrierID]store.Route{
		"default": {}, "short": {Kind: store.RouteShort, Prefix: "211"}, "any": {Kind: store.RouteEmergency},
		"us": {Kind: store.RouteEmergency, Region: "US"}, "101": {Kind: store.RouteEmergency, Prefix: "101"},
		"jp": {Kind: store.RouteEmergency, Region: "JP"}, "au": {Kind: store.RouteEmergency, Region: "AU"},
		"fr": {Kind: store.RouteEmergency, Region: "FR", Prefix: "112"}, "ca": {Kind: store.RouteEmergency, Region: "CA", Prefix: "112"},
		"all of ca": {Kind: store.RouteEmergency, Region: "CA"}, "918": {Kind: store.RouteShort, Prefix: "918"},
	} {
		r.CarrierID, r.Weight = id, 1
		table.Routes, table.Carriers = append(table.Routes, r), append(table.Carriers, store.Carrier{ID: id})
	}
	first := func(int) int { return 0 }
	if routes := routing.Routes("211912345678", time.Time{}, table, first); len(routes) != 1 {
		t.Errorf("an ordinary number has the routes %+v", routes)
	}
	inCanada := routing.Short{Kind: store.RouteEmergency, Digits: "112", Phone: "CA"}.Routes(time.Time{}, table, first)
	if len(inCanada) < 2 || inCanada[0].Number != "" || inCanada[1].Number != "911" {
		t.Errorf("the routes of 112 in Canada are %+v, want its own, and then the general one with 911", inCanada)
	}
	for _, c := range []struct{ region, account, dialled, want string }{
		{"DE", "", "110", "110 any"}, {"DE", "scripted", "0112", "112 any"}, {"DE", "", "+49112", "112 any"}, {"DE", "", "112#", "112 any"},
		{"DE", "", "urn:service:sos.fire", "112 any"}, {"US", "", "urn:service:sos", "911 us"}, {"US", "scripted", "9911", "911 us"},
		{"US", "", "112", "911 us"}, {"GB", "", "999", "announced"}, {"DE", "", "911", "112 any"}, {"GB", "scripted", "999", "service"},
		{"GB", "", "911", "announced"}, {"DE", "", "0911", ""}, {"", "", "911", ""}, {"JP", "", "911", "110 jp"},
		{"DE", "", "9911", "112 any"}, {"DE", "", "0049112", "112 any"}, {"DE", "", "00049110#", "110 any"}, {"US", "", "91911", "911 us"},
		{"US", "", "9112", "911 us"}, {"US", "", "90111911", "911 us"}, {"AU", "", "112", "000 au"}, {"AU", "", "urn:service:sos", "000 au"},
		{"US", "", "999", "911 us"}, {"DE", "", "000", "112 any"}, {"US", "scripted", "999", "service"}, {"US", "", "9999", ""},
		{"US", "", "119", ""}, {"JP", "", "112", "110 jp"}, {"JP", "", "999#", "110 jp"}, {"NZ", "", "999", "announced"},
		{"FR", "", "18", "112 fr"}, {"FR", "", "917", "112 fr"}, {"FR", "", "918", "918 918"}, {"CA", "", "112", "112 ca"},
		{"US", "", "*82911", "911 us"}, {"DE", "scripted", "#31#110#", "110 any"}, {"DE", "", "#31#101", ""}, {"JP", "", "184119", "119 jp"},
		{"DE", "", "101", "user"}, {"BE", "", "101", "101 101"}, {"DE", "", "211", "211 short"}, {"DE", "", "2112", ""}, {"", "", "112", ""},
	} {
		r := Request{
			Origin: FromTransfer, To: Called(c.dialled, catalogue{}.Country().Read(c.dialled)), Customer: "acme",
			Actor:       userOf(store.AccountID(c.account), c.dialled == "211" || c.dialled == "918"),
			ShortRoutes: func(s routing.Short) ([]routing.Route, error) { return s.Routes(time.Time{}, table, first), nil },
		}
		if c.region != "" {
			r.Origin, r.Phone = FromPhone, phoneIn(c.region)
		}
		target, err := Resolve(r, catalogue{})
		got := string(target.Kind)
		if _, is := errors.AsType[NoEmergencyRoute](err); is {
			got = "announced"
		} else if target.Kind == Carrier {
			got = target.CallerID() + " " + string(target.Routes[0].Carrier.ID)
		}
		if got != c.want {
			t.Errorf("%s dialled in %q: %q, %v; want %q", c.dialled, c.region, got, err, c.want)
		}
	}
}

func TestAMissingExtensionIsNoEmergencyNumber(t *testing.T) {
	for number, want := range map[string]error{"103": ErrUnknown, "111": ErrUnknown, "110": ErrEmergency, "911": ErrEmergency} {
		for _, to := range []Destination{Number(number), Any(number)} {
			_, err := Resolve(Request{Origin: FromTransfer, To: to, Customer: "acme"}, catalogue{})
			if !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", number, err, want)
			}
		}
	}
}
