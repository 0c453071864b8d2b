package apitest

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// near returns a similar text that is not in use. An id keeps its sort position.
func near(text string) string {
	last := text[len(text)-1]
	switch last {
	case '0', 'a':
		last++
	default:
		last--
	}
	return text[:len(text)-1] + string(last)
}

// known returns all ids and names of a customer's objects.
func (d tenantData) known() []string {
	return []string{string(d.customer.ID), string(d.account.ID), d.account.Name, string(d.number.ID), d.number.Number, d.number.CodeSpace,
		string(d.room.ID), d.room.Name, string(d.conference.ID), string(d.participant.ID), string(d.left.ID), string(d.call.ID),
		string(d.recording.ID), string(d.segment.ID), string(d.webhook.ID), string(d.person.ID), string(d.application.ID), string(d.transcript.ID)}
}

// unknown returns a copy with unused ids and names.
func (d tenantData) unknown() tenantData {
	for _, id := range []*string{(*string)(&d.customer.ID), (*string)(&d.account.ID), &d.account.Name, &d.number.CodeSpace, (*string)(&d.room.ID),
		(*string)(&d.conference.ID), (*string)(&d.participant.ID), (*string)(&d.left.ID), (*string)(&d.call.ID), (*string)(&d.recording.ID),
		(*string)(&d.segment.ID), (*string)(&d.webhook.ID), (*string)(&d.person.ID), (*string)(&d.application.ID),
		(*string)(&d.transcript.ID)} {
		*id = near(*id)
	}
	return d
}

// same requests another customer's object and a missing one, and expects equal responses apart from the names.
func (f *fixture) same(method, path, body string, real, invented []string) {
	f.Helper()
	answer := func(path, body string, names []string) string {
		status, text := f.ask("other", method, path, body)
		for _, name := range names {
			text = strings.ReplaceAll(text, name, "…")
		}
		return fmt.Sprint(status, " ", text)
	}
	path2, body2 := path, body
	for i, name := range real {
		path2 = strings.ReplaceAll(path2, url.PathEscape(name), url.PathEscape(invented[i]))
		body2 = strings.ReplaceAll(body2, name, invented[i])
	}
	if path2 == path && body2 == body {
		f.Errorf("%s %s %s names nothing of another", method, path, body)
	}
	theirs, nobodys := answer(path, body, real), answer(path2, body2, invented)
	if theirs != nobodys {
		f.Errorf("%s %s %s tells that there is one:\n%s\nwhere there is none:\n%s", method, path, body, theirs, nobodys)
	}
}

// No response reveals whether another customer's object exists: every operation treats it as missing.
func TestForeignObjectsLookLikeMissingOnes(t *testing.T) {
	f := newFixture(t, false)
	// One of the records was corrected, and a number enters a room.
	p := f.participant(&f.one, f.one.conference.Focus)
	guess := f.record(p)
	guess.Provisional = true
	f.must(f.store.Deliver(t.Context(), store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: money.Unit}}, Ends: []store.XDR{guess}}))
	f.must(f.store.Deliver(t.Context(), store.Batch{Ends: []store.XDR{f.record(p)}}))
	f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: "18005", Application: store.ApplicationConference,
		CodeSpace: "18005", RoomID: f.one.room.ID}))
	known := append(f.one.known(), string(p.ID), "18005")
	var invented []string
	for _, name := range known {
		invented = append(invented, near(name))
	}
	asked := 0
	for name, op := range f.operations() {
		method, path, _ := strings.Cut(name, " ")
		if strings.Contains(path, "{") && !slices.Contains(op.Tags, "Cluster") {
			theirs, nobodys := fillIn(path, f.one), fillIn(path, f.one.unknown())
			if theirs != nobodys { // the path names a customer's object
				f.same(method, theirs, bodies(f.two)[op.OperationID], known, invented)
				asked++
			}
		}
		if method != http.MethodGet {
			continue
		}
		for _, order := range []string{"", "newest=true&", "order=arrived&"} {
			if order != "" && !op.takes(order[:strings.Index(order, "=")]) {
				continue
			}
			for _, parameter := range op.Parameters {
				if parameter.In != "query" || parameter.Schema.Type != "string" || parameter.Schema.Format != "" || len(parameter.Schema.Enum) > 0 {
					continue
				}
				for i := range known {
					f.same(method, fillIn(path, f.two)+"?"+order+parameter.Name+"="+url.PathEscape(known[i]), "", known[i:i+1], invented[i:i+1])
					asked++
				}
			}
		}
	}
	if asked < 300 {
		t.Errorf("only %d questions were asked", asked)
	}
	for i := range known {
		f.same(http.MethodPost, "/api/v1/rooms", fmt.Sprintf(`{"account":%q,"name":"x"}`, known[i]), known[i:i+1], invented[i:i+1])
		f.same(http.MethodPost, "/api/v1/rooms", fmt.Sprintf(`{"account":%q,"name":"x","codeSpace":%q}`, f.two.account.ID, known[i]), known[i:i+1], invented[i:i+1])
		f.same(http.MethodPost, "/api/v1/webhooks", fmt.Sprintf(`{"url":"https://example.com/","customerId":%q}`, known[i]), known[i:i+1], invented[i:i+1])
	}
	// The same queries find the customer's own objects.
	for path, want := range map[string]string{"/api/v1/xdrs?after=" + string(f.two.left.ID): `"items":[]`, "/api/v1/xdrs/export?format=jsonl&after=" + string(f.two.left.ID): "",
		"/api/v1/calls?after=" + string(f.two.call.ID): `"items":[]`, "/api/v1/rooms?name=" + url.QueryEscape(f.two.room.Name): string(f.two.room.ID)} {
		if status, text := f.ask("other", http.MethodGet, path, ""); status != http.StatusOK || !strings.Contains(text, want) {
			t.Errorf("%s: %d %s", path, status, text)
		}
	}
}

// Customers see the numbers that lead to their rooms, and those that all share.
func TestNumbersOfRoomsAreTheirCustomers(t *testing.T) {
	f := newFixture(t, false)
	for number, room := range map[string]store.RoomID{"18003": "", "18004": f.one.room.ID, "18005": f.two.room.ID} {
		f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationConference,
			CodeSpace: "space " + number, RoomID: room}))
	}
	for token, want := range map[string]string{"customer": "18001 18003 18004", "reader": "18001 18003 18004", "other": "18002 18003 18005", "operator": "18001 18002 18003 18004 18005"} {
		_, text := f.ask(token, http.MethodGet, "/api/v1/numbers", "")
		var seen []string
		for _, number := range []string{"18001", "18002", "18003", "18004", "18005"} {
			if strings.Contains(text, `"number":"`+number+`"`) {
				seen = append(seen, number)
			}
		}
		if got := strings.Join(seen, " "); got != want {
			t.Errorf("%s sees %s, want %s", token, got, want)
		}
	}
}
