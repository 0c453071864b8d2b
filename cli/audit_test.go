package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// The list reads and shows times in the zone that is asked for, and what callers or customers have typed
// does nothing to a terminal.
func TestAuditList(t *testing.T) {
	var asked string
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = r.URL.Query().Encode()
		_, _ = w.Write([]byte(`{"items":[{"at":"2026-03-01T08:30:00Z","who":"alice","address":"192.0.2.1","node":{"site":"a","node":"n1"},"operation":"edit-room","kind":"room","objectName":"Board\u001b[2J",
			"fields":[{"name":"guestCode","secret":true},{"name":"maxParticipants","old":"20","new":"50"},{"name":"language","old":"de"}]},
			{"at":"2026-03-01T08:31:00Z","address":"192.0.2.9","node":{"site":"a","node":"n1"},"operation":"list-rooms","fields":[],"refused":401,"omitted":7}]}`)) // the client would see it
	}))
	defer node.Close()
	run := func(args ...string) (string, error) {
		cmd, out := auditCommand(), &strings.Builder{}
		cmd.SetOut(out)
		cmd.SetErr(out)
		cmd.SetArgs(append([]string{"list", "--api", node.URL}, args...))
		err := cmd.Execute()
		return out.String(), err
	}
	out, err := run("--from", "2026-03-01 09:00", "--zone", "Europe/Berlin", "--who", "alice", "--newest")
	if err != nil || asked != "from=2026-03-01T08%3A00%3A00Z&limit=1000&newest=true&who=alice" {
		t.Errorf("asked %s, %v", asked, err)
	}
	for _, want := range []string{"2026-03-01 09:30:00+01:00  alice", "room Board?[2J", "guestCode: changed; maxParticipants: 20 → 50; language: de → nothing", "refused: 401 Unauthorized; 7 more were refused before"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	if out, err := run("--zone", "Nowhere"); err == nil {
		t.Errorf("an unknown zone: %s", out)
	}
}
