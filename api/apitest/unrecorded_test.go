package apitest

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// lateRecords has not written a conference to the database yet.
type lateRecords struct{ conference.Store }

func (lateRecords) OpenConference(context.Context, store.Conference) error { return nil }

// Authorized users find a running conference before its rows have reached the database.
func TestRunningBeforeRecorded(t *testing.T) {
	f, c, guest := withConference(t, func(f *fixture) conference.Store { return lateRecords{f.journal} })
	f.config.Hosted = func(store.Scope, store.ConferenceID) (store.Conference, bool) { return store.Conference{}, false } // as at another node
	f.server.Config.Handler = api.New(f.config)
	call := callinfo.Call{ID: store.NewCallID(), Customer: f.one.customer.ID, Direction: "in"}
	f.calls.calls = append(f.calls.calls, call)
	id, conf, participant := string(c.ID()), "/conferences/"+string(c.ID()), "/participants/"+string(guest)
	check := func() {
		t.Helper()
		for _, r := range []struct{ method, path, body, has string }{
			{"GET", "/conferences", "", id}, {"GET", "/conferences?roomName=room+one", "", id}, {"GET", "/conferences?newest=true&limit=1", "", id},
			{"GET", conf, "", string(guest)}, {"GET", conf + "/participants", "", string(guest)}, {"GET", conf + "/events", "", "items"},
			{"GET", participant, "", id}, {"GET", "/calls/" + string(call.ID), "", string(call.ID)},
			{"PATCH", conf, `{"locked":true}`, ""}, {"PATCH", participant, `{"muted":true}`, ""},
		} {
			status, body := f.ask("customer", r.method, rest.Prefix+r.path, r.body)
			if status >= http.StatusBadRequest || !strings.Contains(body, r.has) || strings.Contains(body, "fromNodes") || strings.Contains(body, "4989111") {
				t.Errorf("%s %s: %d %s", r.method, r.path, status, body)
			}
			status, body = f.ask("other", r.method, rest.Prefix+r.path, r.body)
			if list := strings.HasPrefix(r.path+"?", "/conferences?"); list && strings.Contains(body, id) || !list && status != http.StatusNotFound {
				t.Errorf("another customer: %s %s: %d %s", r.method, r.path, status, body)
			}
		}
	}
	check()
	row := f.one.conference
	row.ID, row.Epoch = c.ID(), 2
	f.must(f.store.OpenConference(t.Context(), row))
	check() // the conference has its row, and its callers have none
	if _, body := f.ask("customer", "GET", rest.Prefix+"/conferences", ""); strings.Count(body, id) != 1 {
		t.Errorf("not listed once: %s", body)
	}
}
