package apitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// employ adds NAME@one.example to customer one, and keeps its session as the token NAME.
func (f *scopedFixture) employ(name, role, sipUser string) store.Person {
	f.Helper()
	f.expect("customer", http.StatusCreated, http.MethodPost, "/people",
		fmt.Sprintf(`{"email":"%s@one.example","name":%[1]q,"role":%q,"account":"account one","sipUser":%q}`, name, role, sipUser))
	p, err := f.store.PersonByEmail(f.Context(), store.Scope{}, name+"@one.example")
	f.must(err)
	f.tokens[name] = auth.NewTokenSecret(p.Role)
	f.must(f.store.BeginSession(f.Context(), p, store.APIToken{ID: store.NewTokenID(), Name: name, Hash: auth.HashToken(f.tokens[name]),
		Role: p.Role, CustomerID: p.CustomerID, PersonID: p.ID, UserKey: p.UserKey, ExpiresAt: f.clock.Now().Add(auth.SessionLifetime)}))
	return p
}

func (f *scopedFixture) handOver(d tenantData, to store.Person) {
	f.expect("customer", http.StatusOK, http.MethodPut, "/rooms/"+string(d.room.ID)+"/owner", fmt.Sprintf(`{"person":%q}`, to.Email))
}

func (f *scopedFixture) roomBy(token string, status int, method, path, body string) (r v1.Room) {
	f.Helper()
	f.must(json.Unmarshal([]byte(f.expect(token, status, method, path, body)), &r))
	return r
}

// The colleague's room has the employee's own account, so only ownership protects it.
func TestEmployeesReachNothingOfAColleague(t *testing.T) {
	for _, role := range []string{"member", "receptionist"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			f := newScopedFixture(t)
			d := f.one
			f.config.Nodes = fakeNodes{{Row: d.conference}}
			f.handler = api.New(f.config)
			f.server.Config.Handler = f.handler
			requests := f.requestsFor(d)
			f.expect("operator", http.StatusOK, http.MethodPut, "/sip-users/carol", bodies(d)["put-sip-user"])
			f.handOver(f.sibling, f.employ("mia", role, "carol"))
			f.handOver(d, f.employ("max", "member", "bob"))
			before := f.operatorsView(requests)
			for _, r := range requests {
				if r.Tags[0] == "Session" || role == "receptionist" && strings.Contains(r.Description, rest.AlsoReceptionists) {
					continue
				}
				open, filters := strings.Contains(r.Description, rest.AlsoOwners) || slices.Contains(rest.StaffOperations, r.OperationID), []string{""}
				for name, value := range map[string]string{"customer": string(d.customer.ID), "room": string(d.room.ID), "ended": "true",
					"conference": string(d.conference.ID), "name": d.room.Name, "roomName": d.room.Name, "search": "one"} {
					if open && r.takes(name) {
						filters = append(filters, "?"+name+"="+url.QueryEscape(value))
					}
				}
				for _, filter := range filters {
					status, text := f.ask("mia", r.method, r.path+filter, r.body)
					isList := r.method == http.MethodGet && strings.Count(r.path, "/") == 3
					if !open && status != http.StatusForbidden || !isList && status < 400 || status >= 500 {
						t.Errorf("%s %s: %d %s", r.method, r.path+filter, status, text)
					}
					for _, secret := range d.known()[1:] {
						if strings.Contains(text, secret) && !strings.Contains(r.path+filter+r.body, secret) {
							t.Errorf("%s %s reveals %s: %s", r.method, r.path+filter, secret, text)
						}
					}
				}
			}
			for path, is := range f.operatorsView(requests) {
				if is != before[path] {
					t.Errorf("%s has changed from\n%s\nto\n%s", path, before[path], is)
				}
			}
			if len(f.focus.commands)+len(f.calls.commands)+len(f.calls.orders) > 0 {
				t.Errorf("commands were given: %q, %+v, %+v", f.focus.commands, f.calls.commands, f.calls.orders)
			}
			orders := backend.NewRemoteCommands(f.store, oneRoom{d.room}, f.clock)
			for name, owns := range map[string]bool{"mia": false, "max": true} {
				ctx := rpc.WithToken(t.Context(), f.tokens[name])
				_, calls, _ := orders.MayControl(ctx)
				if (orders.MayCommand(ctx, d.conference.ID) == nil) != owns || (orders.MayHear(ctx, d.recording.ID, d.segment.Path) == nil) != owns ||
					calls.Covers(d.customer.ID, d.account.ID) != (name == "mia" && role == "receptionist") {
					t.Errorf("another node gives %s the wrong rights", name)
				}
			}
		})
	}
}

// With its own room and phone, and at the switchboard, an employee's request has the same outcome as a manager's.
func TestEmployeesWorkWithTheirOwn(t *testing.T) {
	t.Parallel()
	statuses := func(token string) map[string]int {
		f, all := newScopedFixture(t), map[string]int{}
		requests := f.requestsFor(f.one)
		f.handOver(f.one, f.employ("mia", "receptionist", "bob"))
		for _, r := range requests {
			if id := r.OperationID; (rest.Endpoint{ID: id}).Allows(store.TokenReceptionist) && r.Tags[0] != "Session" {
				all[id], _ = f.ask(token, r.method, r.path, r.body)
			}
		}
		return all
	}
	got, want := statuses("mia"), statuses("customer")
	want["add-room"], want["make-call"] = http.StatusForbidden, http.StatusForbidden // they name an account, and a verb
	for _, id := range slices.Concat(rest.OwnerOperations, rest.SwitchboardOperations,
		[]string{"get-mailbox", "edit-forwarding", "list-user-calls"}) {
		if got[id] != want[id] || got[id] == 0 {
			t.Errorf("%s: %d, want %d", id, got[id], want[id])
		}
	}
}

func TestAMembersRooms(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	mia := f.employ("mia", "member", "")
	room := f.roomBy("mia", http.StatusCreated, http.MethodPost, "/rooms", `{"name":"mine","codeDigits":4}`)
	if room.AccountID != string(f.one.account.ID) || len(room.HostCode) != rooms.OwnersCodeDigits || room.CodeSpace != "space one" {
		t.Errorf("%+v", room)
	}
	path := "/rooms/" + room.ID
	for _, setting := range []string{`"guestCode":"` + f.one.room.HostCode + `"`, `"hostCode":"4711"`, `"homeSite":"there"`,
		`"recording":{"announce":false}`, `"recording":{"retentionDays":999}`} {
		f.expect("mia", http.StatusForbidden, http.MethodPatch, path, "{"+setting+"}")
		f.expect("mia", http.StatusForbidden, http.MethodPost, "/rooms", `{"name":"x",`+setting+"}")
	}
	room = f.roomBy("mia", http.StatusOK, http.MethodPatch, path, `{"guestCode":"random","lobby":true}`)

	f.handOver(f.one, mia)
	link := store.RecordingLink{ID: store.NewRecordingLinkID(), CustomerID: mia.CustomerID, RecordingID: f.one.recording.ID, Hash: "hash",
		ExpiresAt: f.clock.Now().AddDate(0, 0, 1)}
	f.must(f.config.Recordings.Links.Create(t.Context(), link))
	links := "GET /recordings/" + string(link.RecordingID) + "/links"
	f.must(f.store.CloseConference(t.Context(), f.one.conference.ID, f.clock.Now(), "ended"))
	f.exchanges([]exchange{
		{"mia", "DELETE /rooms/" + string(f.one.room.ID), "", 204, ""},
		{"mia", "GET /recordings", "", 200, string(f.one.recording.ID)},
		{"mia", links, "", 200, string(link.ID)},
		{"customer", "GET " + path + "/owner", "", 200, mia.Email},
		{"operator", "PUT " + path + "/owner", `{"person":"ann@two.example"}`, 422, "customer"},
		{"customer", "PATCH /people/" + mia.Email, `{"account":"account two"}`, 422, "account"},
		{"customer", "POST /people", `{"email":"x@one.example","role":"member"}`, 422, "account that pays"},
		{"customer", "DELETE /people/" + mia.Email, "", 204, ""},
		{"mia", "GET /rooms", "", 401, ""},
		{"customer", links, "", 200, `"items":[]`},
		{"customer", "GET /recordings", "", 200, string(f.one.recording.ID)},
	})
	if left := f.roomBy("customer", http.StatusOK, http.MethodGet, path, ""); left.HostCode == room.HostCode || left.GuestCode == room.GuestCode {
		t.Errorf("a person who has left still knows a code of %+v", left)
	}
}

func TestAManagerListsAPersonsRooms(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	mia, ben := f.employ("mia", "member", ""), f.employ("ben", "member", "")
	f.handOver(f.one, mia)
	const list, none = "GET /rooms?owner=", `"items":[]`
	f.exchanges([]exchange{
		{"customer", list + mia.Email, "", 200, string(f.one.room.ID)},
		{"operator", list + string(mia.ID), "", 200, string(f.one.room.ID)},
		{"customer", list + ben.Email, "", 200, none},
		{"operator", list + mia.Email + "&customer=" + string(f.two.customer.ID), "", 200, none},
		{"other", list + string(mia.ID), "", 422, "not found"},
		{"ben", list + mia.Email, "", 403, "administrator"},
		{"reader", list + mia.Email, "", 403, "administrator"},
	})
}

func TestAMembersRoomsAreLimited(t *testing.T) {
	testenv.Long(t)
	f := newScopedFixture(t)
	mia := f.employ("mia", "member", "")
	var last v1.Room
	for range store.MaxOwnedRooms {
		last = f.roomBy("mia", http.StatusCreated, http.MethodPost, "/rooms", `{"name":"mine"}`)
	}
	f.expect("mia", http.StatusConflict, http.MethodPost, "/rooms", `{"name":"mine"}`)
	f.expect("operator", http.StatusOK, http.MethodPatch, "/people/"+mia.Email, fmt.Sprintf(`{"customerId":%q}`, f.two.customer.ID))
	if f.roomBy("customer", http.StatusOK, http.MethodGet, "/rooms/"+last.ID, "").HostCode == last.HostCode {
		t.Error("a person at another customer still knows the code")
	}
}

func TestAMembersPhoneFollowsItsSIPUser(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	user := bodies(f.one)["put-sip-user"]
	f.expect("operator", http.StatusOK, http.MethodPut, "/sip-users/bob", user)
	f.employ("mia", "member", "bob")
	f.exchanges([]exchange{
		{"other", "POST /people", `{"email":"x@two.example","role":"member","sipUser":"bob"}`, 422, "SIP user"},
		{"operator", "PATCH /sip-users/bob", `{"username":"rob","password":"long enough"}`, 200, ""},
		{"operator", "PUT /sip-users/bob", user, 200, ""},
		{"mia", "GET /session", "", 200, `"sipUser":"rob"`},
		{"mia", "GET /sip-users/rob/mailbox", "", 200, ""},
		{"mia", "GET /sip-users/bob/mailbox", "", 403, ""},
		{"operator", "PATCH /sip-users/rob", `{"account":"account two"}`, 200, ""},
		{"mia", "GET /sip-users/rob/mailbox", "", 403, "no phone"},
		{"customer", "PATCH /people/mia@one.example", `{"sipUser":"bob","password":"` + annsPassword + `"}`, 200, `"sipUser":"bob"`},
		{"mia", "GET /session", "", 401, ""},
	})
	b := &tab{f: f.fixture}
	b.signIn("mia@one.example", annsPassword)
	b.is(http.StatusOK, http.MethodGet, rest.Prefix+"/sip-users/bob/mailbox", "")
	if !strings.HasPrefix(b.cookies[0].Value, "cv_member_") {
		t.Error("the last release would take the session for a reader's")
	}
}

func TestAReceptionistHearsOnlyItsOwnCalls(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	f.expect("operator", http.StatusOK, http.MethodPut, "/sip-users/bob", bodies(f.one)["put-sip-user"])
	f.employ("rita", "receptionist", "bob")
	const dial = `{"to":{"user":%q},"verbs":[{"verb":"dial","target":[{"type":"user","name":"carol"}]%s}]}`
	call, join := "POST /accounts/"+string(f.one.account.ID)+"/calls", fmt.Sprintf(`{"to":{"user":"bob"},"join":%q}`, f.one.call.ID)
	f.exchanges([]exchange{
		{"rita", call, fmt.Sprintf(dial, "bob", ""), 202, ""},
		{"rita", call, fmt.Sprintf(dial, "boss", ""), 403, "own phone"},
		{"rita", call, fmt.Sprintf(dial, "bob", `,"actionHook":"https://example.com/"`), 403, "own phone"},
		{"rita", "POST /accounts/" + string(f.sibling.account.ID) + "/calls", fmt.Sprintf(dial, "bob", ""), 403, "its account"},
		{"rita", call, join, 403, "own phone"},
		{"rita", "POST /calls/" + string(f.two.call.ID) + "/end", "", 404, ""},
		{"rita", "GET /events?customer=" + string(f.two.customer.ID), "", 404, ""},
		{"rita", "GET /events?type=caption", "", 403, "caption"},
	})
	f.calls.calls[0].User = "bob"
	f.exchanges([]exchange{{"rita", call, join, 202, ""}})

	socket := f.openSocket("rita")
	socket.expect(http.StatusOK, `"command":"list-live-calls"`)
	socket.expect(http.StatusForbidden, `"command":"list-accounts"`)
	socket.expect(http.StatusForbidden, `"command":"subscribe","params":{"type":["recording"]}`)
	socket.expect(http.StatusNoContent, `"command":"subscribe"`)
}

func TestARoomNeedsNoNumber(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	f.expect("operator", http.StatusCreated, http.MethodPost, "/customers", `{"name":"web"}`)
	web, err := f.store.CustomersNamed(t.Context(), store.Scope{}, "web")
	f.must(err)
	f.must(f.store.CreateAccount(t.Context(), store.Account{ID: store.NewAccountID(), CustomerID: web[0].ID, Name: "web", Currency: "USD",
		TariffID: f.one.account.TariffID}, "test"))
	room := f.roomBy("customer", http.StatusCreated, http.MethodPost, "/rooms", `{"name":"x","account":"account one","codeSpace":"none"}`)
	path := "/rooms/" + room.ID
	f.exchanges([]exchange{
		{"operator", "POST /rooms", `{"name":"x","account":"web","guestCode":"` + room.GuestCode + `"}`, 201, `"codeSpace":"none"`},
		{"customer", "GET " + path + "/invitation", "", 200, `"numbers":[]`},
		{"customer", "POST " + path + "/invitation", `{"to":["a@example.com"]}`, 409, "portal-url"},
		{"customer", "PATCH " + path, `{"codeSpace":"space two"}`, 422, "codeSpace"},
		{"customer", "PATCH " + path, `{"codeSpace":"space one"}`, 200, room.GuestCode},
		{"customer", "PATCH " + path, `{"codeSpace":"none"}`, 422, "cannot be changed"},
	})
	for space, leads := range map[string]bool{"space one": true, store.NumberlessSpace(f.one.customer.ID): false} {
		if _, err := f.store.RoomByCode(t.Context(), space, room.GuestCode); (err == nil) != leads {
			t.Errorf("the code in %s: %v", space, err)
		}
	}
}

func TestPortalOfAMember(t *testing.T) {
	testenv.Long(t)
	f := newScopedFixture(t)
	letters := f.withMail(t)
	mia := f.employ("mia", "member", "")
	f.expect("customer", http.StatusOK, http.MethodPatch, "/people/"+mia.Email, `{"password":"`+annsPassword+`"}`)
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix)
	b.Type("[name=email]", mia.Email)
	b.Type("[name=password]", annsPassword)
	b.Click("form", "Sign in")
	b.Click("main", "Schedule")
	b.Type("dialog [name=name]", "<b>Plans</b>")
	b.Type("dialog [name=to]", "guest@example.com")
	b.Click("dialog", "Schedule")
	b.Shows("<b>Plans</b>", "Next conferences")
	if text, err := io.ReadAll(letters.Emails(t, 1)[0].Body); !strings.Contains(string(text), "/join/") {
		t.Errorf("%v, no link in %s", err, text)
	}
	b.Click("main", "Edit")
	b.Type("[name=name]", "2")
	b.Click("main", "Save")
	b.Shows("Saved")
}
