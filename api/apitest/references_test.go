package apitest

import (
	"testing"
)

func TestAMistypedReferenceIsRefusedWithTheNearestName(t *testing.T) {
	f := newFixture(t, false)
	mean := func(name string) string { return `(did you mean \"` + name + `\"?)` }
	forward := func(to string) string {
		return `{"number":"2000","forwarding":{"account":"account one","contact":"` + to + `"}}`
	}
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/alice", `{"account":"account one","password":"long enough"}`, 200, ""},
		{"operator", "POST /accounts", `{"name":"a","customerId":"One","tariffId":"spare"}`, 422, mean("one")},
		{"operator", "POST /accounts", `{"name":"a","customerId":"one","tariffId":"spaer"}`, 404, mean("spare")},
		{"operator", "POST /numbers", `{"number":"2000","roomId":"rom one"}`, 422, mean("room one")},
		{"operator", "POST /numbers", `{"number":"2000","applicationId":"menu on"}`, 422, mean("menu one")},
		{"operator", "POST /numbers", forward("alice"), 422, "sip:alice@conclave"},
		{"operator", "POST /numbers", forward("101"), 422, "sip:101@conclave"},
		{"operator", "POST /routes", `{"carrier":"gatway"}`, 404, mean("gateway")},
		{"customer", "POST /rooms", `{"name":"r","account":"acount one"}`, 422, mean("account one")},
		{"customer", "POST /groups", `{"name":"g","account":"account one","members":["alise"]}`, 422, mean("alice")},
		// Another customer learns no names.
		{"other", "POST /rooms", `{"name":"r","account":"acount one"}`, 422, "not found; list"},
		{"other", "POST /groups", `{"name":"g","account":"account two","members":["alise"]}`, 422, `of the customer"`},
	})
}

func TestWarningsLastUntilTheTargetExists(t *testing.T) {
	f := newFixture(t, false)
	const user, none = `{"account":"account one","password":"long enough"}`, `"items":[]`
	const office, application = "PATCH /customers/one/office", "PATCH /applications/menu%20one"
	room := "PATCH /rooms/" + string(f.one.room.ID)
	f.answers(200, "operator", "PUT", "/sip-users/alice", user)
	for _, c := range []struct{ request, body, warning, fix, fixBody string }{
		{"PATCH /numbers/2000", `{"forwarding":{"account":"account one","contact":"sip:alise@conclave"}}`,
			`\"alise\" (did you mean \"alice\"?)`, "PUT /sip-users/alise", user},
		{"PATCH /numbers/18001", `{"language":"german"}`, "no prompts in the language", "PATCH /numbers/18001", `{"language":"en-GB"}`},
		{room, `{"homeSite":"hree"}`, `no site \"hree\" (did you mean \"here\"?)`, room, `{"homeSite":"here"}`},
		{application, `{"carriers":["gatway"]}`, `did you mean \"gateway\"`, application, `{"carriers":["Gateway"]}`},
		{"PUT /carriers/gateway", `{"address":"192.0.2.1","codecs":["PMCU"]}`, `did you mean \"PCMU\"`,
			"PUT /carriers/gateway", `{"address":"192.0.2.1","codecs":["pcmu"]}`},
		{office, `{"speedDials":{"1":"*99bob","2":"+49 89 123456","3":"18001","4":"*43"}}`, "speed dial 1: ", "PUT /sip-users/bob", user},
	} {
		f.exchanges([]exchange{
			{"operator", "POST /numbers", `{"number":"2000","forwarding":{"account":"account one","contact":"sip:alice@conclave"}}`, 201, ""},
			{"operator", c.request, c.body, 200, c.warning},
			{"operator", "GET /setup/warnings", "", 200, c.warning},
			{"operator", c.fix, c.fixBody, 200, ""},
			{"operator", "GET /setup/warnings", "", 200, none},
			{"operator", "DELETE /numbers/2000", "", 204, ""},
		})
	}
	f.exchanges([]exchange{
		{"operator", "PATCH /carriers/gateway", `{"name":"trunk"}`, 200, ""},
		{"operator", "GET /applications/menu%20one", "", 200, `"carriers":["trunk"]`},
		{"operator", "POST /numbers", `{"number":"2000","customerId":"one"}`, 201, ""},
		{"operator", "PATCH /sip-users/bob", `{"number":"2000"}`, 200, ""},
		{"operator", "GET /setup/warnings", "", 200, none},
		{"operator", "DELETE /numbers/2000", "", 204, ""},
		{"operator", "GET /setup/warnings", "", 200, `"name":"bob","customer":"one","problem":"its caller ID 2000`},
	})
}

func TestTheChecklistNamesAnAnonymousUser(t *testing.T) {
	f := newFixture(t, false)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/alice", `{"account":"account one","password":"long enough"}`, 200, ""},
		{"operator", "PUT /sip-users/bob", `{"account":"account two","password":"long enough"}`, 200, ""},
		{"operator", "POST /routes", `{"carrier":"gateway"}`, 201, ""},
		{"operator", "GET /setup", "", 200, `anonymous, such as those of \"alice\"`},
		{"operator", "PATCH /accounts/account%20one", `{"calls":{"from":"18001"}}`, 200, ""},
		{"operator", "GET /setup", "", 200, `anonymous, such as those of \"bob\"`},
	})
}
