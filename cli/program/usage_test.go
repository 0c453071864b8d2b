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
