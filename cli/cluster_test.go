package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestStateChangesAreConfirmed(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/unknown/") {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	}))
	defer node.Close()
	for _, c := range []struct {
		group      func() *cobra.Command
		args, want string
	}{
		{nodesCommand, "drain m1", "Node m1 is draining"},
		{nodesCommand, "undrain m1", "Node m1 is back in service."},
		{sitesCommand, "drain munich", "Site munich is draining; conclave sites show munich shows"},
		{sitesCommand, "undrain munich", "Site munich is back in service."},
		{sitesCommand, "force-down munich", "The reachability of site munich is set to down."},
		{nodesCommand, "drain m1 --output json", ""},
		{nodesCommand, "drain unknown", ""},
	} {
		cmd, out := c.group(), &strings.Builder{}
		cmd.SilenceUsage, cmd.SilenceErrors = true, true
		cmd.SetOut(out)
		cmd.SetArgs(append(strings.Fields(c.args), "--api", node.URL))
		err := cmd.Execute()
		if (err != nil) != strings.Contains(c.args, "unknown") || !strings.HasPrefix(out.String(), c.want) || c.want == "" && out.Len() > 0 {
			t.Errorf("%s: %q, %v; want %q", c.args, out, err, c.want)
		}
	}
}
