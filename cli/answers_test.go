package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

// said runs a command at a node, and returns its output and its error.
func said(t *testing.T, node *httptest.Server, cmd *cobra.Command, args ...string) string {
	var out strings.Builder
	cmd.SilenceUsage = true
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SetArgs(append(args, "--api", node.URL))
	_ = cmd.ExecuteContext(t.Context()) // it has printed the error
	return out.String()
}

// answering returns a node that has a body or a status for each path, and 404 for all others.
func answering(t *testing.T, answers map[string]any) *httptest.Server {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch answer := answers[strings.TrimPrefix(r.URL.Path, "/api/v1")].(type) {
		case nil:
			w.WriteHeader(http.StatusNotFound)
		case int:
			w.WriteHeader(answer)
		case error:
			panic(answer)
		default:
			if err := json.NewEncoder(w).Encode(answer); err != nil {
				t.Error(err)
			}
		}
	}))
	t.Cleanup(node.Close)
	return node
}

func TestAlarmsSayFirstThatThereAreNone(t *testing.T) {
	open := func(optional bool) v1.Setup {
		return v1.Setup{Steps: []v1.SetupStep{{State: v1.StepOpen, Optional: optional}}}
	}
	for _, c := range []struct {
		alarms []v1.Alarm
		setup  any
		want   string
	}{
		{nil, v1.Setup{Complete: true}, "All is well.\n"},
		{nil, open(true), "All is well.\n"},
		{nil, open(false), "There are no alarms.\nThe setup is not finished. conclave status lists its open steps.\n"},
		{nil, 503, "There are no alarms.\nThe setup could not be checked: unexpected response 503 Service Unavailable\n"},
		{[]v1.Alarm{{What: "It is down.", Do: "Start it."}}, open(false), "It is down.\n  Start it.\n"},
	} {
		node := answering(t, map[string]any{"/cluster": v1.Overview{Alarms: c.alarms}, "/setup": c.setup})
		if got := said(t, node, Alarms()); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestOnlyAnUnknownOutcomeSuggestsToPayAgain(t *testing.T) {
	id := uuid.NewString()
	for answer, hint := range map[any]bool{401: false, 409: false, 422: false, 503: true, http.ErrAbortHandler: true, nil: false} {
		node := answering(t, map[string]any{"/accounts/acme-1/top-ups": answer})
		if answer == nil {
			node.Close()
		}
		got := said(t, node, accountsCommand(), "top-up", "acme-1", "1.00", "--id", id)
		if !strings.HasPrefix(got, "Error: ") || strings.Contains(got, "to send it again, add --id "+id) != hint {
			t.Errorf("after %v: %s", answer, got)
		}
	}
	got := said(t, answering(t, nil), accountsCommand(), "top-up", "acme-1", "1.00", "--id", "cut1")
	if !strings.Contains(got, `--id "cut1" is not a UUID; make one with uuidgen`) || strings.Contains(got, "again") {
		t.Error(got)
	}
}

func TestACallIsFoundByItsUsageRecord(t *testing.T) {
	id := uuid.NewString()
	for _, c := range []struct {
		record any
		want   string
	}{
		{v1.XDR{CallID: "traced"}, "the-call-id"},
		{v1.XDR{CallID: "pruned"}, "conclave usage-records show " + id},
		{v1.XDR{}, "conclave usage-records show " + id},
		{404, "404 Not Found"},
		{403, "404 Not Found"},
		{503, "503 Service Unavailable"},
	} {
		node := answering(t, map[string]any{"/xdrs/" + id: c.record, "/calls": v1.Page[v1.Call]{},
			"/calls/traced": v1.CallTrace{Call: v1.Call{SIPCallID: "the-call-id"}}})
		if got := said(t, node, callsCommand(), "show", id); !strings.Contains(got, c.want) {
			t.Errorf("want %q in: %s", c.want, got)
		}
	}
}

func TestUsersShowTheRealmOfTheirPhones(t *testing.T) {
	users := []v1.SIPUser{{Username: "101@globex.example.com", Realm: "conclave"}, {Username: "alice", Realm: "conclave"}}
	node := answering(t, map[string]any{"/sip-users": v1.Page[v1.SIPUser]{Items: users}, "/sip-users/101": users[0]})
	for args, want := range map[string]string{
		"list":                                `101@globex.example.com +globex.example.com .*\nalice +conclave `,
		"list -o json":                        `(?s)"realm": ?"conclave".*"realm": ?"conclave"`,
		"show 101@globex.example.com":         `realm +globex.example.com`,
		"show 101@globex.example.com -o json": `"realm": ?"conclave"`,
	} {
		if got := said(t, node, usersCommand(), strings.Fields(args)...); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s:\n%s", args, got)
		}
	}
}
