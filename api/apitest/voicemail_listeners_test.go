package apitest

import (
	"strings"
	"testing"
)

func TestMailboxListeners(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.leaveMessage()
	const get, put = "GET /sip-users/bob/mailbox/listeners", "PUT /sip-users/bob/mailbox/listeners"
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `,"extension":"101"}`, 200, ""},
		{"operator", "PUT /sip-users/cat", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "PUT /sip-users/eve", `{` + loginOfTwo + `}`, 200, ""},
		{"operator", put, `{"listeners":["eve"]}`, 422, "of a colleague"},
		{"customer", put, `{"listeners":[""]}`, 422, "of a colleague"},
		{"other", put, `{"listeners":["eve"]}`, 404, ""},
		{"customer", put, `{"listeners":["cat","101","ann","bob"]}`, 200, `["ann","cat"]`},
		{"operator", "PATCH /sip-users/ann", `{"username":"anna","password":"long enough"}`, 200, ""},
		{"operator", "DELETE /sip-users/cat", "", 204, ""},
		{"reader", get, "", 200, `["anna"]`},
		{"operator", "PATCH /sip-users/anna", `{"account":"account two"}`, 200, ""},
		{"reader", get, "", 200, `[]`},
	})
	if changes := f.changes("put-mailbox-listeners"); !strings.Contains(changes, "cat") {
		t.Errorf("the audit trail has %q", changes)
	}
}
