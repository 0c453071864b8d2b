package meeting

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

const guestCode, hostCode, sharedNumber, ownNumber = "246802", "975319", "+4989111000", "+4989222000"

// fixture is a catalogue of one room, with its handler.
type fixture struct {
	t       *testing.T
	room    store.Room
	rules   []store.CallRule
	clock   *clockwork.FakeClock
	handler Prejoin
	late    bool // a conference runs past its end
	asked   store.Role
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{
		t: t, clock: clockwork.NewFakeClockAt(time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)),
		room:  store.Room{ID: store.NewRoomID(), Name: "Weekly", GuestCode: guestCode, HostCode: hostCode, Video: true},
		rules: []store.CallRule{{Action: store.RuleDigest, Transport: "ws"}},
	}
	guard, err := screening.NewGuard(screening.DefaultGuardConfig(), f.clock)
	if err != nil {
		t.Fatal(err)
	}
	f.handler = Prejoin{Catalogue: f, Conferences: f, Guard: guard, Clock: f.clock, Logger: hclog.NewNullLogger(),
		LinkKeys: func() [][]byte { return [][]byte{[]byte("key")} }}
	return f
}

func (f *fixture) Opening(room *store.Room, role store.Role) (roster.Timetable, bool) {
	f.asked = role
	_, open := room.Schedule.Open(f.clock.Now())
	return roster.Timetable{}, open || f.late
}

func (f *fixture) RunsLate(*store.Room, time.Time) bool { return f.late }

func (f *fixture) ListCallRules(context.Context) ([]store.CallRule, error) { return f.rules, nil }

func (f *fixture) Room(_ context.Context, _ store.Scope, id store.RoomID) (store.Room, error) {
	if id != f.room.ID {
		return store.Room{}, store.ErrNotFound
	}
	return f.room, nil
}

func (f *fixture) ListAccessNumbers(context.Context, store.Scope, store.Page) ([]store.AccessNumber, error) {
	return []store.AccessNumber{
		{Number: sharedNumber, Application: store.ApplicationConference},
		{Number: ownNumber, Application: store.ApplicationConference, RoomID: f.room.ID},
	}, nil
}

func (f *fixture) link(host bool, validFor time.Duration) credentials {
	path, err := f.handler.LinkKeys.Sign(f.room, weblink.Join{Host: host, Until: f.clock.Now().Add(validFor)})
	if err != nil {
		f.t.Fatal(err)
	}
	_, token, _ := strings.Cut(path, "#")
	return credentials{Link: token}
}

// expect returns the response's body, which must contain a text.
func (f *fixture) expect(room store.RoomID, given credentials, want string) string {
	f.t.Helper()
	body, _ := json.Marshal(given)
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.SetPathValue("room", string(room))
	f.handler.ServeHTTP(w, r)
	if !strings.Contains(w.Body.String(), want) {
		f.t.Errorf("%+v: got %s, want %s", given, w.Body, want)
	}
	return w.Body.String()
}

func TestWhoLearnsWhat(t *testing.T) {
	f := newFixture(t)
	for given, lasting := range map[credentials]bool{
		{Code: guestCode}: true, {Code: hostCode}: true, {Link: guestCode}: true, f.link(true, time.Hour): true, f.link(false, time.Hour): false,
	} {
		body := f.expect(f.room.ID, given, `"name":"Weekly","video":true,"open":true`)
		for text, want := range map[string]bool{hostCode: false, sharedNumber: true, guestCode: lasting, ownNumber: lasting} {
			if strings.Contains(body, text) != want {
				t.Errorf("%+v: want %s told: %t, got %s", given, text, want, body)
			}
		}
	}
}

func TestRefusalsRevealNothing(t *testing.T) {
	for given, want := range map[credentials]string{
		{}: "wrong-code", {Code: "1111"}: "wrong-code", {Link: "1111"}: "link-invalid", {Link: "a.b.c"}: "link-invalid",
	} {
		f := newFixture(t)
		for _, room := range []store.RoomID{f.room.ID, store.NewRoomID(), "nonsense"} {
			f.expect(room, given, `{"refusal":"`+want+`"}`)
		}
	}
	f := newFixture(t)
	f.expect(f.room.ID, f.link(false, -time.Hour), `{"refusal":"link-expired"}`)
	f.expect(f.room.ID, credentials{Link: strings.Repeat("a", maxBody)}, "at most 4 KiB")
	f.rules[0].Transport = "wss"
	f.expect(f.room.ID, credentials{Code: guestCode}, `{"refusal":"forbidden"}`)
}

func TestGuestCannotGuessTheModeratorsCode(t *testing.T) {
	f := newFixture(t)
	for i := range screening.DefaultGuardConfig().Limits[screening.KindCaller].Free + 1 {
		f.expect(f.room.ID, credentials{Code: guestCode}, "Weekly")
		f.expect(f.room.ID, credentials{Code: strconv.Itoa(1111 + i)}, "wrong-code")
	}
	f.expect(f.room.ID, credentials{Code: hostCode}, "wrong-code")
	f.clock.Advance(time.Minute)
	f.expect(f.room.ID, credentials{Code: hostCode}, "Weekly")
}

func TestAnOutdatedCodeCountsOnce(t *testing.T) {
	f := newFixture(t)
	for range 20 {
		f.expect(f.room.ID, credentials{Link: "111111"}, "link-invalid")
	}
	f.expect(f.room.ID, credentials{Link: guestCode}, "Weekly")
}

func TestSchedule(t *testing.T) {
	f := newFixture(t)
	f.room.Schedule = schedule.Schedule{Start: "2027-03-01T11:00", Zone: "Europe/Berlin", Length: 30 * time.Minute, Early: 10 * time.Minute}
	for _, want := range []string{`"open":false,"start":"2027-03-01T10:00:00Z","opensIn":3000`, `"open":true,"n`, `"open":false,"n`} {
		f.expect(f.room.ID, credentials{Code: guestCode}, want)
		f.clock.Advance(50 * time.Minute)
	}
}

func TestOnlyModeratorsAskToOpenEarly(t *testing.T) {
	f := newFixture(t)
	for given, want := range map[credentials]bool{
		{Code: guestCode}: false, {Code: hostCode}: true, f.link(false, time.Hour): false, f.link(true, time.Hour): true,
	} {
		if f.expect(f.room.ID, given, "Weekly"); (f.asked == store.RoleModerator) != want {
			t.Errorf("%+v has the role %q", given, f.asked)
		}
	}
}

func TestLinkInOvertime(t *testing.T) {
	f := newFixture(t)
	path, err := f.handler.LinkKeys.Sign(f.room, weblink.Join{Until: f.clock.Now().Add(-time.Minute), Overtime: true})
	if err != nil {
		t.Fatal(err)
	}
	_, token, _ := strings.Cut(path, "#")
	f.expect(f.room.ID, credentials{Link: token}, "link-expired")
	f.late = true
	f.expect(f.room.ID, credentials{Link: token}, `"open":true`)
	f.expect(f.room.ID, f.link(false, -time.Minute), "link-expired")
	f.room.GuestCode = "135790"
	f.expect(f.room.ID, credentials{Link: token}, "link-invalid")
}
