package apitest

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// Release 0.2.0 has stored such users.
func TestAUserOfAForeignRealmMakesWayForADomain(t *testing.T) {
	t.Parallel()
	f := newFixture(t, false)
	f.must(f.store.PutSIPUser(t.Context(), store.SIPUser{Username: "ann", Realm: "acme.example.com", AccountID: f.one.account.ID,
		HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}))
	const inRealm = `{"realm":"acme.example.com",` + loginOfOne + `}`
	f.exchanges([]exchange{
		{"operator", "DELETE /sip-users/ann", "", 404, "NAME@DOMAIN"},
		{"operator", "PUT /sip-users/bea", inRealm, 422, "no phone could register"},
		{"operator", "PATCH /customers/" + string(f.one.customer.ID), `{"domain":"acme.example.com"}`, 200, ""},
		{"operator", "PUT /sip-users/ann", inRealm, 409, "users remove ann@acme.example.com"},
		{"operator", "DELETE /sip-users/ann?realm=acme.example.com", "", 204, ""},
		{"operator", "PUT /sip-users/ann", inRealm, 200, `"username":"ann@acme.example.com"`},
	})
}
