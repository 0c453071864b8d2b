package apitest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Lists can be filtered by name, within the caller's scope.
func TestListsByName(t *testing.T) {
	f := newFixture(t, false)
	for _, w := range []struct{ path, want string }{
		{"/rooms?name=room%20one", string(f.one.room.ID)},
		{"/rooms?name=room%20one%20", string(f.one.room.ID)},
		{"/rooms?name=room%20three", ""},
		{"/customers?name=two", string(f.two.customer.ID)},
		{"/conferences?roomName=room%20two", string(f.two.conference.ID)},
	} {
		page := put[v1.Page[struct{ ID string }]](f, http.StatusOK, http.MethodGet, "/api/v1"+w.path, "")
		if got := page.Items; w.want == "" && len(got) != 0 || w.want != "" && (len(got) != 1 || got[0].ID != w.want) {
			t.Errorf("%s: %+v, want %q", w.path, got, w.want)
		}
	}
	if status, text := f.ask("customer", http.MethodGet, "/api/v1/rooms?name=room%20two", ""); status != http.StatusOK || strings.Contains(text, "room two") {
		t.Errorf("another's room: %d %s", status, text)
	}
}

// The newest calls and ledger entries can be listed first.
func TestNewest(t *testing.T) {
	f := newFixture(t, false)
	late := f.one.call
	late.ID, late.StartedAt = store.NewCallID(), late.StartedAt.Add(time.Minute)
	f.must(f.store.PutCall(t.Context(), late))
	page := put[v1.Page[v1.Call]](f, http.StatusOK, http.MethodGet, "/api/v1/calls?newest=true&limit=1", "")
	if len(page.Items) != 1 || page.Items[0].ID != string(late.ID) || page.Next != string(late.ID) {
		t.Errorf("%+v", page)
	}
	page = put[v1.Page[v1.Call]](f, http.StatusOK, http.MethodGet, "/api/v1/calls?newest=true&after="+page.Next, "")
	if len(page.Items) != 2 {
		t.Errorf("%+v", page)
	}
	ledger := put[v1.Page[v1.LedgerEntry]](f, http.StatusOK, http.MethodGet, "/api/v1/accounts/"+string(f.one.account.ID)+"/entries?newest=true", "")
	if n := len(ledger.Items); n != 2 || ledger.Items[0].Kind != "usage" || ledger.Items[1].Kind != "top-up" {
		t.Errorf("%+v", ledger)
	}
}

// While the database does not answer, the nodes' conferences are listed in the same ways.
func TestRunningByName(t *testing.T) {
	f, c, _ := withoutDatabase(t)
	for query, want := range map[string]int{"?newest=true": 1, "?roomName=room%20one": 1, "?roomName=room%20two": 0,
		"?newest=true&after=" + string(c.ID()): 0, "?roomName=room%20one&after=0": 1, "?search=M+ON": 1, "?search=two": 0} {
		if page := put[v1.Page[v1.Conference]](f, http.StatusOK, http.MethodGet, "/api/v1/conferences"+query, ""); len(page.Items) != want {
			t.Errorf("%s: %+v, want %d", query, page.Items, want)
		}
	}
}
