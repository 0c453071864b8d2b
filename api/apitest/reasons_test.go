package apitest

import (
	"fmt"
	"testing"
)

// Refusals of the schema, the handlers and the store name the field and a code, beside their text.
func TestErrorsHaveReasons(t *testing.T) {
	f := newFixture(t, false)
	user := func(more string) string { return `{"account":"account one",` + more + `}` }
	room := func(more string) string { return user(`"name":"Board",` + more) }
	f.exchanges([]exchange{
		{"customer", "POST /sip-users", user(`"username":"jörg"`), 422, `"reasons":[{"field":"username","code":"username"}]`},
		{"customer", "POST /sip-users", user(`"name":"Rita"`), 422, `{"field":"username","code":"required"}`},
		{"operator", "POST /sip-users", user(`"username":"rita","extension":"321"`), 201, ""},
		{"operator", "POST /sip-users", user(`"username":"rita"`), 409, `choose another","reasons":[{"field":"username","code":"taken"}]`},
		{"operator", "POST /sip-users", user(`"username":"tom","extension":"321"`), 409,
			`{"field":"extension","code":"taken-by","values":{"name":"rita"}}`},
		{"customer", "POST /rooms", user(fmt.Sprintf(`"name":"%0256d"`, 0)), 422, `{"field":"name","code":"max-length","values":{"max":255}}`},
		{"customer", "POST /rooms", room(`"guestCode":"12"`), 422, `{"field":"guestCode","code":"access-code"}`},
		{"customer", "POST /rooms", room(`"guestCode":"` + f.one.room.GuestCode + `"`), 409, `{"field":"guestCode","code":"code-taken"}`},
		{"customer", "POST /rooms", room(`"calls":["?"]`), 422, `{"field":"calls","code":"phone-number"}`},
		{"customer", "POST /rooms", room(`"schedule":{"start":"2090-01-01 10:00","zone":"Mars"}`), 422,
			`{"field":"schedule.zone","code":"time-zone"}`},
		{"customer", "GET /rooms?limit=100000", "", 422, `{"field":"limit","code":"maximum"`},
		{"customer", "GET /openapi.json", "", 200, `#/components/schemas/ErrorReason`},
	})
}
