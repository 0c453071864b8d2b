package apitest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// The portal finds a conference by the name of its room.
func TestPortalFindsConferences(t *testing.T) {
	f := newFixture(t, false)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix + "#/conferences")
	b.Click("main", "Use an API token")
	b.Type("#token", f.tokens["operator"])
	b.Click("form", "Sign in")
	b.Shows("room one", "room two")
	b.Type("[type=search]", "room two\r")
	b.Hides("room one")
	b.Shows("room two")
	b.Click("main", "History")
	b.Shows("room one", "room two")
	b.Click("nav", "Calls")
	b.Shows("The newest calls", "rings")
	b.Type("[name=search]", "99999\r")
	b.Shows("No call was found")
	f.ask("customer", http.MethodPatch, "/api/v1/rooms/"+string(f.one.room.ID), `{"maxParticipants":50}`)
	f.delivering()
	f.answers(http.StatusOK, "operator", http.MethodGet, "/xdrs/export", "") // its entry is about no object
	f.must(f.journal.Drained(t.Context()))
	b.Click("nav", "Audit")
	b.Shows("export xdrs", "edit room", "room one", "max participants", "50")
	b.Type("[name=object]", "room two\r")
	b.Shows("Nothing was found")
}

// Nothing keeps anybody from using the pages, as far as a program can find out, and none is wider than its screen.
// CONCLAVE_PICTURES=DIR keeps pictures of them.
func TestPortalIsForEverybody(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	b := browser.Start(t)
	room, conference := string(f.one.room.ID), string(f.one.conference.ID)
	for who, pages := range map[string][]string{
		"customer": {"", "rooms", "rooms/new", "rooms/" + room, "rooms/" + room + "/edit", "conferences", "conferences/" + conference, "recordings", "personal-data", "transcripts", "transcripts/" + string(f.one.transcript.ID), "usage", "users", "contacts", "blocked", "prompts", "spreadsheets/rooms", "webhooks", "webhooks/" + string(f.one.webhook.ID), "audit", "people", "account"},
		"operator": {"cluster", "customers", "customers/sip-users", "customers/tariffs", "spreadsheets/accounts", "prompts", "rooms", "conferences", "conferences/" + conference, "calls", "calls/" + string(f.one.call.ID), "carriers", "codecs", "audit", "people"},
	} {
		b.Open(f.server.URL + portal.Prefix)
		b.Holds("document.querySelector('main h1')")
		b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens[who]))
		for _, width := range []int64{390, 1280} {
			for _, scheme := range []string{"light", "dark"} {
				b.As(width, scheme)
				for _, page := range pages {
					b.Open("about:blank")
					b.Open(f.server.URL + portal.Prefix + "#/" + page)
					b.Holds("document.querySelector('main h1')")
					b.Hides("This page cannot be shown")
					for _, problem := range b.AccessibilityViolations(axe) {
						t.Errorf("%s, %s, %d, %s: %s", who, page, width, scheme, problem)
					}
					b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
					if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
						name := fmt.Sprintf("%s-%d-%s-%s.png", who, width, scheme, strings.ReplaceAll(page, "/", "-"))
						f.must(os.WriteFile(filepath.Join(dir, name), b.Picture(), 0o600))
					}
				}
			}
		}
	}
}
