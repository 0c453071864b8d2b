package apitest

import (
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/store"
)

// somePresence has every user away, with a note that names the customer that was asked for.
type somePresence struct{}

func (*somePresence) Of(customer store.CustomerID, _ store.SIPUser) presence.Presence {
	return presence.Presence{Status: presence.Away, Note: string(customer)}
}

func TestPresenceIsOnlyOfTheOwnCustomer(t *testing.T) {
	f := newFixture(t, false)
	login := func(d tenantData) string {
		return fmt.Sprintf(`{"account":%q,"password":"long enough","extension":"101"}`, d.account.ID)
	}
	item := func(name string, d tenantData) string {
		return fmt.Sprintf(`{"username":%q,"extension":"101","status":"away","note":%q}`, name, d.customer.ID)
	}
	ann, zoe := item("ann", f.one), item("zoe", f.two)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", login(f.one), 200, ""},
		{"operator", "PUT /sip-users/zoe", login(f.two), 200, ""},
		{"reader", "GET /sip-users/ann/presence", "", 200, ann},
		{"other", "GET /sip-users/ann/presence", "", 404, ""},
		{"reader", "GET /presence", "", 200, "[" + ann + "]"},
		{"other", "GET /presence?customer=" + string(f.one.customer.ID), "", 404, ""},
		{"operator", "GET /presence", "", 200, "[" + ann + "," + zoe + "]"},
		{"operator", "GET /presence?customer=" + string(f.two.customer.ID), "", 200, "[" + zoe + "]"},
		{"operator", "GET /presence?limit=1", "", 200, "[" + ann + `],"next":"ann@conclave"`},
		{"operator", "GET /presence?after=ann@conclave", "", 200, "[" + zoe + "]"},
	})
}
