package apitest

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/store"
)

func TestOpeningHours(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	const add, edit, night = "POST /groups", "PATCH /groups/main", "PUT /groups/main/night"
	const main = `{"account":"account one","name":"Main","kind":"hours"`
	f.exchanges([]exchange{
		{"customer", add, main + `}`, 422, "time zone"},
		{"customer", add, main + `,"hours":{"zone":"EST"}}`, 422, "region and city"},
		{"customer", add, main + `,"hours":{"zone":"Europe/Berlin","open":"4989111","closed":"4989222"}}`, 201, `"open":"+4989111"`},
		{"reader", "GET /groups/main/status", "", 200, `{"period":"open","night":false,"destination":"+4989111"}`},
		{"other", night, `{"on":true}`, 404, ""},
		{"customer", night, `{"on":true}`, 200, `{"period":"closed","night":true,"destination":"+4989222"}`},
		{"reader", "GET /groups", "", 200, `"now":{"period":"closed","night":true,`},
		{"customer", edit, `{"hours":{"times":["Mon-Fri 9-5"],"holidays":["25.12."]}}`, 200, `["mon-fri 09:00-17:00"],"holidays":["Dec 25"]`},
		{"customer", edit, `{"hours":{"times":["9-5"]}}`, 422, "write days"},
		{"customer", edit, `{"hours":{"closed":"main"}}`, 422, "the group itself"},
		{"customer", edit, `{"hours":{"holiday":"112"}}`, 422, "emergency"},
		{"customer", edit, `{"fallback":"4989111"}`, 422, "when closed"},
		{"customer", edit, `{"ringSeconds":5}`, 422, "only a ring group"},
		{"customer", edit, `{"kind":"ring"}`, 422, "add another"},
		{"customer", add, `{"account":"account one","name":"ring","hours":{"zone":"UTC"}}`, 422, "only the kind hours"},
	})
	f.wants(f.changes("put-night-key"), "night false>true")
}

func TestMenuFollowsItsDestinations(t *testing.T) {
	f := newFixture(t, false)
	greeting := store.Prompt{ID: store.NewPromptID(), CustomerID: f.one.customer.ID, Name: "custom-main", Length: time.Second}
	greeting.CreatedAt = f.clock.Now()
	f.must(f.store.PutPrompt(t.Context(), greeting, []byte{1}))
	menu := store.Group{ID: store.NewGroupID(), CustomerID: f.one.customer.ID, AccountID: f.one.account.ID, Name: "menu"}
	menu.Kind, menu.Strategy, menu.Extension, menu.CreatedAt = store.GroupMenu, store.RingAll, "300", f.clock.Now()
	menu.Menu = &store.Menu{Greeting: greeting.Name, Choices: map[string]string{"1": "Sales", "2": "ann", "3": "*99ann"}}
	f.must(f.store.PutGroup(t.Context(), menu))
	const edit = "PATCH /groups/300"
	number := `{"number":"4989777","forwarding":{"account":"account one","contact":"sip:sales@` + f.config.Realm + `"}}`
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"Sales","extension":"200"}`, 201, ""},
		{"operator", "POST /numbers", number, 201, ""},
		{"customer", edit, `{"menu":{"greeting":"custom-other"}}`, 422, "upload"},
		{"customer", edit, `{"menu":{"choices":{"10":"4989111"}}}`, 422, "0 to 9"},
		{"customer", edit, `{"menu":{"choices":{"9":"300"}}}`, 200, `"9":"menu"`},
		{"customer", edit, `{"name":"SALES"}`, 409, "the name"},
		{"customer", edit, `{"name":"Start","extension":"200"}`, 409, "Sales"},
		{"customer", edit, `{"name":"Start"}`, 200, `"9":"Start"`},
		{"customer", "PATCH /groups/200", `{"name":"Front Desk"}`, 200, ""},
		{"operator", "GET /numbers/4989777", "", 200, "sip:Front%20Desk@"},
		{"operator", "GET /numbers/4989777", "", 200, `"groupName":"Front Desk"`},
		{"operator", "PATCH /sip-users/ann", `{"username":"anna","password":"long enough"}`, 200, ""},
		{"reader", "GET /groups/300", "", 200, `{"1":"Front Desk","2":"anna","3":"*99anna","9":"Start"}`},
		{"customer", "DELETE /groups/200", "", 409, "used by the menu"},
		{"customer", "DELETE /prompts/" + string(greeting.ID), "", 409, "used by the menu"},
		{"operator", "DELETE /sip-users/anna", "", 204, ""},
		{"customer", edit, `{"menu":{"choices":{"1":""}}}`, 200, `"choices":{"9":"Start"}`},
		{"customer", "DELETE /groups/200", "", 204, ""},
		{"customer", "DELETE /groups/300", "", 204, ""},
	})
}

const mayDayCalendar = "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:19700501\nRRULE:FREQ=YEARLY\nSUMMARY:May Day\nEND:VEVENT\nEND:VCALENDAR\n"

func TestHolidays(t *testing.T) {
	f := newFixture(t, false)
	const edit, read = "PATCH /groups/main", "POST /groups/main/calendar"
	f.exchanges([]exchange{
		{"customer", "POST /groups", `{"account":"account one","name":"Main","kind":"hours","hours":{"zone":"UTC"}}`, 201, ""},
		{"customer", edit, `{"hours":{"holidays":["26 March, 29 March 2027"]}}`, 200, "Mar 26 has no year"},
		{"customer", edit, `{"hours":{"holidays":["Easter"]}}`, 422, "Good Friday"},
		{"customer", read, mayDayCalendar, 200, `"entry":"May 1 (May Day)"`},
		{"customer", read, "May 1", 422, "not a calendar"},
		{"other", read, mayDayCalendar, 404, ""},
		{"customer", edit, `{"hours":{"holidays":["May 1, Dec 24 from noon"]}}`, 200, ""},
		{"customer", read, mayDayCalendar, 200, `{"reason":"duplicate","count":1,"names":["May Day"]}`},
		{"reader", "GET /groups/main/status", "", 200, `-12-24","times":"12:00-24:00"`},
	})

	f.config.Cluster = withAnOlderNode{f.config.Cluster}
	f.handler = api.New(f.config)
	f.server.Config.Handler = f.handler
	f.exchanges([]exchange{
		{"customer", edit, `{"hours":{"holidays":["Good Friday"]}}`, 409, "after the upgrade"},
		{"customer", edit, `{"hours":{"holidays":["May 1 00:00-24:00 ()"]}}`, 200, `["May 1"]`},
		{"customer", "POST /groups", `{"account":"account one","name":"q","kind":"queue","fallbackWithoutAgents":true}`, 409, "upgrade"},
	})
}
