package apitest

import (
	"context"
	"net/http"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// fakeNodes have these conferences, and one of them does not respond.
type fakeNodes []conference.Running

func (n fakeNodes) Running(context.Context, conference.Query) ([]conference.Running, []peers.Silence) {
	return slices.Clone(n), []peers.Silence{{Node: store.Place{Site: "munich", Node: "m3"}, Why: "no answer"}}
}

func (fakeNodes) Origins(context.Context, []store.ParticipantID) map[store.ParticipantID]member.Origin {
	return nil
}

// Operators alone see the cluster, also where it is one node.
func TestOverview(t *testing.T) {
	f := newFixture(t, false)
	v := put[v1.Overview](f, http.StatusOK, http.MethodGet, "/api/v1/cluster", "")
	if len(v.Sites) != 1 || len(v.Sites[0].Members) != 1 || len(v.Alarms) != 0 {
		t.Errorf("%+v", v)
	}
	if h := put[v1.LoadHistory](f, http.StatusOK, http.MethodGet, "/api/v1/cluster/load?hours=2", ""); len(h.Sites) != 1 ||
		len(h.Sites[0].Calls) != 120 {
		t.Errorf("%+v", h)
	}
	for _, path := range []string{"/api/v1/cluster", "/api/v1/cluster/load", "/api/v1/nodes/n1/draining", "/api/v1/sites/here/draining"} {
		if status, text := f.ask("customer", http.MethodGet, path, ""); status != http.StatusForbidden {
			t.Errorf("%s: %d %s", path, status, text)
		}
	}
	if status, text := f.ask("operator", http.MethodGet, "/api/v1/nodes/nothing/draining", ""); status != http.StatusNotFound {
		t.Errorf("%d %s", status, text)
	}
}
