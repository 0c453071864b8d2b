package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// An account gets an unusual value in each limit and switch from the CLI. It keeps them when the portal saves its form, and a copy that
// is imported from its spreadsheet has them too.
func TestAccountFieldsEndToEnd(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	n := startNode(t, ctx)
	edit, want := []string{"accounts", "edit", "conf1234"}, map[string]string{}
	for _, f := range fields.Accounts.Fields {
		samples := map[fields.Kind]string{
			fields.Int: "7", fields.Money: "7.50", fields.Duration: "420s", fields.Bool: fmt.Sprint(f.Default != true),
		}
		if value := samples[f.Kind]; value != "" && f.TypeIn(v1.AccountLimits{}) != nil {
			edit = append(edit, "--"+f.Flag+"="+value)
			want[f.Path] = strings.TrimSuffix(value, "s")
		}
	}
	check := func(way, name string) (account v1.Account) {
		t.Helper()
		must(t, n.Read(ctx, &account, "accounts", "show", name))
		for _, f := range fields.Accounts.Fields {
			if value := want[f.Path]; value != "" && fmt.Sprint(f.Get(account)) != value {
				t.Errorf("%s: %s is %v, want %s", way, f.Path, f.Get(account), value)
			}
		}
		return account
	}
	command(t, ctx, n, edit...)
	account := check("CLI", "conf1234")

	b := browser.Start(t)
	b.Open(n.API() + "/console/#/accounts/" + account.ID)
	b.Click("main", "Edit settings")
	for _, f := range fields.Accounts.Fields {
		if f.Control.Section == "settings" {
			b.Shows(f.Control.Label)
		}
	}
	b.Click("dialog", "Save")
	b.Shows("Saved.")
	check("portal", "conf1234")

	file := filepath.Join(t.TempDir(), "accounts.csv")
	command(t, ctx, n, "accounts", "export", file)
	sheet, err := os.ReadFile(file)
	must(t, err)
	must(t, os.WriteFile(file, []byte(strings.NewReplacer(account.ID, "", "conf1234", "copy").Replace(string(sheet))), 0o600))
	command(t, ctx, n, "accounts", "import", file)
	check("spreadsheet", "copy")

	must(t, os.WriteFile(file, []byte("name,max inbound calls\ncopy,-\n"), 0o600))
	command(t, ctx, n, "accounts", "import", file)
	want["maxInboundCalls"] = "0"
	check("a cleared cell", "copy")
}
