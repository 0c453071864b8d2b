package apitest

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/cluster/membership"
)

func TestEmergencySettings(t *testing.T) {
	f := newFixture(t, false)
	f.inGermany()
	const get, edit = "GET /customers/one/office", "PATCH /customers/one/office"
	location := func(more string) string {
		return `{"emergency":{"locations":{"Shop":{"city":"Ulm","street":"Weinhof","country":` + more + `}}}}`
	}
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "PUT /sip-users/zoe", `{` + loginOfTwo + `}`, 200, ""},
		{"customer", edit, `{"emergency":{"frontDesk":["zoe"]}}`, 422, "one of the customer's SIP users"},
		{"customer", edit, `{"emergency":{"frontDesk":["ann"]}}`, 200, `"frontDesk":["ann"]`},
		{"customer", edit, location(`"XX"`), 422, "ISO 3166-1"},
		{"customer", edit, location(`"DE","networks":["x"]`), 422, "192.0.2.0/24"},
		{"customer", edit, location(`"DE","number":"+4930999888"`), 422, "own access numbers"},
		{"customer", edit, location(`"de","networks":["192.0.2.7"],"users":["ann"]`), 200, `"networks":["192.0.2.7/32"]`},
		{"operator", "PATCH /sip-users/ann", `{"username":"anna","password":"long enough"}`, 200, ""},
		{"reader", get, "", 200, `"users":["anna"]`},
		{"customer", edit, `{"emergency":{"removeLocations":["Shop"]}}`, 200, `{"frontDesk":["anna"],"warnings":["Nobody gets e-mail`},
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `,"email":"bob@example.com"}`, 200, ""},
		{"customer", edit, `{"emergency":{"frontDesk":["anna","bob"]}}`, 200, `"warnings":["bob gets no e-mail`},
		{"operator", "PUT /carriers/sos", `{"address":"192.0.2.1"}`, 200, ""},
		{"operator", "POST /routes", `{"carrier":"sos","kind":"short","prefix":"112"}`, 422, "the kind emergency"},
		{"operator", "POST /routes", `{"carrier":"sos","prefix":"911"}`, 201, ""}, // a part of India
		{"operator", "POST /routes", `{"carrier":"sos","kind":"short"}`, 422, "2 to 6 digits"},
		{"operator", "POST /routes", `{"carrier":"sos","kind":"emergency","when":"mon-fri 08:00-18:00"}`, 422, "at all times"},
		{"operator", "GET /setup", "", 200, `"missing":"emergency-route"`},
		{"operator", "POST /routes", `{"carrier":"sos","kind":"emergency","prefix":"000","country":"au","pidfLo":true}`, 201, ""},
		{"reader", get, "", 200, `"routed":true`},
		{"operator", "GET /routes", "", 200, `"prefix":"000","priority":0,"weight":1,"kind":"emergency","country":"AU","pidfLo":true`},
		{"operator", "GET /setup", "", 200, `"title":"Emergency calls","state":"done"`},
		{"operator", "GET /setup", "", 200, `"missing":"callback-number","problem":"The customer \"one\"`},
		{"operator", "PATCH /setup", `{"step":"callback-numbers","skipped":true}`, 200, `callback numbers","state":"skipped"`},
		{"operator", "POST /numbers", `{"number":"4989777","forwarding":{"account":"account one","contact":"sip:bob@conclave"}}`, 201, ""},
		{"operator", "GET /setup", "", 200, `"missing":"callback-number","problem":"The customer \"two\"`},
		{"operator", "POST /numbers", `{"number":"4989778","customerId":"one"}`, 201, ""},
		{"customer", edit, location(`"DE","number":"+4989778"`), 200, ""},
		{"operator", "DELETE /numbers/4989778", "", 409, `from the location \"Shop\"`},
		{"operator", "PATCH /numbers/4989778", `{"customerId":"two"}`, 200, ""},
		{"reader", get, "", 200, "4989778 is not the customer's number"},
		{"operator", "DELETE /numbers/4989778", "", 204, ""},
		{"reader", get, "", 200, "4989778 is not the customer's number"},
	})
}

type withAnOlderNode struct{ backend.Cluster }

func (withAnOlderNode) Supports(membership.Feature) error { return errors.New("upgrade n2") }

func TestCoordinatesAndIDsOfLocations(t *testing.T) {
	f := newFixture(t, false)
	const edit, route = "PATCH /customers/one/office", `{"carrier":"sos","kind":"emergency","locationIds":true}`
	const point = `"coordinates":{"latitude":48.3974,"longitude":9.9934}`
	location := func(more string) string {
		return `{"emergency":{"locations":{"Shop":{"city":"Ulm","street":"Weinhof","country":"DE",` + more + `}}}}`
	}
	f.exchanges([]exchange{
		{"operator", "PUT /carriers/sos", `{"address":"192.0.2.1"}`, 200, ""},
		{"operator", "POST /routes", route, 201, `"locationIds":true`},
		{"operator", "POST /routes", `{"carrier":"sos","locationIds":true}`, 422, "only an emergency route"},
		{"customer", edit, location(point + `,"locationId":" <https://example.com/7> ","endpointId":"E7"`), 200, ""},
		{"reader", "GET /customers/one/office", "", 200, point + `,"locationId":"https://example.com/7","endpointId":"E7"`},
		{"customer", edit, location(`"coordinates":{"latitude":91,"longitude":9}`), 422, "latitude"},
		{"customer", edit, location(`"coordinates":{"latitude":48}`), 422, "longitude"},
		{"customer", edit, location(`"coordinates":{"latitude":0,"longitude":0}`), 422, "leave them out"},
		{"customer", edit, location(`"locationId":"7\r\nRoute:x"`), 422, "copy the carrier's id"},
		{"customer", edit, location(`"locationId":"7","endpointId":"a@b"`), 422, "endpoint id"},
		{"customer", edit, location(`"endpointId":"E7"`), 422, "the location id too"},
		{"customer", edit, location(`"locationId":"cid:x@y"`), 422, "a part of one message"},
	})

	f.config.Cluster = withAnOlderNode{f.config.Cluster}
	f.handler = api.New(f.config)
	f.server.Config.Handler = f.handler
	f.exchanges([]exchange{
		{"operator", "POST /routes", route, 409, "upgrade n2"},
		{"customer", edit, location(point), 409, "after the upgrade"},
		{"customer", edit, location(`"locationId":"7"`), 409, "after the upgrade"},
		{"customer", edit, location(`"floor":"2"`), 200, ""},
	})
}
