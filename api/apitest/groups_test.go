package apitest

import (
	"fmt"
	"testing"
)

func TestGroups(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	const add, edit = "POST /groups", "PATCH /groups/sales"
	group := func(name, more string) string {
		return fmt.Sprintf(`{"account":"account one","name":%q%s}`, name, more)
	}
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `,"extension":"101"}`, 200, ""},
		{"operator", "PUT /sip-users/sam", `{"account":"account two","password":"long enough"}`, 200, ""},
		{"customer", add, group("Sales", `,"extension":"200","members":["101"]`), 201, `"kind":"ring","strategy":"all","members":["ann"]`},
		{"customer", add, group("sales", ""), 409, "the name"},
		{"customer", add, group("ann", ""), 409, "the name of a SIP user"},
		{"customer", add, group("*97x", ""), 422, "leave out"},
		{"customer", add, group("other", `,"extension":"101"`), 409, "ann"},
		{"customer", add, group("other", `,"members":["sam"]`), 422, "a SIP user of the customer"},
		{"customer", add, group("other", `,"members":["ann","101"]`), 422, "twice"},
		{"customer", add, group("other", `,"wrapUpSeconds":5`), 422, "only a queue"},
		{"customer", add, group("other", `,"callback":true`), 422, "only a queue"},
		{"customer", edit, `{"fallback":"200"}`, 422, "the group itself"},
		{"customer", edit, `{"fallback":"112"}`, 422, "emergency"},
		{"customer", edit, `{"fallback":"4989123456","strategy":"order"}`, 200, `"members":["ann"],"fallback":"+4989123456"`},
		{"operator", edit, `{"account":"account two"}`, 422, "of the group's customer"},
		{"reader", "GET /groups/200", "", 200, `"accountName":"account one","name":"Sales"`},
		{"reader", "GET /groups", "", 200, `"name":"Sales"`},
		{"other", "GET /groups", "", 200, `"items":[]`},
		{"other", add, group("other", ""), 422, "not found"},
		{"other", "GET /groups/sales", "", 404, ""},
		{"other", "GET /groups/sales/status", "", 404, ""},
		{"other", edit, `{"name":"mine"}`, 404, ""},
		{"other", "DELETE /groups/sales", "", 404, ""},
		{"other", add, `{"account":"account two","name":"sales","extension":"200"}`, 201, ""},
		{"operator", "GET /groups/sales", "", 409, "several customers"},
		{"operator", "DELETE /groups/sales?customer=" + string(f.one.customer.ID), "", 204, ""},
		{"customer", "GET /groups/sales", "", 404, ""},
	})
	f.wants(f.changes("edit-group"), "fallback >+4989123456, strategy all>order")
}

func TestAgentLogins(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	const edit, status, login = "PATCH /groups/support", "GET /groups/support/status", "PUT /groups/support/agents/ann"
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"support","kind":"queue"}`, 201,
			`"strategy":"longest-idle","members":[],"maxWaitSeconds":600,"maxWaiting":100`},
		{"customer", login, `{"loggedIn":true}`, 404, "not a member"},
		{"customer", edit, `{"members":["ann"],"wrapUpSeconds":5}`, 200, ""},
		{"customer", edit, `{"announcePosition":true,"callback":true}`, 200, `"announcePosition":true,"callback":true`},
		{"reader", status, "", 200, `{"members":[{"username":"ann","loggedIn":false,"status":"logged-out"}],"waiting":[]}`},
		{"other", login, `{"loggedIn":true}`, 404, ""},
		{"customer", login, `{"loggedIn":true}`, 200, `"loggedIn":true,"status":"idle"`},
		{"customer", edit, `{"members":["ann"]}`, 200, ""},
		{"customer", "PATCH /sip-users/ann/forwarding", `{"doNotDisturb":true}`, 200, ""},
		{"reader", status, "", 200, `"loggedIn":true,"status":"do-not-disturb"`},
		{"customer", edit, `{"members":[]}`, 200, ""},
		{"customer", edit, `{"members":["ann"]}`, 200, ""},
		{"reader", status, "", 200, `"status":"logged-out"`},
		{"customer", edit, `{"kind":"ring"}`, 200, `"members":["ann"],"createdAt"`},
		{"customer", login, `{"loggedIn":true}`, 409, "ring group"},
	})
	f.wants(f.changes("put-agent-login"), "loggedIn.ann false>true")
}
