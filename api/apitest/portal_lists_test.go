package apitest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

func TestPortalSearchesAndPages(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	for i := range 60 {
		f.exchanges([]exchange{{"operator", "POST /rooms", fmt.Sprintf(`{"name":"Büro <b>%02d","account":"account two"}`, i), 201, ""}})
		call := f.one.call
		call.ID, call.From = store.NewCallID(), fmt.Sprintf("caller%02d", i)
		f.must(f.store.PutCall(t.Context(), call))
	}
	b := f.portal(t, "operator")
	open := func(page string) { b.Evaluate(fmt.Sprintf("location.hash = %q", "/"+page)) }
	rows := func(n int) {
		b.Holds(fmt.Sprintf("document.querySelectorAll('main > .scroll > table > tbody > tr').length === %d", n))
	}
	for _, c := range []struct{ page, first, last string }{
		{"rooms", "room one", "Büro <b>59"}, {"calls", "caller59", "caller00"}, {"audit", "Büro <b>59", "Büro <b>00"},
	} {
		open(c.page)
		b.Shows(c.first, "Page 1")
		rows(50)
		b.Click("main", "Next")
		b.Shows(c.last, "Page 2")
		b.Hides(c.first)
		b.Click("main", "Previous")
		b.Shows(c.first, "Page 1")
	}

	open("rooms")
	b.Type("[name=search]", "BÜRO <b>5")
	rows(10)
	b.Type("[name=search]", "%")
	b.Shows("Nothing matches “BÜRO <b>5%”")
	open("rooms/of/room%20two") // by name, as in bookmarks
	b.Holds("document.querySelector('[name=search]')?.value === 'room two'")
	rows(1)

	one := "/of/" + string(f.one.customer.ID)
	for page, theirs := range map[string]string{"rooms": "room", "conferences": "room", "recordings": "room", "people": "Ann"} {
		open(page + one)
		b.Shows("Customer: one", theirs+" one")
		b.Hides(theirs + " two")
		b.Click("main", "Show all")
		b.Shows(theirs+" one", theirs+" two")
		b.Type("[name=search]", theirs+" TWO")
		b.Hides(theirs + " one")
		b.Shows(theirs + " two")
	}

	f.must(f.store.CloseConference(t.Context(), f.two.conference.ID, f.clock.Now(), "empty"))
	open("conferences/of/room")
	b.Shows("room one")
	b.Hides("room two")
	b.Click("main", "History")
	b.Shows("room one", "In progress", "room two")
}

// An operator names customers and rooms in forms, without a list of them all.
func TestPortalPicksCustomers(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := f.portal(t, "operator")
	b.Click("nav", "People")
	b.Click("main", "Invite user")
	b.Type("dialog [name=email]", "bob@two.example")
	b.Type("dialog [name=name]", "Bob")
	b.Type("dialog [name=customer]", "tw")
	b.Holds("[...document.querySelectorAll('dialog datalist option')].map(o => o.value).join() === 'two'")
	b.Click("dialog", "Invite")
	b.Shows("No customer is called tw")
	b.Type("dialog [name=customer]", "o")
	b.Click("dialog", "Invite")
	b.Click("dialog", "Done")
	f.exchanges([]exchange{{"other", "GET /people", "", 200, "bob@two.example"}})

	loud := make([]int16, 8000)
	for i := range loud {
		loud[i] = int16(i%100*600 - 30000)
	}
	file := filepath.Join(t.TempDir(), "name.wav")
	f.must(os.WriteFile(file, soundfile.WAV(loud, 8000, true), 0o600))
	b.Evaluate("location.hash = '/prompts/of/" + string(f.two.customer.ID) + "'")
	b.Click("main", "Upload a prompt")
	b.Type("dialog [name=name]", "Room")
	b.Type("dialog [name=room]", "room one")
	b.Choose("dialog [name=file]", file)
	b.Holds("document.querySelector('dialog audio')")
	b.Click("dialog", "Upload")
	b.Shows("No room is called room one")
	b.Type("dialog [name=room]", strings.Repeat("\b", 8)+f.two.room.GuestCode)
	b.Click("dialog", "Upload")
	b.Shows("The name of room two")
	b.Type("[name=search]", "music")
	b.Shows("Nothing matches")
}

func TestPortalPicksAmongManyAccounts(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	for i := range 60 {
		account := fmt.Sprintf(`{"name":"branch %02d","customerId":"two","tariffId":"conferencing"}`, i)
		f.exchanges([]exchange{{"operator", "POST /accounts", account, 201, ""}})
	}
	b := f.portal(t, "operator")
	b.Evaluate("location.hash = '/rooms/new'")
	b.Type("[name=account]", "branch 59")
	b.Type("[name=name]", "Far")
	b.Holds("document.querySelector('[name=codeSpace]').value === 'space two'")
	b.Click("main", "Create room")
	b.Shows("Far is ready", f.two.number.Number)

	b.Evaluate("location.hash = '/rooms/of/" + string(f.one.customer.ID) + "'")
	b.Click("main", "New room")
	b.Type("[name=name]", "Near\r") // the customer's only account pays
	b.Shows("Near is ready", f.one.number.Number)
}

// CONCLAVE_PICTURES=DIR keeps pictures of the pages.
func TestPortalListsAreAccessible(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	b := f.portal(t, "operator")
	customer := string(f.one.customer.ID)
	for name, page := range map[string]string{"rooms": "rooms", "room": "rooms/" + string(f.one.room.ID),
		"history": "conferences/past/of/" + customer, "recordings": "recordings", "people": "people/of/" + customer} {
		b.Open("about:blank")
		b.Open(f.server.URL + portal.Prefix + "#/" + page)
		b.Shows(" one")
		for width, scheme := range map[int64]string{390: "dark", 1280: "light"} {
			b.As(width, scheme)
			for _, problem := range b.AccessibilityViolations(axe) {
				t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
			}
			b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
			if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
				f.must(os.WriteFile(filepath.Join(dir, fmt.Sprintf("lists-%s-%d.png", name, width)), b.Picture(), 0o600))
			}
		}
	}
}

func TestPortalHomeJoinsARoom(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := f.portal(t, "customer")
	b.Evaluate("window.open = () => window.opened = { location: {} }")
	b.Click("li[contains(.,'room one')]", "Join")
	b.Holds(fmt.Sprintf("window.opened.location.href.includes('/join/%s#')", f.one.room.ID))
}
