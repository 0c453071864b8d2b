package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestRetentionCommand(t *testing.T) {
	for _, c := range []struct{ role, customer, args, want string }{
		{"operator", "", "show", "/v1/retention"},
		{"customer", "c1", "show", "/customers/c1/retention"},
		{"reseller", "c1", "show", "name one of your customers"},
		{"operator", "", "set --traces 36500", "/v1/retention"},
		{"operator", "", "set --traces 36501", `1 to 36500, "forever"`},
		{"operator", "", "set --protection none", "/v1/retention"},
		{"operator", "", "set --protection forever", `up to 36500, or "none"`},
		{"operator", "", "set --max-unauthorized 1000001", "1 to 1000000"},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			// It also reads as the periods of a customer whose name is the path.
			_ = json.NewEncoder(w).Encode(v1.Session{Role: c.role, CustomerID: c.customer, CustomerName: r.URL.Path})
		}))
		t.Cleanup(node.Close)
		var out strings.Builder
		cmd := retentionCommand()
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SetArgs(append(strings.Fields(c.args), "--api", node.URL))
		err := cmd.ExecuteContext(t.Context())
		if got := fmt.Sprint(out.String(), err); !strings.Contains(got, c.want) {
			t.Errorf("%s by %s: %s, want %s", c.args, c.role, got, c.want)
		}
	}
}
