package apitest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
)

// A schedule is parsed from everyday notation, returned with its next conferences, partly edited, and removed. The running conference is
// notified.
func TestSchedules(t *testing.T) {
	f := newFixture(t, false) // it is 1 March 2026, 10:00 UTC
	path := "/api/v1/rooms/" + string(f.two.room.ID)
	made := put[v1.Room](f, http.StatusOK, http.MethodPatch, path,
		`{"schedule":{"start":"Sunday, 1 March 2026 10:30","zone":"europe/berlin","repeat":"weekly","except":["8.3.2026"]}}`).Schedule
	if made == nil || made.Start != "2026-03-01T10:30" || made.Zone != "Europe/Berlin" || made.LengthSeconds != 3600 || made.EarlySeconds != 600 || made.WarningSeconds != 300 {
		t.Fatalf("%+v", made)
	}
	var next []string
	for _, o := range made.Next {
		next = append(next, o.Start.Format(time.RFC3339))
	}
	if got := strings.Join(next, " "); got != "2026-03-01T09:30:00Z 2026-03-15T09:30:00Z 2026-03-22T09:30:00Z 2026-03-29T08:30:00Z 2026-04-05T08:30:00Z" {
		t.Error(got)
	}
	if longer := put[v1.Room](f, http.StatusOK, http.MethodPatch, path, `{"schedule":{"lengthSeconds":5400}}`).Schedule; longer.LengthSeconds != 5400 || longer.Except[0] != "2026-03-08" {
		t.Errorf("%+v", longer)
	}
	put[v1.Room](f, http.StatusOK, http.MethodPatch, path, `{"music":true}`)
	if gone := put[v1.Room](f, http.StatusOK, http.MethodPatch, path, `{"schedule":{"start":""}}`); gone.Schedule != nil {
		t.Errorf("%+v", gone.Schedule)
	}
	if told := strings.Join(f.focus.commands, ", "); told != "reschedule 1h0m0s api:operator, reschedule 1h30m0s api:operator, reschedule 0s api:operator" {
		t.Errorf("the conference was told %q", told)
	}
	for want, body := range map[string]string{
		"give the room's time zone":       `{"start":"2026-03-02 10:00"}`,
		"may be 3 April or 4 March":       `{"start":"3/4/2026 10:00","zone":"UTC"}`,
		"all occurrences are in the past": `{"start":"2026-02-01 10:00","zone":"UTC"}`,
		"has no time of day":              `{"start":"2026-03-02","zone":"UTC"}`,
		"there is no conference on tha":   `{"start":"2026-03-02 10:00","zone":"UTC","repeat":"weekly","except":["2026-03-10"]}`,
	} {
		if status, text := f.ask("operator", http.MethodPatch, path, `{"schedule":`+body+`}`); status != http.StatusUnprocessableEntity || !strings.Contains(text, want) {
			t.Errorf("%s: %d %s", body, status, text)
		}
	}
}

// An invitation names the numbers that lead to the room, and none of others.
func TestInvitation(t *testing.T) {
	f := newFixture(t, false)
	room := "/api/v1/rooms/" + string(f.two.room.ID)
	plain := put[v1.Invitation](f, http.StatusOK, http.MethodGet, room+"/invitation", "")
	if plain.Code != f.two.room.GuestCode || plain.Calendar != "" || len(plain.Numbers) != 1 || !strings.Contains(plain.Text, f.two.number.Number) || strings.Contains(plain.Text, f.one.number.Number) {
		t.Errorf("%+v", plain)
	}
	put[v1.Room](f, http.StatusOK, http.MethodPatch, room, `{"schedule":{"start":"2026-03-02 10:00","zone":"UTC"}}`)
	put[v1.AccessNumber](f, http.StatusCreated, http.MethodPost, "/api/v1/numbers", fmt.Sprintf(`{"number":"+49 89 1234567","roomId":%q}`, f.two.room.ID))
	hosts := put[v1.Invitation](f, http.StatusOK, http.MethodGet, room+"/invitation?for=hosts", "")
	if hosts.Code != f.two.room.HostCode || len(hosts.Numbers) != 1 || !strings.Contains(hosts.Calendar, "DTSTART;TZID=UTC:20260302T100000") {
		t.Errorf("%+v", hosts)
	}
	if guests := put[v1.Invitation](f, http.StatusOK, http.MethodGet, room+"/invitation", ""); len(guests.Numbers) != 2 || !strings.Contains(guests.Text, "no code needed") {
		t.Errorf("%+v", guests)
	}
}

func TestInvitationLink(t *testing.T) {
	f := newFixture(t, false)
	room, page := f.one.room, "/join/"+string(f.one.room.ID)
	get := "GET /rooms/" + string(room.ID) + "/invitation"
	f.exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"+49 89 1234567","roomId":"room one"}`, 201, ""},
		{"customer", get, "", 200, `"text":"room one\n\nJoin by phone`},
		{"customer", get, "", 200, `{"number":"+49 89 1234567","country":"Germany"`},
		{"customer", get + "?origin=http://192.0.2.1:8080", "", 200, `"link":"http://192.0.2.1:8080` + page + "#" + room.GuestCode},
		{"customer", get + "?origin=javascript:alert(1)", "", 422, "origin"},
	})
	f.reconfigure(func(c *backend.Config) { c.PortalURL = "https://conf.example" })
	f.exchanges([]exchange{
		{"customer", get + "?origin=https://other.example", "", 200,
			`"room one\n\nJoin in your browser:\nhttps://conf.example` + page + "#" + room.GuestCode},
		{"customer", get + "?for=hosts", "", 200, `"link":"https://conf.example` + page + "#" + room.HostCode},
	})
}

// A link lasts until the room's next conference ends: a day at least, and a year at most.
func TestLinkFollowsTheSchedule(t *testing.T) {
	f := newFixture(t, false)
	room := "/rooms/" + string(f.one.room.ID)
	f.exchanges([]exchange{{"customer", "POST " + room + "/links", "{}", 200, `"until":"2026-03-02T10:00:00Z"`}})
	for start, until := range map[string]string{"2026-03-01 12:00": "2026-03-02T10", "2026-03-10 10:00": "2026-03-10T11",
		"2026-06-01 10:00": "2026-06-01T11", "2028-01-01 10:00": "2027-03-02T10"} {
		f.exchanges([]exchange{
			{"customer", "PATCH " + room, `{"schedule":{"start":"` + start + `","zone":"UTC","lengthSeconds":3600}}`, 200, ""},
			{"customer", "POST " + room + "/links", "{}", 200, `"until":"` + until + `:00:00Z"`},
		})
	}
}

// Each recipient gets one e-mail, with the calendar event and a short text.
func TestInvitationByMail(t *testing.T) {
	f := newFixture(t, false)
	server := f.withMail(t)
	room := "/api/v1/rooms/" + string(f.one.room.ID)
	put[v1.Room](f, http.StatusOK, http.MethodPatch, room, `{"schedule":{"start":"2026-03-02 10:00","zone":"UTC"}}`)
	sent := put[v1.SentInvitation](f, http.StatusOK, http.MethodPost, room+"/invitation", `{"to":["Ann Lee <Ann@example.com>","bob@example.com","ann@example.com"],"words":"See you there.\n.\n"}`)
	if strings.Join(sent.To, " ") != "ann@example.com bob@example.com" {
		t.Errorf("%+v", sent)
	}
	to := map[string]bool{}
	for _, letter := range server.Emails(t, 2) {
		to[letter.Header.Get("To")] = true
		body, err := io.ReadAll(letter.Body)
		if err != nil || letter.Header.Get("Subject") != f.one.room.Name || !strings.Contains(string(body), "See you there.") || !strings.Contains(string(body), f.one.room.GuestCode) || !strings.Contains(string(body), "text/calendar") {
			t.Errorf("%v, %v: %s", err, letter.Header, body)
		}
	}
	if len(to) != 2 || !to["<ann@example.com>"] {
		t.Errorf("letters came to %v", to)
	}
	if status, text := f.ask("customer", http.MethodPost, room+"/invitation", `{"to":["bob@example.com","nobody"]}`); status != http.StatusUnprocessableEntity || !strings.Contains(text, "nobody") {
		t.Errorf("%d %s", status, text)
	}
}
