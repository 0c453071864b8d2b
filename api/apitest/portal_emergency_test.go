package apitest

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestPortalSetsCoordinatesAndIDs(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.exchanges([]exchange{{"operator", "PUT /carriers/sos", `{"address":"192.0.2.1"}`, 200, ""}})
	b := dialogUser{f.portal(t, "operator")}
	b.visit("office/" + string(f.one.customer.ID))
	b.Click("main", "New location")
	b.fill("name", "Shop", "street", "Madison", "city", "Chicago", "country", "US", "point", "41,8781", "locationId", "L7", "endpointId", "E7")
	b.Click("dialog", "Save")
	b.Shows("Write the coordinates with decimal points")
	b.submit("Save", "point", "41.8781, -87.6298")
	b.Shows("41.8781, -87.6298; id L7")
	b.Click("main", "Change location")
	b.submit("Save", "floor", "2")
	b.Shows("floor 2")

	b.visit("carriers")
	b.Click("main", "New emergency route")
	b.submit("Add", "carrier", "sos", "locationIds", "on")
	b.Shows("Emergency numbers with location ids")
	f.exchanges([]exchange{
		{"reader", "GET /customers/one/office", "", 200,
			`"coordinates":{"latitude":41.8781,"longitude":-87.6298},"locationId":"L7","endpointId":"E7"`},
		{"operator", "GET /routes", "", 200, `"locationIds":true`},
	})
}
