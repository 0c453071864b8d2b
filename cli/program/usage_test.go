package program

import (
	"strings"
	"testing"
)

func TestMissingArgumentShowsUsage(t *testing.T) {
	root := rootCommand()
	root.SetArgs([]string{"queues", "list"})
	if err := root.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), "usage: conclave queues list ACCOUNT") {
		t.Errorf("got %v", err)
	}
}

func TestAliases(t *testing.T) {
	output := func(line string) string {
		var out strings.Builder
		root := rootCommand()
		root.SetOut(&out)
		root.SetArgs(strings.Fields(line))
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Errorf("conclave %s: %v", line, err)
		}
		return out.String()
	}
	for alias, original := range map[string]string{"version": "--version", "trunks list --help": "carriers list --help",
		"xdrs export --help": "usage-records export --help"} {
		if got, want := output(alias), output(original); got != want {
			t.Errorf("conclave %s prints %q, want %q", alias, got, want)
		}
	}
}
