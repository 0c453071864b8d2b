package cli

import (
	"os"
	"strings"
	"testing"
)

func TestStatementAndRevenueCommands(t *testing.T) {
	c := newCarrier(t)
	x := c.stay("1.0049", true)
	c.correct(x, "2.0098")
	file := c.file("statement.csv")
	for _, step := range []struct{ args, want string }{
		{"statement Acme", "conf1234 charges conferencing 1 -1.00 -1.0049 EUR conf1234 corrections 1 -1.00 -1.0049 EUR " +
			"conf1234 rounding 0 -0.01 0.00 EUR conf1234 closing-balance 0 -2.01 -2.0098 EUR"},
		{"statement", "name either a customer"},
		{"statement Acme --file statement.pdf", "end the name in .csv or .xlsx"},
		{"statement --account conf1234 --file " + file, "Wrote"},
		{"statement Acme --file " + file, "already exists"},
		{"revenue --customer Acme", "Acme 1 2.0098 0.00 2.0098 EUR 0"},
	} {
		var out strings.Builder
		cmd := billingCommand()
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SetArgs(append(strings.Fields(step.args), "--api", c.node.URL, "--month", x.EndedAt.Format("2006-01")))
		err := cmd.ExecuteContext(t.Context())
		if got := strings.Join(strings.Fields(out.String()), " "); !strings.Contains(got, step.want) {
			t.Errorf("%s: %s (%v), want %s", step.args, got, err, step.want)
		}
	}
	if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "Acme,conf1234,closing-balance,,0,0,EUR,-2.0098,-2.01,") {
		t.Errorf("%s, %v", text, err)
	}
}
