package apitest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/numbers"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Numbers, rules and rates are taken as people write them, and one number is listed once.
func TestNumbersAsPeopleWriteThem(t *testing.T) {
	f := newFixture(t, false)
	const numbers = "/api/v1/numbers"
	if n := put[v1.AccessNumber](f, http.StatusCreated, http.MethodPost, numbers, `{"number":"+1 (866) 555-2637"}`); n.Number != "18665552637" || n.CodeSpace != n.Number {
		t.Errorf("%+v", n)
	}
	for body, want := range map[string]struct {
		status int
		says   string
	}{
		`{"number":"1-866-555-2637"}`:     {http.StatusConflict, "18665552637"},
		`{"number":"+1 866 555 ALICE"}`:   {http.StatusUnprocessableEntity, "check it"},
		`{"number":"conference"}`:         {http.StatusUnprocessableEntity, "not a telephone number"},
		`{"number":"` + digits(33) + `"}`: {http.StatusUnprocessableEntity, "32 digits"},
		`{}`:                              {http.StatusUnprocessableEntity, "number"},
	} {
		if status, text := f.ask("operator", http.MethodPost, numbers, body); status != want.status || !strings.Contains(text, want.says) {
			t.Errorf("%s: %d %s", body, status, text)
		}
	}
	if r := put[v1.CallRule](f, http.StatusCreated, http.MethodPost, "/api/v1/call-rules", `{"position":1,"called":"+1 (866) *","action":"refuse"}`); r.Called != "+1866*" {
		t.Errorf("%+v", r)
	}
	const rates = "/api/v1/tariffs/conferencing/rates"
	if r := put[v1.Rate](f, http.StatusOK, http.MethodPut, rates, `{"prefix":"+1 866","perMinute":"0.08","firstSeconds":60,"nextSeconds":60}`); r.Prefix != "1866" || r.Service != "conferencing" {
		t.Errorf("%+v", r)
	}
	if status, text := f.ask("operator", http.MethodPut, rates, `{"prefix":"all","perMinute":"0.08","firstSeconds":60,"nextSeconds":60}`); status != http.StatusUnprocessableEntity || !strings.Contains(text, "prefix") {
		t.Errorf("%d %s", status, text)
	}
}

func digits(n int) string { return strings.Repeat("1", n) }

// A number that was listed as it is dialled within the country is found in its other forms.
func TestOneNumberIsListedOnce(t *testing.T) {
	f := newFixture(t, false)
	f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: "089123456", Application: store.ApplicationConference, CodeSpace: "x"}))
	germany, err := telephone.In("DE")
	f.must(err)
	for country, taken := range map[telephone.Country]bool{germany: true, {}: false} {
		if err := numbers.CheckNumberIsFree(t.Context(), f.store, country, "4989123456", ""); (err != nil) != taken {
			t.Errorf("%+v: %v", country, err)
		}
	}
}

// Customers see a caller with a withheld number as the conference does. Operators and the records have the number.
func TestCustomersSeeWhatTheConferenceKnows(t *testing.T) {
	f := newFixture(t, false)
	path := "/api/v1/participants/" + string(f.one.participant.ID)
	list := "/api/v1/conferences/" + string(f.one.conference.ID) + "/participants"
	shown := func(token, path, caller string) {
		t.Helper()
		if status, text := f.ask(token, http.MethodGet, path, ""); status != http.StatusOK || !strings.Contains(text, `"caller":"`+caller+`"`) {
			t.Errorf("%s: %d %s; want the caller %q", token, status, text, caller)
		}
	}
	shown("customer", path, "") // it has not entered yet
	f.must(f.store.AppendConferenceEvents(t.Context(), []store.ConferenceEvent{{ConferenceID: f.one.conference.ID, Seq: 1, At: f.clock.Now(),
		Kind: string(roster.Joined), ParticipantID: f.one.participant.ID, Detail: []byte(`{"role":"speaker","caller":"anonymous"}`)}}))
	for _, path := range []string{path, list} {
		shown("customer", path, "anonymous")
		shown("reader", path, "anonymous")
		shown("operator", path, "alice")
	}
	shown("customer", "/api/v1/xdrs", "alice")
}

// A number changes its kind of destination in one request, and keeps nothing of the old one.
func TestNumberChangesDestination(t *testing.T) {
	f := newFixture(t, false)
	const patch, forwarding = "PATCH /numbers/18003", `"forwarding":{"account":"account one","contact":"sip:bob@conclave"}`
	f.exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"18003","roomId":"room one","earlyMedia":true}`, 201, ""},
		{"operator", patch, `{"application":"forward"}`, 422, "needs forwarding"},
		{"operator", patch, `{"application":"program"}`, 422, "needs applicationId"},
		{"operator", patch, `{"application":"conference","applicationId":"menu one"}`, 422, "omit it"},
		{"operator", patch, `{"application":"forward",` + forwarding + `}`, 200, `"accountName":"account one"`},
		{"operator", patch, `{"application":"callback",` + forwarding + `}`, 422, "not a forwarded number"},
		{"operator", patch, `{"application":"program","applicationId":"menu one"}`, 200, `"applicationName":"menu one"`},
		{"operator", patch, `{"application":"callback"}`, 200, `"callback":true`},
		{"operator", patch, `{"application":"conference"}`, 200, ""},
		{"operator", "PATCH /numbers/18001", `{"application":"callback"}`, 409, "room one"},
	})
	n, err := f.store.AccessNumberByNumber(t.Context(), "18003")
	if err != nil || n.Application != store.ApplicationConference || n.RoomID != "" || n.EarlyMedia || n.ApplicationID != "" ||
		n.Forwarding.Contact != "" {
		t.Errorf("%+v, %v", n, err)
	}
}

// Only numbers that ask for access codes make a customer choose a code space. A customer's list has these and the shared ones.
func TestNumbersOfOneCustomer(t *testing.T) {
	f := newFixture(t, false)
	f.exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"18003","applicationId":"menu one"}`, 201, ""},
		{"operator", "POST /numbers", `{"number":"18004","roomId":"room one","customerId":"one"}`, 201, ""},
		{"customer", "POST /rooms", `{"account":"account one","name":"second"}`, 201, `"codeSpace":"space one"`},
		{"operator", "POST /numbers", `{"number":"18005"}`, 201, ""},
		{"customer", "POST /rooms", `{"account":"account one","name":"third"}`, 422, "there are several"},
		{"other", "GET /numbers?customer=" + string(f.one.customer.ID), "", 404, ""},
	})
	var numbers []string
	path := rest.Prefix + "/numbers?customer=" + string(f.two.customer.ID)
	for _, n := range put[v1.Page[v1.AccessNumber]](f, http.StatusOK, http.MethodGet, path, "").Items {
		numbers = append(numbers, n.Number)
	}
	if got := strings.Join(numbers, " "); got != "18002 18005" {
		t.Errorf("the numbers of customer two: %s", got)
	}
}

func TestNumberNamesItsGroup(t *testing.T) {
	f := newFixture(t, false)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"sales","extension":"200","members":["bob"]}`, 201, ""},
	})
	for _, c := range []struct{ number, account, contact, want string }{
		{"4989123451", "account one", "sip:200@conclave", `"groupName":"sales"`},
		{"4989123452", "account one", "sip:Sales@conclave", `"groupName":"sales"`},
		{"4989123453", "account one", "sip:bob@conclave", `"account one","destination":{"kind":"user","id":"bob"`},
		{"4989123454", "account one", "sip:200@pbx.test", `"account one"}`},
		{"4989123455", "account two", "sip:200@conclave", `"account two","destination":{"kind":"none"}`},
	} {
		body := `{"number":"+` + c.number + `","forwarding":{"account":"` + c.account + `","contact":"` + c.contact + `"}}`
		f.exchanges([]exchange{
			{"operator", "POST /numbers", body, 201, ""},
			{"operator", "GET /numbers/+" + c.number, "", 200, c.want},
			{"operator", "GET /numbers?search=" + c.number, "", 200, c.want},
		})
	}
}
