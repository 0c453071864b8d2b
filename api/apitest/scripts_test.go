package apitest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/store"
)

func TestScriptsAreChecked(t *testing.T) {
	f := newFixture(t, false)
	const check = "POST /scripts/check"
	speaking := fmt.Sprintf(`"script":%q`, "variables: {a: x, b: y}\nhooks:\n  /:\n    - {verb: say, text: Hello}\n")
	f.exchanges([]exchange{
		{"reader", "GET /scripts/examples", "", 200, `"name":"attendant","description":"Offers a menu during office hours`},
		{"customer", check, `{"script":"hooks:\n  /:\n    - {verb: hangup}\n    - {verb: sing}"}`, 200,
			`"errors":[{"line":4,"message":"unknown`},
		{"customer", check, `{"script":"` + strings.Repeat("#", store.MaxScript+1) + `"}`, 200, "write at most"},
		{"customer", check, `{` + speaking + `}`, 200, `"errors":[],"warnings":[{"line":4,"message":"callers will not hear`},
		{"customer", check, `{` + speaking + `,"variables":{"c":"z"}}`, 200, `no variable \"c\"`},
		{"customer", "POST /applications", `{"name":"Hello","account":"account one","variables":{"a":"1"},` + speaking + `}`, 201,
			`"warnings":["the script, line 4: callers will not hear`},
		{"customer", "PATCH /applications/Hello", `{"variables":{"b":"2"},"replaceVariables":true}`, 200, `"variables":{"b":"2"}`},
		{"customer", "GET /applications/Hello", "", 200, `"accountName":"account one"`},
	})
	f.reconfigure(func(c *backend.Config) { c.Speech = true })
	f.exchanges([]exchange{{"customer", check, `{` + speaking + `}`, 200, `{"errors":[],"warnings":[]}`}})
}

func TestSavingAScriptWarnsOfUnknownMailboxes(t *testing.T) {
	f := newFixture(t, false)
	f.phoneSettings("operator", "/sip-users", `{"username":"ann","account":"account one","extension":"101"}`)
	f.phoneSettings("operator", "/sip-users", `{"username":"sam","account":"account two"}`)
	const text = `variables: {user: ann}
hooks:
  /:
    - {verb: voicemail, mailbox: nobody}
    - {verb: voicemail, mailbox: "${user}"}
    - {verb: voicemail, mailbox: ann}
    - {verb: voicemail, mailbox: "101"}
    - {verb: voicemail, mailbox: "2${digits}"}
    - {verb: voicemail, mailbox: unreachable, if: {user: ann}}
    - {verb: voicemail}`
	const advice = "; write the name or extension of a SIP user of the customer"
	f.exchanges([]exchange{{
		"customer", "POST /applications", fmt.Sprintf(`{"name":"Box","account":"account one","variables":{"user":"sam"},"script":%q}`, text),
		201, fmt.Sprintf(`"warnings":[%q,%q]`, `the script, line 4: voicemail: there is no mailbox "nobody"`+advice,
			`the script, line 5: voicemail: there is no mailbox "sam"`+advice),
	}})
}

func TestCallbackKeepsItsPINOnRequest(t *testing.T) {
	const put = "PUT /callbacks/498912345678"
	newFixture(t, false).exchanges([]exchange{
		{"customer", put, `{"account":"account one","pin":"4711","keepPin":true}`, 200, `"pin":true`},
		{"customer", put, `{"account":"account one","to":"+43 1 2345678","keepPin":true}`, 200, `"pin":true`},
		{"other", put, `{"account":"account two","keepPin":true}`, 200, `"pin":false`},
		{"customer", put, `{"account":"account one"}`, 200, `"pin":false`},
		{"reader", "GET /callbacks", "", 200, `"accountName":"account one"`},
	})
}
